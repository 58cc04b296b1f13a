import { describe, expect, it } from "@jest/globals";
import { pause } from "../../../src/actions/shared/calls.ts";

describe("a pause between two polls", () => {
  it.each([{ milliseconds: 0 }, { milliseconds: -1 }])(
    "of $milliseconds ms does not wait",
    async ({ milliseconds }) => {
      const pauses: number[] = [];
      const services = { pause: async (given: number) => void pauses.push(await Promise.resolve(given)) };
      await pause({ services, signal: new AbortController().signal }, milliseconds);
      await pause({ services: {}, signal: new AbortController().signal }, milliseconds);
      expect(pauses).toEqual([]);
    },
  );

  it("is as long as the services' own clock makes it", async () => {
    const pauses: number[] = [];
    const services = { pause: async (given: number) => void pauses.push(await Promise.resolve(given)) };
    await pause({ services, signal: new AbortController().signal }, 2000);
    expect(pauses).toEqual([2000]);
  });

  it("returns on abort", async () => {
    const ending = new AbortController();
    const waiting = pause({ services: {}, signal: ending.signal }, 60_000);
    ending.abort();
    await expect(waiting).resolves.toBeUndefined();
  });
});
