import { expect, it, jest } from "@jest/globals";
import { describeWith } from "../../../support/real.ts";
import { blockAudit } from "./audit-faults.ts";
import { answeredBy, approvedBy, runDrill, doneBy, skippedBy, type Script } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { startIntruder } from "./intruder.ts";
import { endDrill } from "./record.ts";
import { listTokensOf, LISTS } from "./revocation-list.ts";
import { closedByHand } from "./sealed-by-two.ts";

jest.setTimeout(400_000);

const THREE = { product: "vault", nodes: 3, tls: false } as const;
const COMMAND = { command: "runbook emergency-seal prod" };
const begun = `/vault ${COMMAND.command}`;

/** This script has no handler for a call of unknown outcome, so that prompt fails the drill. */
const UNTIL_SEALED: Script = {
  measure: answeredBy("alice", "seal everything"),
  reason: answeredBy("alice", "a token leaked"),
  seal_all: approvedBy("bob", "carol"),
  silent: doneBy("alice"),
};

describeWith(["vault", "openssl"], "emergency-seal on HashiCorp Vault", withBlockedAudit);

function withBlockedAudit(): void {
  it("seals while an audit device blocks, and has the last node restarted", async () => {
    await using fixture = await startDrill(THREE);
    const { cluster } = fixture;
    await using intruder = await startIntruder(cluster);
    await intruder.getsFrom();
    await using fault = await blockAudit(cluster, await cluster.activeNode());

    const carried = await runDrill(fixture, COMMAND, {
      ...UNTIL_SEALED,
      stop_open: closedByHand,
      "rounds[0].guard": skippedBy("alice", "we open it"),
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    for (const node of cluster.nodes)
      expect(await cluster.call(node, "GET", "sys/health")).toMatchObject({ statusCode: 503 });
    await intruder.getsNothing();
    await endDrill(fixture, carried, {
      name: "emergency-seal-blocked-audit",
      fault: `a leaked token in use on every node, and on the leader ${fault.fault}`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun,
      verified: "every node's own sys/health says sealed, and the leaked token gets nothing",
    });
  });

  it("revokes a stolen token while an audit device blocks", async () => {
    await using fixture = await startDrill(THREE, LISTS);
    const { cluster } = fixture;
    await using intruder = await startIntruder(cluster);
    await intruder.getsFrom();
    await listTokensOf(fixture, intruder);
    const leader = await cluster.activeNode();
    await using fault = await blockAudit(cluster, leader);

    const carried = await runDrill(fixture, COMMAND, {
      measure: answeredBy("alice", "one token"),
      which_list: answeredBy("alice", "leaked-ci"),
      revoke_tokens: approvedBy("bob", "carol"),
      enough: answeredBy("alice", "it is over"),
    });

    expect(carried.ended.run).toMatchObject({ result: "resolved", gates: [{ outcome: "agreed" }] });
    await fault.mend();
    expect(await cluster.call(leader, "GET", "payments/database", undefined, intruder.token)).toMatchObject({
      statusCode: 403,
    });
    await endDrill(fixture, carried, {
      name: "emergency-seal-one-token-blocked-audit",
      fault: `a leaked token that is known, and on the leader ${fault.fault}`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun,
      verified: "the token is refused",
    });
  });
}
