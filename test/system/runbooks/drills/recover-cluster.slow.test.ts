import { expect, it, jest } from "@jest/globals";
import { changedCluster } from "../../../../src/diagnosis/problems/changed-cluster.ts";
import { fill } from "../../../../src/diagnosis/evaluation/problem.ts";
import { restartWith, restoreForeign } from "../../outages/foreign-snapshot.ts";
import { write } from "../../outages/operator.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { startDrill } from "./drill-fixture.ts";
import { standbysOf } from "./inspect.ts";
import { readPeers } from "./raft-of.ts";
import { endDrill } from "./record.ts";
import { fixedBy, runDrill } from "./run-drill.ts";

jest.setTimeout(240_000);

describeOnBoth(["vault", "openbao"], "recover-cluster on a real cluster", (product) => {
  it("has a stopped node started and unsealed, and ends with three healthy voters", async () => {
    await using fixture = await startDrill({ product, nodes: 3, tls: false });
    const { cluster } = fixture;
    const [stopped] = await standbysOf(cluster);
    await stopped.kill();

    const result = await runDrill(
      fixture,
      { command: "runbook recover-cluster prod" },
      {
        start_node: fixedBy(async () => await stopped.start()),
        "each.key_shares": fixedBy(async () => await stopped.unseal()),
      },
    );

    expect(result.ended.run).toMatchObject({ result: "resolved", gates: [] });
    expect((await readPeers(cluster)).filter(({ voter, healthy }) => voter && healthy)).toHaveLength(3);
    await endDrill(fixture, result, {
      name: "recover-cluster-stopped-node",
      fault: "one standby killed",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook recover-cluster prod",
      verified: "three healthy voters by autopilot",
    });
  });

  it("is not resolved when the nodes are back with another cluster's data, and says so", async () => {
    await using fixture = await startDrill({ product, nodes: 3, tls: false });
    const { cluster } = fixture;
    await fixture.scrape();
    const { shares } = await restoreForeign(cluster);
    await restartWith(cluster, shares);
    await cluster.activeNode();

    const result = await runDrill(fixture, { command: "runbook recover-cluster prod" }, {});

    const sentence = fill(changedCluster.says, { cluster: "prod", node: undefined });
    expect(result.ended.run).toMatchObject({ result: "stopped", gates: [], text: expect.stringContaining(sentence) });
    await endDrill(fixture, result, {
      name: "recover-cluster-foreign-data",
      fault: "another cluster's snapshot restored by force, and unsealed",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook recover-cluster prod",
      verified: "a node is active with the other cluster's key shares",
    });
  });

  it("is not verified with a revoked token, and the command that it prints shows the refusal", async () => {
    await using fixture = await startDrill({ product, nodes: 3, tls: false });
    expect(await fixture.terminal("status")).not.toContain("(403)");
    await write(fixture.cluster, "auth/token/revoke", { token: fixture.env["VAULT"] });

    const result = await runDrill(fixture, { command: "runbook recover-cluster prod" }, {});

    const { run } = result.ended;
    expect(run).toMatchObject({ result: "stopped", gates: [] });
    const [, printed = ""] = /`sealwatch ([^`]+)`/u.exec(run.status === "finished" ? run.text : "") ?? [];
    expect(await fixture.terminal(...printed.split(" "))).toContain("(403)");
    await endDrill(fixture, result, {
      name: "recover-cluster-revoked-token",
      fault: "sealwatch's token revoked",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook recover-cluster prod",
      verified: "the printed command shows that the token is refused",
    });
  });
});
