import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../support/real.ts";
import { runDrill } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { FIRST_LOOK, pathOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

const ALERT = { alert: "VaultNoActiveNode" } as const;
const CAUSES = ["clocks", "ports", "host", "numbers", "now"];

describeOnBoth(["vault", "openbao", "openssl"], "no-leader on a real cluster", (product) => {
  jest.setTimeout(300_000);

  it("with the leader killed and another elected before anybody checks: sees that it stays, reports the numbers, and asks nothing", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const old = await cluster.activeNode();
    await old.kill();
    const next = await cluster.activeNode();

    const carried = await runDrill(fixture, ALERT, {});

    const { run } = carried.ended;
    expect(run).toMatchObject({ status: "finished", result: "resolved" });
    expect(pathOf(carried.ended)).toEqual([...FIRST_LOOK, "views", "kube", "lead", ...CAUSES, "fine"]);
    const said = run.status === "finished" ? run.text : "";
    expect(said).toContain(`\`${next.name}\` has been active for`);
    expect(said).toContain(`Bring back ${old.name} (unreachable)`);
    expect((await cluster.activeNode()).name).toBe(next.name);
    await endDrill(fixture, carried, {
      name: "no-leader-healed-by-itself",
      fault: "the leader killed, another elected by itself",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNoActiveNode",
      verified: "the other node calls itself active",
    });
  });
});
