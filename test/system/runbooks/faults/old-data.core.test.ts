import { expect, it } from "@jest/globals";
import { RUNBOOKS } from "../../../support/results/subjects.ts";
import { runFaultScenario } from "./fault-scenario.ts";
import { testsOf } from "./search.ts";

const OLD = ["vault-1", "vault-2"];
const RECOVERY = [{ stop: OLD }, { recover: ["vault-0"] }, { unseal: ["vault-0"] }];

/** Returns the sentences that tell a person to start, unseal or bring back a node, unless that node is empty. */
function ordersIn(events) {
  return events
    .filter(({ type }) => type !== "RunStarted")
    .flatMap(({ text = "", commands = [] }) => [...text.split(/(?<=[.?]) |\n/u), ...commands])
    .filter((sentence) =>
      /\bbring\b.*\bback\b|\b(?:re)?start (?!th(?:e|is) runbook)|(?<!auto-)\bunseal /iu.test(sentence),
    )
    .filter(
      (sentence) => /vault-[12]|every node|the server|systemctl/u.test(sentence) && !/do not|empty/iu.test(sentence),
    );
}

it.each(RUNBOOKS)("%s brings back no node that a recovery has left out", async (id) => {
  const [prepared] = await testsOf(id);
  for (const faults of [RECOVERY, [...RECOVERY, { start: OLD }]]) {
    const people = [{ at: "works", answer: true }, ...prepared.test.people];
    const test = { ...prepared.test, people, changes: [] };
    const { events } = await runFaultScenario(
      { ...prepared, test, setting: { ...prepared.setting, nodes: 3, faults } },
      { skips: [] },
    );

    expect(events.length).toBeGreaterThan(1);
    expect(ordersIn(events)).toEqual([]);
  }
});
