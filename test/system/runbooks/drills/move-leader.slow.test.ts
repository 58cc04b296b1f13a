import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { approvedBy, runDrill } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(300_000);

describeOnBoth(["vault", "openbao", "openssl"], "move-leader on a real cluster", (product) => {
  it("a standby takes over, and a second run for the same node changes nothing", async () => {
    await using fixture = await startDrill({ product, nodes: 3 }, { runbooks: ["move-leader"] });
    const { name: before } = await fixture.cluster.activeNode();
    const command = { command: `runbook move-leader prod ${before}` };

    const moved = await runDrill(fixture, command, { step_down: approvedBy("bob") });
    const { name: after } = await fixture.cluster.activeNode();
    const again = await runDrill(fixture, command, {});

    expect(after).not.toBe(before);
    expect(moved.ended.run).toMatchObject({
      result: "resolved",
      text: expect.stringContaining(`\`${after}\` is the active node`),
    });
    expect(again.ended.run).toMatchObject({ result: "resolved", gates: [] });
    expect((await fixture.cluster.activeNode()).name).toBe(after);
    await endDrill(fixture, moved, {
      name: "move-leader-maintenance",
      fault: "the active node is due for maintenance",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook",
      verified: "another node is active, and a second run opens no gate",
    });
  });
});
