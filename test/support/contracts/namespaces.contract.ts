import { afterAll, beforeAll, expect, it } from "@jest/globals";
import type { ActionContext } from "../../../src/actions/action.ts";
import { revokePrefix } from "../../../src/actions/changes/revoke-prefix.ts";
import { authMethod } from "../../../src/actions/checks/auth-method.ts";
import { leaseCulprits } from "../../../src/actions/checks/lease-culprits.ts";
import { leasePrefix } from "../../../src/actions/checks/lease-prefix.ts";
import { leases } from "../../../src/actions/checks/leases.ts";
import { systemClock } from "../../../src/app/system.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { mergePolicy, type PolicyRule } from "../../../src/vocabulary/vault-policy.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { rateLimitQuotas } from "../../../src/vault/endpoints/quotas.ts";
import { sysAudit } from "../../../src/vault/endpoints/audit.ts";
import { sysMounts } from "../../../src/vault/endpoints/mounts.ts";
import { listNamespaces } from "../../../src/vault/endpoints/namespaces.ts";
import { missingCapabilities, readHeldCapabilities } from "../../../src/vault/held-capabilities.ts";

/** Has `team`, `team/sub`, `other`, the sealed `shut` and the locked `barred`, and the leases of `LOGINS`. */
type Server = AsyncDisposable & {
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly caFile?: string;
  readonly createToken: (rules: readonly PolicyRule[], namespace: string) => Promise<string>;
};

export const LOGINS = { "team/sub/auth/token/create": 40, "other/auth/token/create": 3 };

const PRINTED = mergePolicy([...leaseCulprits.policy, ...revokePrefix.policy, ...revokePrefix.grants]);
const ANYTHING: readonly PolicyRule[] = [{ path: "*", capabilities: ["read", "list", "update", "sudo"] }];

/** What sealwatch relies on in OpenBao's namespaces. Runs against the simulation and the real server. */
export function namespacesContract(start: () => Promise<Server>): void {
  let server: Server;
  const held = new AsyncDisposableStack();
  beforeAll(async () => {
    server = held.use(await start());
  });
  afterAll(async () => await held.disposeAsync());

  /** `home` is the token's namespace, and `namespace` the configured one. */
  const open = async (rules: readonly PolicyRule[] = PRINTED, home = "", namespace = home) => {
    const cluster = createVaultCluster(
      {
        name: "prod",
        product: "auto",
        nodes: [...server.nodes],
        tls: { caFile: server.caFile },
        token: { env: "TOKEN" },
        namespace,
      },
      {
        identityMemory: { load: () => undefined, save: () => {} },
        env: { TOKEN: await server.createToken(rules, home) },
      },
    );
    held.defer(cluster.close);
    const context: ActionContext = { cluster, clock: systemClock, signal: new AbortController().signal, services: {} };
    return { context, node: await cluster.activeNode() };
  };
  const failing = async (context: ActionContext, prefix: string) =>
    (await revokePrefix.preconditions(context, { prefix })).filter(({ ok }) => !ok).map(({ name }) => name);

  it("lists one level of namespaces", async () => {
    const { node } = await open();
    expect((await listNamespaces(node, "", {})).toSorted()).toEqual(["barred/", "other/", "shut/", "team/"]);
    expect(await listNamespaces(node, "team/", {})).toEqual(["team/sub/"]);
    expect(await listNamespaces(node, "team/sub/", {})).toEqual([]);
  });

  it("reports a sealed namespace even to a token without rights there", async () => {
    const { node } = await open([{ path: "sys/mounts", capabilities: ["read"] }]);
    await expect(listNamespaces(node, "shut/", {})).rejects.toMatchObject({ namespace: "sealed" });
    await expect(listNamespaces(node, "team/", {})).rejects.toMatchObject({ reason: "denied" });
  });

  it("finds the largest prefix in a nested namespace, and names those that it could not search", async () => {
    const found = await leaseCulprits.read((await open()).context, {});
    expect(found).toMatchObject({
      prefix: "team/sub/auth/token/create/",
      leases: 40,
      logins: true,
      ended: "namespaces",
    });
    expect(found.gap).toContain("`shut/` is sealed");
    expect(found.gap).toContain("`barred/` is locked");
  });

  it("lists and looks up leases there, and names a quota's path from the root namespace", async () => {
    const { context } = await open(PRINTED, "team/");
    const prefix = "sub/auth/token/create/";
    const found = await leasePrefix.read(context, { prefix });
    expect(found).toMatchObject({ leases: 40, mount: "sub/auth/token/", path: "team/sub/auth/token/create" });
    expect(found.longest_seconds).toBeGreaterThan(0);
    expect(await leases.read(context, { prefix })).toMatchObject({ leases: 40 });
  });

  it.each(["team/sub/auth/token", "team/sub/token/"])("finds the auth method %s", async (path) => {
    expect(await authMethod.read((await open()).context, { path })).toMatchObject({
      exists: true,
      mount: "team/sub/auth/token",
      namespace: "team/sub",
      name: "token",
    });
  });

  it("refuses to revoke a whole namespace, a whole mount in one, or what is not there", async () => {
    const { context } = await open();
    for (const prefix of [
      "team",
      "team/sub/",
      "team/auth",
      "team/sub/auth/token",
      "team/no/x",
      "no/auth/token/create",
      "team/../auth/token/create",
      "+/auth/token/create",
    ])
      expect([prefix, await failing(context, prefix)]).toEqual([prefix, ["scope"]]);
  });

  it("protects sealwatch's own token in its namespace, and not the same path in another", async () => {
    expect(await failing((await open(PRINTED, "team/")).context, "auth/token/create")).toContain("not-own");
    expect(await failing((await open(PRINTED, "", "team/sub")).context, "auth/token/create")).toEqual([]);
  });

  it("revokes in the named namespace alone", async () => {
    const { context } = await open();
    const count = async (prefix: string) => (await leasePrefix.read(context, { prefix })).leases;
    const prefix = "other/auth/token/create";
    expect([await count(prefix), await failing(context, prefix)]).toEqual([3, []]);
    await revokePrefix.perform(context, { prefix });
    await waitFor("the revocation", async () => ((await count(prefix)) === 0 ? true : undefined));
    expect(await count("team/sub/auth/token/create")).toBe(40);
  });

  it("advises no policy rule where a namespace's token can have none", async () => {
    const { node } = await open(ANYTHING, "team/");
    const refusal = { namespace: "root-only", message: expect.not.stringContaining("capabilities =") };
    await expect(node.read(sysAudit)).rejects.toMatchObject(refusal);
    await expect(node.read(rateLimitQuotas)).rejects.toMatchObject(refusal);
    await expect(node.operateCapabilities(["sys/seal"])).rejects.toMatchObject(refusal);
    const capabilities = await readHeldCapabilities(node, PRINTED, { namespace: "team" });
    expect(missingCapabilities(capabilities, { path: "sys/metrics", capabilities: ["read"] })).toEqual([]);
  });

  it("advises a root namespace's token the rule that works", async () => {
    const { node } = await open([{ path: "sys/mounts", capabilities: ["read"] }], "", "team");
    await expect(node.read(sysAudit)).rejects.toThrow('add: path "sys/audit"');
    await expect(node.read(sysMounts)).rejects.toThrow('add: path "team/sys/mounts"');
    const advised = await open([{ path: "team/sys/mounts", capabilities: ["read"] }], "", "team");
    expect(await advised.node.read(sysMounts)).not.toEqual([]);
  });
}
