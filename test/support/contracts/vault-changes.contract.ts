import { describe, expect, it } from "@jest/globals";
import { readSnapshot } from "../../../src/backup/read-snapshot.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { PolicyRule } from "../../../src/vocabulary/vault-policy.ts";
import { auditDeviceRemoval, declaredAuditDevices, sysAudit } from "../../../src/vault/endpoints/audit.ts";
import { leaderStepDown } from "../../../src/vault/endpoints/health.ts";
import { keyringRotation, sysKeyStatus } from "../../../src/vault/endpoints/keys.ts";
import {
  irrevocableLeaseIds,
  irrevocableLeaseList,
  leaseRevocation,
  prefixRevocation,
} from "../../../src/vault/endpoints/leases.ts";
import { quotaDeletion, quotaUpdate, rateLimitQuota, rateLimitQuotas } from "../../../src/vault/endpoints/quotas.ts";
import { ownOrigin, tokenByAccessor, tokenExpiry, tokenRevocation } from "../../../src/vault/endpoints/tokens.ts";
import type { VaultNode } from "../../../src/vault/node.ts";
import { outcomeOf, PRODUCTS } from "./products.ts";
import type { SystemContractOptions } from "./vault-system.contract.ts";

const QUOTA = { rate: 7.5, intervalSeconds: 10, path: "" };
const LOOKUP_SELF_POLICY: readonly PolicyRule[] = [{ path: "auth/token/lookup-self", capabilities: ["read"] }];

/** The effects of a node's write calls, and what their responses do not prove. */
export function changesContract({ product, server, open }: SystemContractOptions): void {
  const facts = PRODUCTS[product];
  const active = async (): Promise<VaultNode> => await open().activeNode();

  describe("changes", () => {
    it("put a new key in use, and count its term up by one", async () => {
      const node = await active();
      const { term } = await node.read(sysKeyStatus);
      await node.change(keyringRotation);
      expect(await node.read(sysKeyStatus)).toMatchObject({ term: term + 1 });
    });

    it("create, replace and delete a quota; an unknown name succeeds too", async () => {
      const node = await active();
      await node.change(quotaUpdate("contract", { ...QUOTA, rate: 1 }));
      await node.change(quotaUpdate("contract", QUOTA));
      expect(await node.read(rateLimitQuota("contract"))).toEqual(QUOTA);
      await expect(node.change(quotaUpdate("second", QUOTA))).rejects.toThrow("similar properties");
      await node.change(quotaDeletion("contract"));
      expect(await node.read(rateLimitQuotas)).toEqual([]);
      await node.change(quotaDeletion("contract"));
    });

    it("make no quota on a mount that is not there", async () => {
      const node = await active();
      const nowhere = node.change(quotaUpdate("contract", { ...QUOTA, path: "nowhere" }));
      await expect(nowhere).rejects.toMatchObject({
        reason: "refused",
        message: expect.stringContaining("invalid mount path"),
      });
    });

    it("cannot shorten the life of a periodic token, nor of a root token", async () => {
      const node = await active();
      const periodic = await open({ token: await server().createToken(LOOKUP_SELF_POLICY) }).activeNode();
      expect(await node.change(tokenExpiry((await periodic.read(ownOrigin)).accessor))).toBe(false);
      expect(await outcomeOf(node.change(tokenExpiry((await node.read(ownOrigin)).accessor)))).toBe("refused");
    });

    it("revoke a token by its accessor; an unknown accessor succeeds too", async () => {
      const node = await active();
      const other = await open({ token: await server().createToken(LOOKUP_SELF_POLICY) }).activeNode();
      const { accessor, path } = await other.read(ownOrigin);
      expect(path).toMatch(/^auth\/token\/create/u);
      await node.change(tokenRevocation(accessor));
      await expect(node.read(tokenByAccessor(accessor))).rejects.toMatchObject({ reason: "not-found" });
      await expect(other.read(ownOrigin)).rejects.toMatchObject({ reason: "denied" });
      await node.change(tokenRevocation(accessor));
    });

    it("revoke leases below a prefix with a slash at its end, which the server itself would refuse", async () => {
      const node = await active();
      await node.change(prefixRevocation("auth/token/create/nobody/"));
      expect(await node.read(irrevocableLeaseIds)).toEqual([]);
    });

    it("revoke a lease that is gone without a refusal", async () => {
      const node = await active();
      await node.change(leaseRevocation("auth/token/create/nobody"));
      expect(await node.read(irrevocableLeaseList)).toEqual([]);
    });

    it("refuse a prefix that leads to another path before anything is sent", async () => {
      const node = await active();
      const revoke = async () => await node.change(prefixRevocation("auth/../../seal"));
      await expect(revoke()).rejects.toMatchObject({ reason: "refused" });
    });

    it("disable an audit device unless the configuration file declares it; an unknown device succeeds too", async () => {
      const node = await active();
      const declared = await node.read(declaredAuditDevices);
      expect(declared.toSorted()).toEqual(facts.declaredAudit);

      const outcome = await outcomeOf(node.change(auditDeviceRemoval("file-a/")));
      await node.change(auditDeviceRemoval("nowhere"));

      expect(outcome).toBe(facts.disablingAudit);
      const left = (await node.read(sysAudit)).map(({ path }) => path);
      expect(left.toSorted()).toEqual(declared.includes("file-a/") ? ["file-a/", "file-b/"] : ["file-b/"]);
    });

    it("give the whole storage, whole", async () => {
      const node = await active();
      const { raftAppliedIndex = 0 } = await node.leader();
      const { body } = await node.streamRaftSnapshot();
      const { index } = await readSnapshot(body, { signal: new AbortController().signal });
      expect(index).toBeGreaterThanOrEqual(raftAppliedIndex);
    });

    it("move the leadership", async () => {
      const former = await active();
      await former.change(leaderStepDown);
      await waitFor("another leader", async () => ((await active()).name === former.name ? undefined : true));
      expect(await former.sealStatus()).toMatchObject({ sealed: false });
    });

    it("seal the node that is called, where the product seals standbys, and a sealed one again", async () => {
      const node = await active();
      const [standby] = open().nodes.filter(({ name }) => name !== node.name) as [VaultNode];

      const outcome = await outcomeOf(standby.seal());

      expect(outcome).toBe(facts.sealingStandby);
      expect(await standby.sealStatus()).toMatchObject({ sealed: outcome === "done" });
      await server().seal(standby.name);
      await standby.seal();
      expect(await standby.sealStatus()).toMatchObject({ sealed: true });
      expect(await node.sealStatus()).toMatchObject({ sealed: false });
    });
  });
}
