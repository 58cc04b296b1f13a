import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { readingPolicyFor } from "../../src/actions/policy.ts";
import { openActionServices } from "../../src/app/action-services.ts";
import { createBackupWatches, openDestinationClient } from "../../src/app/backups.ts";
import { openClusters } from "../../src/app/clusters.ts";
import type { ReportRow } from "../../src/cli/subcommands/doctor.ts";
import { policySources } from "../../src/cli/subcommands/policy.ts";
import { Config } from "../../src/config/schema.ts";
import { Cluster } from "../../src/config/sections/cluster.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { Runbook } from "../../src/runbook/schema.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { call } from "../cli/captured-io.ts";
import { anyDestinationContract } from "../support/contracts/any-destination.contract.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeOnBoth } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { json, startRawServer } from "../vault/raw-server.ts";

const STATUS = "/v1/sys/storage/raft/snapshot-auto/status/hourly";
const never = new AbortController().signal;

const clusterAt = (address: string, more: object = {}) => ({
  name: "prod",
  nodes: [{ name: "vault-0", address }],
  token: { env: "TOKEN" },
  backups: [{ name: "auto", snapshotAuto: { name: "hourly" }, interval: "1h" }],
  ...more,
});

async function sealwatch(args: readonly string[], cluster: object, token = "the-read-token"): Promise<string> {
  await using directory = await temporaryDirectory();
  const config = join(directory.path, "sealwatch.yaml");
  await writeFile(config, stringify({ store: { path: join(directory.path, "s.db") }, clusters: [cluster] }));
  return (await call([...args, "--config", config], { TOKEN: token })).out;
}

async function doctorOnBackups(cluster: object, token?: string): Promise<readonly string[]> {
  const rows = JSON.parse(await sealwatch(["doctor", "--json"], cluster, token)) as readonly ReportRow[];
  return rows.filter(({ rule }) => rule === "backups").map(({ level, seen }) => `${level}: ${seen}`);
}

/** NOT RECORDED FROM A SERVER: the fields are those of HashiCorp's API reference. No Vault Enterprise was at hand. */
const attempt = (end: string, error = "") => ({
  last_snapshot_start: end,
  last_snapshot_end: end,
  last_snapshot_error: error,
  last_snapshot_url: "https://user:canary@bucket.example/vault-snapshot-1.snap?sig=canary",
  snapshot_start: end,
  snapshot_url: "https://user:canary@bucket.example/vault-snapshot-1.snap?sig=canary",
});

async function startEnterprise() {
  let status = json(200, { data: {} });
  const server = await startRawServer((response, request) => {
    const node = { initialized: true, sealed: false, standby: false, version: "1.21.4+ent", server_time_utc: 0 };
    const responses: Readonly<Record<string, typeof status>> = {
      [STATUS]: status,
      "/v1/sys/leader": json(200, { ha_enabled: true, is_self: true, leader_address: "" }),
      "/v1/sys/health": json(200, { ...node, cluster_id: "an-id", cluster_name: "prod" }),
    };
    (responses[request.url.split("?")[0] ?? ""] ?? json(404, { errors: [] }))(response, request);
  });
  const config = Cluster.parse(clusterAt(server.address, { namespace: "team" }));
  const env = { TOKEN: "the-read-token" };
  const identityMemory = { load: () => undefined, save: () => undefined };
  const clusters = openClusters([config], { env, identityMemory, logger: silentLogger });
  const [destination] = config.backups.map((backup) =>
    openDestinationClient(backup, { env, cluster: () => clusters.all[0] }),
  );
  if (destination === undefined) throw new Error("there is no place");
  const setStatus = (data: object): void => void (status = json(200, { data }));
  return {
    server,
    config,
    environment: { env, clusters: clusters.byName },
    destination,
    tell: setStatus,
    reportAfter: async (data: object) => {
      setStatus(data);
      return (await destination.list(never)).report;
    },
    put: async () => await Promise.resolve(setStatus(attempt(new Date().toISOString()))),
    remove: async () => await Promise.resolve(void (status = json(404, { errors: [] }))),
    [Symbol.asyncDispose]: async () => {
      await clusters.close();
      await server[Symbol.asyncDispose]();
    },
  };
}

describe("automated snapshots, on responses in the documented shape", () => {
  const [FIRST, SECOND, THIRD] = ["2026-03-01T03:00:01.25-05:00", "2026-03-01T09:00:00Z", "2026-03-01T10:00:00Z"];

  anyDestinationContract(startEnterprise);

  it("are read with the token for reading, in the root namespace", async () => {
    await using vault = await startEnterprise();

    expect(await vault.reportAfter(attempt(FIRST))).toEqual({ lastSuccess: Date.parse("2026-03-01T08:00:01.250Z") });
    const { headers } = vault.server.received.find(({ url }) => url === STATUS) ?? {};
    expect(headers).toHaveProperty("x-vault-token", "the-read-token");
    expect(headers).not.toHaveProperty("x-vault-namespace");
  });

  it("never take the end of a failed attempt for a success", async () => {
    await using vault = await startEnterprise();
    const error = { reason: "failed", text: `the last automated snapshot failed at ${SECOND}: "disk full"` };

    expect(await vault.reportAfter(attempt(SECOND, "disk full"))).toEqual({ lastSuccess: "unknown", trouble: error });
    await vault.reportAfter(attempt(FIRST));
    expect(await vault.reportAfter(attempt(SECOND, "disk full"))).toEqual({
      lastSuccess: Date.parse(FIRST),
      trouble: error,
    });
    expect(await vault.reportAfter(attempt(THIRD))).toEqual({ lastSuccess: Date.parse(THIRD) });
  });

  it("take Go's zero time for no attempt, and other text for an invalid response", async () => {
    await using vault = await startEnterprise();

    expect(await vault.reportAfter(attempt("0001-01-01T00:00:00Z"))).toEqual({ lastSuccess: "never" });
    await expect(vault.reportAfter(attempt("yesterday"))).rejects.toMatchObject({ reason: "invalid-answer" });
  });

  it.each([
    ['Put "https://a.example/c/1.snap?sv=1&sig=canary": EOF', 'Put "https://a.example/c/1.snap?<redacted>": EOF'],
    ["PUT https://id:ca/na@ry@a.example/1.snap\n\t403", "PUT https://id:<redacted>@a.example/1.snap 403"],
    ["https://id:can?a=ry@a.example/1.snap", "https://id:<redacted>@a.example/1.snap"],
    ["https://a.example/1.snap?user=a@b&sig=canary", "https://a.example/1.snap?<redacted>"],
    ["x".repeat(5000), `${"x".repeat(300)}…`],
  ])("show an error on one short line, without a URL's credentials (%#)", async (error, shown) => {
    await using vault = await startEnterprise();

    const report = await vault.reportAfter(attempt(SECOND, error));

    expect(report?.trouble?.text).toBe(`the last automated snapshot failed at ${SECOND}: "${shown}"`);
  });

  it("reach the server's watch, the check backup.age and doctor", async () => {
    await using vault = await startEnterprise();
    const { config, environment } = vault;
    const at = Date.now() - 600_000;
    vault.tell(attempt(new Date(at).toISOString()));
    const [watch] = createBackupWatches([config], environment).all;
    const settings = { clusters: [config], exec: [], probes: [] };
    const { services, close } = openActionServices(settings, environment, createMemoryStore().runs);
    await using stack = new AsyncDisposableStack();
    stack.defer(close);
    stack.defer(async () => await watch?.stop());
    watch?.start();

    const listing = await waitFor("a listing", async () => await Promise.resolve(watch?.state().listing));
    expect(listing.report).toEqual({ lastSuccess: at });
    expect((await services.backups?.newest("prod", { signal: never }))?.found).toMatchObject({ at, isReported: true });
    expect(services.snapshots).toBeUndefined();
    expect(await doctorOnBackups(clusterAt(vault.server.address))).toEqual([
      expect.stringMatching(/^ok: auto reports a success 1\dm.* ago \(no file was seen\)$/u),
    ]);
  });

  it("are a warning of doctor after a failed attempt, with Vault's error", async () => {
    await using vault = await startEnterprise();
    vault.tell(attempt(SECOND, "disk full"));

    expect(await doctorOnBackups(clusterAt(vault.server.address))).toEqual([
      `warning: the last success of auto is not known; the last automated snapshot failed at ${SECOND}: "disk full"`,
    ]);
  });

  it("are in the runbooks' policy only if one of them reads backup.age", () => {
    const config = Config.parse({ clusters: [clusterAt("http://127.0.0.1:1")] });
    const pathsFor = (check: string) => {
      const texts = { title: "Own", meaning: "-", impact: "-", verify: "-", escalate: "-" };
      const inputs = { cluster: { type: "cluster" } };
      const runbook = Runbook.parse({ id: "own", ...texts, inputs, steps: [{ id: "read", title: "Read", check }] });
      const sources = { ...policySources({ config, runbooks: new Map() }), runbooks: [runbook] };
      return readingPolicyFor(sources).map(({ path }) => `/v1/${path}`);
    };

    expect(pathsFor("backup.age")).toEqual([STATUS]);
    expect(pathsFor("vault.raft-peers")).not.toContain(STATUS);
  });

  it("are in the exporter's policy by their name, and only when they are configured", async () => {
    const address = "http://127.0.0.1:1";

    expect(await sealwatch(["policy", "exporter"], clusterAt(address))).toMatch(
      /^path "sys\/storage\/raft\/snapshot-auto\/status\/hourly" +\{ capabilities = \["read"\] \}$/mu,
    );
    expect(await sealwatch(["policy", "all"], clusterAt(address, { backups: [] }))).not.toContain("snapshot-auto");
  });
});

describeOnBoth(["vault", "openbao"], "automated snapshots on a real server that lacks them", (product) => {
  it("are called missing there, with the policy that sealwatch prints", async () => {
    await using real = await openBaoForTest({ product, nodes: 1 });
    const { address } = await real.activeNode();
    const cluster = clusterAt(address, { tls: { caFile: real.caFile } });
    const token = await real.createToken(await sealwatch(["policy", "exporter"], cluster));

    expect(await doctorOnBackups(cluster, token)).toEqual([
      expect.stringMatching(
        /^warning: auto: cannot read \S+\/status\/hourly on vault-0: this server has no automated snapshots, which only Vault Enterprise on raft has: .+; replace snapshotAuto by/u,
      ),
    ]);
  }, 120_000);
});
