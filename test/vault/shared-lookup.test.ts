import type { LookupAddress } from "node:dns";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { createDispatcher } from "../../src/lib/wire/dispatcher.ts";
import { createSharedLookup } from "../../src/vault/shared-lookup.ts";
import { createManualTime, settled } from "../runs/runner/manual-time.ts";

const FIRST: readonly LookupAddress[] = [{ address: "192.0.2.1", family: 4 }];
const NEXT: readonly LookupAddress[] = [
  { address: "192.0.2.2", family: 4 },
  { address: "2001:db8::2", family: 6 },
];

/** A name server whose responses a test gives by hand, in the order of the queries. */
function begin() {
  const time = createManualTime();
  const questions: { readonly host: string; readonly response: PromiseWithResolvers<readonly LookupAddress[]> }[] = [];
  const lookup = createSharedLookup({
    ...time.clock,
    ...time.timers,
    addresses: async (host) => {
      const response = Promise.withResolvers<readonly LookupAddress[]>();
      questions.push({ host, response });
      return await response.promise;
    },
  });
  const all = promisify((host: string, done: (error: Error | null, addresses: unknown) => void) => {
    lookup(host, { all: true }, done);
  });
  return { time, questions, lookup, all };
}

describe("a lookup", () => {
  it("runs one query per name at a time, for any number of callers", async () => {
    const { questions, all } = begin();
    const responses = Promise.all([all("a"), all("a"), all("b")]);
    expect(questions.map(({ host }) => host)).toEqual(["a", "b"]);

    questions[0]?.response.resolve(FIRST);
    questions[1]?.response.resolve(NEXT);

    expect(await responses).toEqual([FIRST, FIRST, NEXT]);
  });

  it("takes a new response that comes in time", async () => {
    const { questions, all, time } = begin();
    const first = all("a");
    questions[0]?.response.resolve(FIRST);
    await first;

    const second = all("a");
    questions[1]?.response.resolve(NEXT);

    expect(await second).toEqual(NEXT);
    expect(time.pending()).toBe(0);
  });

  it("takes the last addresses when the response is late, and queries no second time meanwhile", async () => {
    const { questions, all, time } = begin();
    const first = all("a");
    questions[0]?.response.resolve(FIRST);
    await first;

    const late = all("a");
    await time.advance(300);
    expect(await late).toEqual(FIRST);
    const later = all("a");
    await time.advance(300);
    expect(await later).toEqual(FIRST);
    expect(questions).toHaveLength(2);

    questions[1]?.response.resolve(NEXT);
    await settled();
    const last = all("a");
    await time.advance(300);
    expect(await last).toEqual(NEXT);
  });

  it("does not take addresses that are older than ten minutes", async () => {
    const { questions, all, time } = begin();
    const first = all("a");
    questions[0]?.response.resolve(FIRST);
    await first;
    await time.advance(600_001);

    const second = all("a");
    await time.advance(60_000);
    questions[1]?.response.resolve(NEXT);

    expect(await second).toEqual(NEXT);
  });

  it("gives a failure to everybody who waits, and queries again afterwards", async () => {
    const { questions, all } = begin();
    const failing = Promise.allSettled([all("a"), all("a")]);
    questions[0]?.response.reject(Object.assign(new Error("no such name"), { code: "ENOTFOUND" }));

    expect(await failing).toMatchObject([{ reason: { code: "ENOTFOUND" } }, { reason: { code: "ENOTFOUND" } }]);
    void all("a");
    expect(questions).toHaveLength(2);
  });

  it("gives one address to whoever wants one", () => {
    const { questions, lookup } = begin();
    const { promise, resolve } = Promise.withResolvers<unknown>();
    lookup("a", {}, (...response) => resolve(response));
    questions[0]?.response.resolve(NEXT);
    return expect(promise).resolves.toEqual([null, "192.0.2.2", 4]);
  });

  it("serves connections", async () => {
    await using server = createServer((request, response) => response.end(request.headers.host));
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const { questions, lookup } = begin();
    const dispatcher = createDispatcher({ connectMs: 5000, lookup });

    const pending = dispatcher.request({ origin: `http://vault-0.internal:${port}`, path: "/", method: "GET" });
    while (questions.length === 0) await settled();
    questions[0]?.response.resolve([{ address: "127.0.0.1", family: 4 }]);

    expect(await (await pending).body.text()).toBe(`vault-0.internal:${port}`);
    await dispatcher.close();
  });
});
