import { expect, it, jest } from "@jest/globals";
import { describeWith } from "../../../support/real.ts";
import { startApplication } from "../../outages/application.ts";
import { blockAudit } from "./audit-faults.ts";
import { answeredBy, approvedBy, runDrill, doneBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(400_000);

describeWith(["vault"], "audit-device-failure on HashiCorp Vault", () => {
  it("names the device that blocks, and disables it through the gate while clients are at work", async () => {
    await using fixture = await startDrill({ product: "vault", nodes: 3, tls: false });
    const { cluster } = fixture;
    const active = await cluster.activeNode();
    using _application = await startApplication(cluster);
    await using fault = await blockAudit(cluster, active);

    const carried = await runDrill(
      fixture,
      { alert: "VaultAuditBlocked" },
      { take_away: answeredBy("alice", "disable it"), unblock: approvedBy("bob", "carol"), grows: doneBy("alice") },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(textOf(carried.ended, "done")).toContain("There is only one audit device");
    const { body } = await cluster.call(active, "GET", "sys/audit");
    expect(Object.keys((body as { data: object }).data)).toEqual(["file-a/"]);
    await endDrill(fixture, carried, {
      name: "audit-device-failure-disabled-while-it-blocks",
      fault: fault.fault,
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultAuditBlocked",
      verified: "sys/audit lists the other device alone, while the pipe's reader still stands",
    });
  });
});
