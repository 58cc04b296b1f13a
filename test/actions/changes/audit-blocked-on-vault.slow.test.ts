import { expect, it, jest } from "@jest/globals";
import { auditDisable } from "../../../src/actions/changes/audit-disable.ts";
import { systemClock } from "../../../src/app/system.ts";
import { blockAudit } from "../../system/runbooks/drills/audit-faults.ts";
import { describeWith } from "../../support/real.ts";
import { startOperatorFixture } from "../../vault/minting/operator-fixture.ts";

jest.setTimeout(240_000);

describeWith(["vault"], "while one of two audit devices of HashiCorp Vault blocks", () => {
  it("the good one may not be disabled, and a token is minted that disables the other", async () => {
    await using fixture = await startOperatorFixture("vault", { reads: true });
    const { bao, cluster } = fixture;
    await using _fault = await blockAudit(bao, await bao.activeNode());
    const context = { cluster, clock: systemClock, signal: new AbortController().signal, services: {} };
    const call = { action: auditDisable.name, run: "run-1", step: "unblock", ttlMs: auditDisable.performWithinMs };

    const [facts, session] = await Promise.all([
      auditDisable.preconditions(context, { device: "file-a/" }),
      cluster.operator.open(call, {}),
    ]);
    await auditDisable.perform({ ...context, cluster: session.cluster }, { device: "file-b/" });

    expect(facts.filter(({ ok }) => !ok)).toMatchObject([
      { name: "another", text: expect.stringContaining("nothing is written to file-b/") },
    ]);
    expect(await auditDisable.probe(context, { device: "file-b/" }, { at: 0 })).toMatchObject({ verdict: "done" });
  });
});
