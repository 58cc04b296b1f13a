import { expect, it } from "@jest/globals";
import { runSuperseded } from "../../../src/actions/checks/run-superseded.ts";
import type { RecordedRun } from "../../../src/diagnosis/advice/recorded-run.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

function leading(procedure: "sealing" | "reopening", since: number, sealedAt?: number): RecordedRun {
  return {
    id: procedure,
    startedBy: "alice",
    startedAt: since,
    outcome: "",
    procedures: [{ procedure, at: since }],
    charge: { procedure, since, explains: [], title: "", leader: "alice", task: "", status: "open", activeAt: since },
    calls: sealedAt === undefined ? [] : [{ action: "vault.seal-cluster", at: sealedAt, until: sealedAt }],
  };
}

it.each([
  ["a reopening that begins after the seal", leading("sealing", 1, 2), ["sealing"]],
  ["a seal that begins during the reopening", leading("sealing", 4), ["reopening"]],
  ["a seal that is approved during the reopening", leading("sealing", 1, 4), ["reopening"]],
  ["a run that has not chosen to seal yet", { ...leading("sealing", 4), charge: undefined }, []],
])("ends only the earlier run: %s", async (_name, sealing, ended) => {
  const services = { openRuns: async () => [sealing, leading("reopening", 3)] };
  const context = { ...contextOf(createFakeCluster(["sealed"])), services };
  const superseded: string[] = [];
  for (const [run, by] of [
    ["sealing", "reopening"],
    ["reopening", "sealing"],
  ])
    if ((await runSuperseded.read({ ...context, run }, { by }))["found"] === true) superseded.push(run);

  expect(superseded).toEqual(ended);
});
