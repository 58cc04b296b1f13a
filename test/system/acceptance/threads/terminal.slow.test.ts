import { expect, it } from "@jest/globals";
import { renderRun } from "../../../../src/cli/run/render-run.ts";
import { wrapLine } from "../../../../src/cli/wrap.ts";
import { viewRun } from "../../../../src/runs/engine/view.ts";
import { begin } from "../../../support/slack-actions.ts";
import { startScenarioFixture } from "../slack-scenarios-fixture.ts";

it("prints at most 12 lines of 80 columns before the unseal command", async () => {
  await using fixture = await startScenarioFixture("socket");
  fixture.cluster.seal("vault-2");
  const runId = await begin(fixture, { command: "runbook sealed-node prod vault-2" });
  const { run } = await fixture.see(runId, "asks for key shares", (loaded) => viewRun(loaded.run).state === "waiting");
  const printed = renderRun(run)
    .flatMap(({ lines }) => lines)
    .join("\n");
  const lines = printed.split("\n").flatMap((line) => wrapLine(line, 80));
  expect(lines.slice(0, 12).join("\n")).toContain("operator unseal -address=");
});
