import { describe, expect, it } from "@jest/globals";
import { RUN_TOOLS } from "../../../src/features/assistant/run-tools.ts";
import type { AssistantContext } from "../../../src/features/assistant/tool.ts";
import { assistantOf } from "../../../src/people/access/person.ts";
import { createFakeCluster } from "../../actions/fake-cluster.ts";
import { memoryRuns } from "../../slack/memory.ts";
import { runbook, T0 } from "../../slack/timeline.ts";

const by = assistantOf({ id: "bob", name: "bob", role: "responder", groups: [] });
const INPUTS = { cluster: "prod", node: "vault-1" };

async function callTool(name: string, inputs: object = INPUTS, earlierRuns: readonly object[] = []) {
  const runs = memoryRuns();
  const services = {
    runs: { ...runs, summaries: async () => earlierRuns.map((summary) => ({ summary })) },
    catalog: () => new Map([[runbook.id, { runbook }]]),
    clusters: () => [createFakeCluster(["active", "sealed"]).cluster],
    clock: { now: () => T0 },
    publicUrl: "https://sealwatch.example",
  } as unknown as AssistantContext;
  const tool = RUN_TOOLS.find((each) => each.name === name);
  return { result: await tool?.handle(services, { runbook: runbook.id, inputs }, by), started: runs.started };
}

describe("the assistant's run tools", () => {
  it("prepare a link without starting a run", async () => {
    const link = "https://sealwatch.example/runbooks/sealed-node?cluster=prod&node=vault-1";

    expect(await callTool("prepare_run")).toMatchObject({ result: { inputs: INPUTS, link }, started: [] });
  });

  it("refuse an input that the runbook does not declare", async () => {
    expect((await callTool("prepare_run", { ...INPUTS, colour: "red" })).result).toMatch("colour");
  });

  it("start a dry run as the assistant", async () => {
    expect((await callTool("dry_run")).started).toMatchObject([{ by, dryRun: true, origin: { surface: "assistant" } }]);
  });

  it.each([
    { count: 9, minutes: 1, starts: 1 },
    { count: 10, minutes: 1, starts: 0 },
    { count: 10, minutes: 11, starts: 1 },
  ])("start $starts runs after $count that are $minutes min old", async ({ count, minutes, starts }) => {
    const earlier = Array.from({ length: count }, () => ({ startedBy: by.name, startedAt: T0 - minutes * 60_000 }));

    expect((await callTool("start_reading_run", INPUTS, earlier)).started).toHaveLength(starts);
  });
});
