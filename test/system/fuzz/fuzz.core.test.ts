import { describe, expect, it } from "@jest/globals";
import { fuzzerOf } from "./fuzz.ts";
import { TARGETS } from "./targets.ts";
import { slackTarget } from "./targets/slack.ts";

describe("damaged input", () => {
  it.each(Object.entries(TARGETS))("is taken or refused properly by the reader %s", async (_name, fuzz) => {
    const { taken, refused, failures } = await fuzz({ seed: 1, from: 0, inputs: 500 });

    expect(failures).toEqual([]);
    // Inputs that are all refused would test only the reader's first check.
    expect(Math.min(taken, refused)).toBeGreaterThan(5);
  });

  it("is handled even when a form's id is toString, which every object has", async () => {
    const metadata = JSON.stringify({ channel: "C1", for: "U0BOB" });
    const view = { callback_id: "toString", private_metadata: metadata, state: { values: {} } };
    const body = { team_id: "T1", user: { id: "U0BOB", team_id: "T1" }, view };

    expect(await slackTarget.read({ kind: "view", body })).toBe(true);
  });

  it("that breaks a reader is named by arguments that repeat it", async () => {
    const read = (input: number): boolean => {
      if (input === 7) throw new Error("cannot read a seven");
      return true;
    };
    const fuzz = fuzzerOf({ make: (dice) => dice.below(10), read });
    const { failures } = await fuzz({ seed: 3, from: 0, inputs: 100 });
    const from = Number(/^--seed 3 --from (?<from>\d+) --inputs 1\n/u.exec(failures[0] ?? "")?.groups?.["from"]);

    expect((await fuzz({ seed: 3, from, inputs: 1 })).failures).toEqual([
      expect.stringContaining("cannot read a seven"),
    ]);
  });
});
