import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { INVESTIGATION_POLICY } from "../../../../src/audit-log/live-tokens.ts";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { renderPolicy } from "../../../../src/vocabulary/vault-policy.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { repeat, write } from "../../outages/operator.ts";
import { answeredBy, approvedBy, runDrill } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { LISTS } from "./revocation-list.ts";
import { saidIn } from "./upgrade-steps.ts";

jest.setTimeout(1_200_000);

/** Enough child tokens that revoking them takes longer than the call's time limit. */
const CHILDREN = 600;

describeOnBoth(["vault", "openbao"], "emergency-seal with a stolen token that has made hundreds", (product) => {
  it("finds it in the audit log, revokes it before its children, and follows the revocation to its end", async () => {
    await using fixture = await startDrill({ product, nodes: 3, tls: false, links: true }, LISTS);
    const { cluster } = fixture;
    const leader = await cluster.activeNode();
    const stolen = await stealToken(cluster);
    const makeToken = async (path: string) => await cluster.call(leader, "POST", `auth/token/${path}`, {}, stolen);
    await repeat(CHILDREN, async () => await makeToken("create"));
    await makeToken("create-orphan");
    await listFromAuditLog(fixture, stolen);
    const before = (await listAccessors(cluster)).length;
    // Adds latency as between zones. On loopback, a fast machine would revoke hundreds of tokens within the call.
    for (const { link } of cluster.nodes) link?.delay(2);
    const refused = { afterMs: 0, tokensLeft: 0 };

    const carried = await runDrill(
      fixture,
      { command: "runbook emergency-seal prod" },
      {
        measure: answeredBy("alice", "one token"),
        which_list: answeredBy("alice", "leaked-ci"),
        revoke_tokens: async (moment) => {
          await approvedBy("bob", "carol")(moment);
          const approvedAt = Date.now();
          await waitFor(
            "the stolen token refused",
            async () => (await makeToken("create")).statusCode === 403 || undefined,
            { everyMs: 250 },
          );
          refused.afterMs = Date.now() - approvedAt;
          refused.tokensLeft = (await listAccessors(cluster)).length;
        },
        enough: answeredBy("alice", "it is over"),
      },
    );

    expect(carried.ended.run).toMatchObject({ result: "resolved", gates: [{ outcome: "agreed" }] });
    expect(textOf(carried.ended, "listed")).toMatch(/^2 tokens/u);
    expect(refused.tokensLeft).toBeGreaterThan(CHILDREN / 4);
    expect(await saidIn(fixture, carried)).toMatch(
      /already refuses it; Vault is still revoking, the cluster has \d+ leases left, nothing to repeat/u,
    );
    expect(await countLivingTokens(cluster)).toBe(before - CHILDREN - 2);
    await endDrill(fixture, carried, {
      name: "emergency-seal-token-with-children",
      fault: `a stolen token has made ${CHILDREN} children and an orphan, and goes on making more`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook emergency-seal prod",
      verified: `the token was refused ${refused.afterMs} ms after the approval, with ${refused.tokensLeft} tokens left; at the end Vault lists none that it made`,
    });
  });
});

async function stealToken(cluster: OpenBaoCluster): Promise<string> {
  await write(cluster, "sys/policies/acl/ci", { policy: 'path "auth/token/create*" { capabilities = ["update"] }' });
  const made = await write(cluster, "auth/token/create-orphan", { policies: ["ci"], ttl: "24h" });
  return (made as { auth: { client_token: string } }).auth.client_token;
}

async function listFromAuditLog({ cluster, directory, terminal }: DrillFixture, token: string): Promise<void> {
  const [leaked, own] = [join(directory, "leaked"), join(directory, "investigator")];
  await writeFile(leaked, token);
  await writeFile(own, await cluster.createToken(renderPolicy(INVESTIGATION_POLICY)));
  const log = join((await cluster.activeNode()).directory, "audit-file-a.log");
  const search = [`--file=${log}`, "--device=file-a", `--hash-of=${leaked}`, `--token-file=${own}`];
  await terminal("audit-log", "search", ...search, "--list=leaked-ci");
}

async function listAccessors(cluster: OpenBaoCluster): Promise<readonly string[]> {
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "auth/token/accessors?list=true");
  return (body as { data: { keys: string[] } }).data.keys;
}

/** If a parent expires while its child is being made, Vault refuses the child but keeps listing its accessor. */
async function countLivingTokens(cluster: OpenBaoCluster): Promise<number> {
  const leader = await cluster.activeNode();
  const lookups = (await listAccessors(cluster)).map(
    async (accessor) => await cluster.call(leader, "POST", "auth/token/lookup-accessor", { accessor }),
  );
  return (await Promise.all(lookups)).filter(({ statusCode }) => statusCode === 200).length;
}
