import { expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, approvedBy, runDrill, doneBy, type StepHandler } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { answer } from "../../../support/slack-actions.ts";
import { BATCH, makeLeasesAt, mountLeaseSources, startNoisyClient, WEB } from "./lease-storm.ts";
import { pathOf, textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

/**
 * The number of leases. With SEALWATCH_LEASES=20000, OpenBao revokes a few hundred a second, and far fewer on a busy
 * machine.
 */
const STORM = Number(process.env["SEALWATCH_LEASES"] ?? "3000");
const USED_WELL = 20;
const PATIENCE_MS = 900_000;
const COMMAND = { command: "runbook lease-explosion" };

describeOnBoth(["vault", "openbao", "openssl"], "lease-explosion on a real cluster", (product) => {
  it(
    "with thousands of leases of one role and a client that makes more: the role is found, limited and revoked, and the other role keeps what it has",
    async () => {
      await using fixture = await startDrill({ product, nodes: 3 });
      const { cluster } = fixture;
      await mountLeaseSources(cluster);
      await makeLeasesAt(cluster, WEB, USED_WELL);
      await makeLeasesAt(cluster, BATCH, STORM);
      await using client = await startNoisyClient(cluster, BATCH);
      const heldBack: StepHandler = async (moment) => {
        await waitFor("a client that is held back", async () => (client.statuses().includes(429) ? true : undefined));
        await answeredBy("alice", "revoke")(moment);
      };
      let revokedAt = Infinity;
      const aStandbyDies: StepHandler = async (moment) => {
        const active = await cluster.activeNode();
        await cluster.nodes.find((node) => node !== active)?.kill();
        await approvedBy("bob", "carol")(moment);
        revokedAt = Date.now();
      };
      const repaired: StepHandler = async (moment) => {
        await client.stop();
        await doneBy("alice")(moment);
      };

      const carried = await runDrill(fixture, COMMAND, {
        which: answeredBy("alice", "this one"),
        source: doneBy("alice"),
        limit: answeredBy("alice", "limit it"),
        quota: approvedBy("bob"),
        next: heldBack,
        revoke: aStandbyDies,
        client: repaired,
        clear: approvedBy("bob"),
      });

      expect(textOf(carried.ended, "done")).not.toBe("");
      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(textOf(carried.ended, "target")).toMatch(
        /^`ssh\/creds\/batch\/`: \d+ leases, for instance ssh\/creds\/batch\/.{8}…/u,
      );
      // The quota lets one through each minute, and a large revocation takes longer than that.
      expect(await olderThan(cluster, BATCH, revokedAt)).toEqual([]);
      expect(await leasesAt(cluster, WEB)).toBe(USED_WELL);
      const quotas = await cluster.call(await cluster.activeNode(), "GET", "sys/quotas/rate-limit?list=true");
      expect(quotas.statusCode).toBe(404);
      await endDrill(fixture, carried, {
        name: "lease-explosion-one-role",
        fault: `${STORM} leases of one role, and a client that goes on making them; a standby is killed before the revocation`,
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "/vault runbook",
        verified:
          "sys/leases/lookup: below the role no lease from before the revocation, all of the other role's; no quota is left",
      });
    },
    PATIENCE_MS,
  );

  it(
    "with a hand that slips: auth/ and a whole mount are refused, and logins are not revoked by their prefix",
    async () => {
      await using fixture = await startDrill({ product, nodes: 1 });
      const { cluster } = fixture;
      const active = await cluster.activeNode();
      for (let login = 0; login < USED_WELL; login++)
        await cluster.call(active, "POST", "auth/token/create", { ttl: "1h" });
      const before = await leasesAt(cluster, "auth/token/create");
      const slips: StepHandler = async ({ fixture: there, loaded }) => {
        expect(await answer(there, loaded, "alice", "auth/")).not.toBe("answered");
        await answeredBy("alice", "auth/token/")({ fixture: there, loaded });
      };

      const refused = await runDrill(fixture, COMMAND, { which: answeredBy("alice", "another"), typed: slips });
      const logins = await runDrill(fixture, COMMAND, {
        which: answeredBy("alice", "this one"),
        source: doneBy("alice"),
        limit: answeredBy("alice", "it is stopped"),
        next: answeredBy("alice", "revoke"),
      });

      expect(refused.ended.run).toMatchObject({ status: "finished", result: "stopped", gates: [] });
      expect(refused.ended.run).toMatchObject({
        text: expect.stringContaining("`auth/token/` is refused: it covers the whole of auth/token/"),
      });
      expect(logins.ended.run).toMatchObject({ status: "finished", result: "resolved", gates: [] });
      expect(textOf(logins.ended, "logins")).toContain("`auth/token/create/` belongs to an auth method.");
      expect(pathOf(logins.ended)).not.toContain("revoke");
      expect(await leasesAt(cluster, "auth/token/create")).toBeGreaterThanOrEqual(before);
      await endDrill(fixture, logins, {
        name: "lease-explosion-logins",
        fault: `${USED_WELL} logins; a whole mount and everything below auth/ are asked for first, in vain`,
        cluster: "1 node, Shamir 2 of 3",
        begun: "/vault runbook, twice",
        verified: "every login is still in the list of sys/leases/lookup",
      });
    },
    PATIENCE_MS,
  );
});

async function leasesAt(cluster: OpenBaoCluster, path: string): Promise<number> {
  return (await namesAt(cluster, path)).length;
}

/** Lists the entries directly below a lease path. A 404 means that there are none. */
async function namesAt(cluster: OpenBaoCluster, path: string): Promise<readonly string[]> {
  const active = await cluster.activeNode();
  const { statusCode, body } = await cluster.call(active, "GET", `sys/leases/lookup/${path}?list=true`);
  if (statusCode === 404) return [];
  return (body as { readonly data: { readonly keys: readonly string[] } }).data.keys;
}

/** The leases that were given out before a moment. */
async function olderThan(cluster: OpenBaoCluster, path: string, moment: number): Promise<readonly string[]> {
  const active = await cluster.activeNode();
  const older: string[] = [];
  for (const name of await namesAt(cluster, path)) {
    const { body } = await cluster.call(active, "PUT", "sys/leases/lookup", { lease_id: `${path}/${name}` });
    const { issue_time: issued } = (body as { readonly data: { readonly issue_time: string } }).data;
    if (!(Date.parse(issued) > moment)) older.push(name);
  }
  return older;
}
