import { afterEach, beforeEach, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import type { Store } from "../../../src/runs/store/store.ts";
import { runbookOf } from "../runner/runner-fixture.ts";
import { said, summary } from "./run-fixtures.ts";

/** A store with a view of what it keeps. */
export type Opened = {
  readonly store: Store;
  /** Lists the texts that runs share, with their digests. */
  readonly texts: () => Promise<readonly { readonly digest: string; readonly text: string }[]>;
  /** How many characters the events take. */
  readonly size: () => Promise<number>;
  /** Stores another text under a digest, or deletes it, as an attacker with SQL access would. */
  readonly rewrite: (digest: string, text: string | undefined) => Promise<void>;
};

const long = (what: string): string => `${what}: ${"a sentence for people. ".repeat(20)}`;
const included = { ...runbookOf({ id: "look", say: long("what the included runbook says") }), id: "included" };

/** The first event of a run of a runbook with a text of some length. */
export function began(runId: string, text = long("the runbook's text"), word = "hello"): RunEvent {
  return {
    type: "RunStarted",
    at: 1,
    runId,
    runbook: runbookOf({ id: "tell", say: long("what the runbook says") }),
    runbookText: text,
    runbookDigest: "d",
    included: { included },
    dryRun: false,
    drill: false,
    cluster: "prod",
    inputs: { cluster: "prod", word },
    by: { id: "alice", name: "alice" },
    origin: { surface: "cli" },
    driver: "host:1:x",
  };
}

/** What a store does with what many runs have in common. */
export function sharedTextsContract(open: () => Promise<Opened>): void {
  let opened: Opened;
  beforeEach(async () => {
    opened = await open();
  });
  afterEach(async () => await opened.store.close());

  it("keeps a runbook once, however many runs it has, and gives each run whole", async () => {
    const { runs } = opened.store;
    await runs.append("R0", 0, [began("R0")], summary());
    const before = { texts: await opened.texts(), size: await opened.size() };
    for (const id of ["R1", "R2", "R3"]) await runs.append(id, 0, [began(id)], summary());
    expect(before.texts).toHaveLength(3);
    expect(await opened.texts()).toEqual(before.texts);
    expect(await opened.size()).toBe(4 * before.size);
    expect(before.size).toBeLessThan(700);
    for (const id of ["R0", "R3"]) {
      expect((await runs.read(id)).map(({ event }) => event)).toEqual([began(id)]);
      expect(await runs.verify(id)).toBeUndefined();
    }
  });

  it("keeps what another text of the runbook changed, and nothing else", async () => {
    const { runs } = opened.store;
    await runs.append("R1", 0, [began("R1")], summary());
    await runs.append("R2", 0, [began("R2", long("corrected"))], summary());
    expect(await opened.texts()).toHaveLength(4);
    expect((await runs.read("R2"))[0]?.event).toEqual(began("R2", long("corrected")));
  });

  it("is not misled by people who type what looks like a reference", async () => {
    const { runs } = opened.store;
    await runs.append("R1", 0, [began("R1")], summary());
    const [known] = await opened.texts();
    const typed = `\n${known?.digest ?? ""}`;
    const events = [began("R2", undefined, typed), said(typed)];
    await runs.append("R2", 0, events, summary());
    expect((await runs.read("R2")).map(({ event }) => event)).toEqual(events);
    expect(await runs.verify("R2")).toBeUndefined();
  });

  it.each([
    { name: "changed", text: '"another text"' },
    { name: "taken away", text: undefined },
  ])("finds that a shared text was $name, in every run that has it", async ({ text }) => {
    const { runs } = opened.store;
    for (const id of ["R1", "R2"]) await runs.append(id, 0, [began(id), said("later")], summary());
    for (const { digest } of await opened.texts()) await opened.rewrite(digest, text);
    for (const id of ["R1", "R2"]) expect(await runs.verify(id)).toBe(1);
    if (text === undefined) await expect(runs.read("R1")).rejects.toThrow('run "sealwatch run verify R1"');
  });
}
