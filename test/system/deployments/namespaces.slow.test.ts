import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { mintings, policyText } from "../../../src/cli/subcommands/policy.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { AUDIT_DEVICES } from "../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import { answeredBy, approvedBy, runDrill, doneBy, skippedBy } from "../runbooks/drills/run-drill.ts";
import { startDrill, type DrillOptions, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { makeLeasesAt } from "../runbooks/drills/lease-storm.ts";
import { commandsOf, openShell } from "../runbooks/drills/operator-shell.ts";
import { pathOf, textOf } from "../runbooks/drills/path-of.ts";
import { createSealable, createTokenIn, namespaceApi, post } from "../../support/namespaces.ts";
import { describeWith } from "../../support/real.ts";

const LEASES = { command: "runbook lease-explosion" };
const EMERGENCY = { command: "runbook emergency-seal prod" };
const RESOLVED = { status: "finished", result: "resolved" };
const PROBLEM_SERIES = /^sealwatch_(?:problem\{(?!.*backup).*|collector_success\{.*\} 0)$/gmu;
const LOGIN = { role_id: "app" };
const PATIENCE_MS = 300_000;

const WALKING: DrillOptions = {
  config: () => ({
    exporter: {
      collectors: ["node", "leases", "lease-walk", "problems"],
      leaseWalk: { interval: "2s", requestsPerSecond: 100, maxLatency: 1000 },
    },
  }),
};

describeWith(["openbao", "openssl"], "OpenBao with namespaces", () => {
  it(
    "is quiet when healthy, and names a namespace that stays sealed after a restart",
    async () => {
      await using fixture = await startDrill({ nodes: 3 });
      const { cluster } = fixture;
      await post(cluster, namespaceApi("team"));
      const unseal = await createSealable(cluster, "team/pay");
      await seeMetric(fixture, /namespace_sealed\{.*"team\/pay"\} 0/u);
      expect((await fixture.scrape()).match(PROBLEM_SERIES)).toBeNull();
      expect(await fixture.terminal("status")).not.toMatch(/Not checked: .*namespace/u);

      for (const step of ["kill", "start", "unseal"] as const)
        await Promise.all(cluster.nodes.map(async (node) => await node[step]()));

      expect(await seeMetric(fixture, /namespace_sealed\{.*"team\/pay"\} 1/u)).toMatch(
        /^sealwatch_problem\{.*"sealed-namespace"/mu,
      );
      for (const command of ["status", "doctor"])
        expect(await fixture.terminal(command)).toMatch(/A namespace of prod is sealed[^]*team\/pay/u);
      await unseal();
      await seeMetric(fixture, /namespace_sealed\{.*"team\/pay"\} 0/u);
    },
    PATIENCE_MS,
  );

  it.each(["one token", "minted tokens"])(
    "finds, limits and revokes in namespaces with the printed policies for %s",
    async (kind) => {
      await using fixture = await startDrill({ nodes: 1 }, { ...WALKING, ...(kind === "one token" ? {} : minting()) });
      const { cluster } = fixture;
      const batch = "team/sub/ssh/creds/batch";
      for (const name of ["team", "team/sub"]) await post(cluster, namespaceApi(name));
      await logInOften(cluster, "team/", 20);
      await logInOften(cluster, "", 2);
      await post(cluster, "team/sub/sys/mounts/ssh", { type: "ssh" });
      await post(cluster, "team/sub/ssh/roles/batch", {
        key_type: "otp",
        default_user: "app",
        cidr_list: "127.0.0.0/8",
      });
      await makeLeasesAt(cluster, batch, 300);
      expect(await seeMetric(fixture, /mount="team\/sub\/ssh\/"\} 300$/mu)).toMatch(/lease_walk_complete.* 1/u);

      const storm = await runDrill(fixture, LEASES, {
        which: answeredBy("alice", "this one"),
        source: doneBy("alice"),
        limit: answeredBy("alice", "limit it"),
        quota: approvedBy("bob"),
        next: async (moment) => {
          expect(await twice(cluster, batch, { ip: "127.0.0.1" })).toEqual([200, 429]);
          await answeredBy("alice", "revoke")(moment);
        },
        revoke: approvedBy("bob", "carol"),
        client: doneBy("alice"),
        clear: approvedBy("bob"),
      });
      expect(storm.ended.run).toMatchObject(RESOLVED);
      expect(await hasLeases(cluster, "team/sub/", "ssh")).toBe(false);

      const enough = answeredBy("alice", "it is over");
      await runDrill(fixture, EMERGENCY, {
        measure: answeredBy("alice", "one prefix"),
        prefix: answeredBy("alice", "team/auth/approle/login"),
        revoke_prefix: approvedBy("bob", "carol"),
        enough,
      });
      expect(await hasLeases(cluster, "team/", "auth/approle")).toBe(false);

      const measure = answeredBy("alice", "one auth method");
      const mistyped = await runDrill(fixture, EMERGENCY, { measure, method: answeredBy("alice", "aprole") });
      expect(mistyped.ended.run).toMatchObject({ text: expect.stringContaining("team/auth/approle/") });
      const script = { measure, method: answeredBy("alice", "team/auth/approle"), enough };
      await runDrill(fixture, EMERGENCY, { ...script, how: answeredBy("alice", "block"), block: approvedBy("bob") });
      expect(await twice(cluster, "team/auth/approle/login", LOGIN)).toEqual([200, 429]);
      const shell = await openShell(fixture);
      await writeFile(join(fixture.directory, "operator", ".vault-token"), cluster.rootToken);
      const disabled = await runDrill(fixture, EMERGENCY, {
        ...script,
        how: answeredBy("alice", "disable"),
        disable: async (moment) => expect(await shell(commandsOf(moment).at(-1) ?? "")).toMatchObject({ code: 0 }),
      });
      expect(disabled.ended.run).toMatchObject(RESOLVED);
      expect(await hasLeases(cluster, "", "auth/approle")).toBe(true);
      expect(await twice(cluster, "auth/approle/login", LOGIN)).toEqual([200, 200]);
      const audit = await readFile(join((await cluster.activeNode()).directory, AUDIT_DEVICES[0].file), "utf8");
      expect(
        audit
          .split("\n")
          .filter((line) => line.includes("permission denied") && /sys\/(?:leases|namespaces)/u.test(line)).length,
      ).toBe(0);
    },
    PATIENCE_MS,
  );

  it(
    "raises no alert and blames no prefix with a policy that has no rules for namespaces",
    async () => {
      await using fixture = await startDrill({ nodes: 1 }, WALKING);
      const { cluster } = fixture;
      await post(cluster, namespaceApi("team"));
      await logInOften(cluster, "team/", 300);
      const policy = (await fixture.terminal("policy", "all")).replaceAll(
        /^path "(?:\+|sys\/namespaces|sys\/leases\/lookup\/").*$/gmu,
        "",
      );
      const start = await fixture.stopApp();
      fixture.env["VAULT"] = await cluster.createToken(policy);
      await start();

      const page = await seeMetric(fixture, /unseen_leases.* (?:299|300)/u);
      expect(page).toMatch(/lease_walk_complete.* 0/u);
      expect(page.match(PROBLEM_SERIES)).toBeNull();
      // Just after its start, the server may not have stored its listing of the backups for the terminal.
      expect(await fixture.terminal("status")).toMatch(
        /^prod: (?:Healthy|Unknown.*Not checked: broken-backup, stale-backup,)/su,
      );
      expect(await fixture.terminal("doctor")).toMatch(/ok +permissions .*sys\/namespaces\//u);
      const { ended } = await runDrill(fixture, LEASES, { typed: skippedBy("alice", "unknown") });
      expect(ended.run).toMatchObject({ result: "stopped" });
      expect(pathOf(ended)).not.toContain("which");
      expect(textOf(ended, "summary")).toMatch(/has not seen (?:299|300) of 302 leases/u);
    },
    PATIENCE_MS,
  );

  it(
    "is quiet with a token of the namespace admin, says once what that cannot read, and finds leases",
    async () => {
      await using fixture = await startDrill({ nodes: 3 }, { entry: () => ({ namespace: "admin" }) });
      const { cluster } = fixture;
      for (const name of ["admin", "admin/team"]) await post(cluster, namespaceApi(name));
      await logInOften(cluster, "admin/team/", 30);
      const start = await fixture.stopApp();
      fixture.env["VAULT"] = await createTokenIn(cluster, "admin/", await fixture.terminal("policy", "all"));
      await start();

      for (let scrapes = 0; scrapes < 2; scrapes++) expect((await fixture.scrape()).match(PROBLEM_SERIES)).toBeNull();
      for (const command of ["status", "doctor"]) {
        const said = (await fixture.terminal(command)).replaceAll(/\s+/gu, " ");
        expect(said.split("a token of the root namespace")).toHaveLength(2);
        expect(said).not.toContain("capabilities =");
      }
      const { ended } = await runDrill(fixture, LEASES, {
        which: answeredBy("alice", "this one"),
        source: doneBy("alice"),
        limit: answeredBy("alice", "it is stopped"),
        next: answeredBy("alice", "wait"),
      });
      expect(textOf(ended, "target")).toContain("`team/auth/approle/login/`: 30 leases");
      expect(ended.run).toMatchObject({ result: "stopped" });
      await runDrill(fixture, EMERGENCY, {
        measure: answeredBy("alice", "one prefix"),
        prefix: answeredBy("alice", "team/auth/approle/login"),
        revoke_prefix: approvedBy("bob", "carol"),
        enough: answeredBy("alice", "it is over"),
      });
      expect(await hasLeases(cluster, "admin/team/", "auth/approle")).toBe(false);

      await post(cluster, "admin/auth/token/revoke", { token: fixture.env["VAULT"] });
      await seeMetric(fixture, /collector_success\{.*"own-token"\} 0/u);
    },
    PATIENCE_MS,
  );
});

async function seeMetric(fixture: DrillFixture, pattern: RegExp): Promise<string> {
  return await waitFor(
    pattern.source,
    async () => await fixture.scrape().then((page) => (pattern.test(page) ? page : undefined)),
  );
}

async function logInOften(cluster: OpenBaoCluster, namespace: string, times: number): Promise<void> {
  await post(cluster, `${namespace}sys/auth/approle`, { type: "approle" });
  await post(cluster, `${namespace}auth/approle/role/app`, {
    ...LOGIN,
    bind_secret_id: false,
    token_bound_cidrs: "127.0.0.0/8",
  });
  for (let made = 0; made < times; made++) await post(cluster, `${namespace}auth/approle/login`, LOGIN);
}

async function twice(cluster: OpenBaoCluster, path: string, body: object): Promise<readonly number[]> {
  const send = async () => (await cluster.call(await cluster.activeNode(), "POST", path, body)).statusCode;
  return [await send(), await send()];
}

async function hasLeases(cluster: OpenBaoCluster, namespace: string, prefix: string): Promise<boolean> {
  const path = `${namespace}sys/leases/lookup/${prefix}?list=true`;
  return (await cluster.call(await cluster.activeNode(), "GET", path)).statusCode !== 404;
}

/** Sets `clusters[].operator` up as `sealwatch policy operator` and `actions` say. */
function minting(): DrillOptions {
  let file = "";
  return {
    entry: ({ directory }) => {
      file = join(directory, "secret-id");
      return { operator: { auth: { method: "approle", mount: "operator", roleId: "operator", secretId: { file } } } };
    },
    prepare: async (cluster, settings) => {
      await post(cluster, "sys/auth/operator", { type: "approle" });
      await post(cluster, "sys/policies/acl/operator", { policy: policyText(settings, "operator") });
      await post(cluster, "auth/operator/role/it", {
        role_id: "operator",
        token_policies: "operator",
        token_ttl: "5m",
        token_no_default_policy: true,
      });
      await writeFile(file, String((await post(cluster, "auth/operator/role/it/secret-id")).data["secret_id"]));
      for (const { policies, role } of mintings(settings)) {
        for (const { name, rules } of policies)
          await post(cluster, `sys/policies/acl/${name}`, { policy: renderPolicy(rules) });
        await post(cluster, role.path, role.settings);
      }
      return new AsyncDisposableStack();
    },
  };
}
