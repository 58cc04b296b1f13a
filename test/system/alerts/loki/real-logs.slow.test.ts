import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { startReadyApp } from "../../../../src/app/app.ts";
import { systemClock } from "../../../../src/app/system.ts";
import { ClusterActivity } from "../../../../src/audit-log/activity/cluster-activity.ts";
import { AuditSink } from "../../../../src/audit-log/audit-sink.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { AUDIT_EVENT_ALERTS } from "../../../../src/vocabulary/audit-events.ts";
import { silentLogger } from "../../../../src/lib/logger.ts";
import { packageRoot } from "../../../../src/lib/package/files.ts";
import { writeSettings } from "../../../app/settings-files.ts";
import { openBaoForTest } from "../../../support/openbao.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { FULL_RUN } from "../../../support/tiers.ts";
import { countLines, LOKI_RULES } from "./logql.ts";

/** In a full run the calls go through a standby of three nodes, whose logs are all counted. */
const NODES = FULL_RUN ? 3 : 1;

const EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
const POLICY = { policy: 'path "secret/*" { capabilities = ["read"] }' };
const EXPORTER = await readFile(join(packageRoot, "docs", "policies", "exporter.hcl"), "utf8");

type Caller = "root" | "child of root" | "admin" | "weak" | "stranger";

/**
 * The calls, in order. Each row has the caller, the call, the expected status, and the only rule that must count the
 * call, exactly once.
 */
const CALLS: readonly (readonly [caller: Caller, call: string, status: number, counted: string, body?: object])[] = [
  ["root", "GET sys/mounts", 200, "VaultRootTokenUsed"],
  ["child of root", "GET sys/mounts", 200, "VaultRootTokenUsed"],
  ["admin", "PUT sys/policies/acl/app", 204, "VaultPolicyChanged", POLICY],
  ["admin", "PUT sys/policy/app", 204, "VaultPolicyChanged", POLICY],
  ["admin", "GET sys/policies/acl/app", 200, "no rule"],
  ["admin", "PUT sys/policies/acl/app", 400, "no rule", { policy: "not a policy {" }],
  ["admin", "PUT sys/policies/acl/app", 400, "no rule", {}],
  ["admin", "DELETE sys/policies/acl/app", 204, "VaultPolicyChanged"],
  ["admin", "POST sys/auth/cert", 204, "VaultAuthMethodChanged", { type: "cert" }],
  ["admin", "POST sys/auth/cert", 400, "no rule", { type: "cert" }],
  ["admin", "POST sys/auth/cert/tune", 204, "VaultAuthMethodChanged", { description: "a" }],
  ["admin", "POST sys/mounts/auth/cert/tune", 204, "VaultAuthMethodChanged", { description: "b" }],
  ["admin", "POST auth/cert/config", 204, "VaultAuthMethodChanged", { disable_binding: true }],
  ["admin", "POST auth/cert/config", 400, "no rule", { ocsp_cache_size: 1 }],
  ["admin", "DELETE sys/auth/cert", 204, "VaultAuthMethodChanged"],
  ["admin", "POST auth/token/create", 200, "no rule", {}],
  ["admin", "GET sys/storage/raft/snapshot", 200, "no rule"],
  ["admin", "PUT sys/audit/third", 204, "VaultAuditDeviceChanged", { type: "file", options: { file_path: "discard" } }],
  ["admin", "PUT sys/audit-hash/third", 200, "no rule", { input: "a" }],
  ["weak", "DELETE sys/audit/third", 403, "VaultDenialsBurst"],
  ["admin", "DELETE sys/audit/third", 204, "VaultAuditDeviceChanged"],
  ["weak", "PUT sys/policies/acl/app", 403, "VaultDenialsBurst", POLICY],
  ["weak", "GET secret/app", 403, "VaultDenialsBurst"],
  ["stranger", "GET secret/app", 403, "VaultDenialsBurst"],
  ["stranger", "GET sys/seal%20", 403, "no rule"],
  ["admin", "GET sys/seal%20", 404, "no rule"],
];

/** What each rule counts in these lines, without the rules that count none. sealwatch must count the same. */
function countsIn(lines: readonly string[]): Readonly<Record<string, number>> {
  const counts = LOKI_RULES.map(({ alert, expr }) => [alert, countLines(expr, lines)] as const);
  const counted = Object.fromEntries(counts.filter(([, count]) => count > 0));
  expect(ownCountsIn(lines)).toEqual(counted);
  return counted;
}

function ownCountsIn(lines: readonly string[]): Readonly<Record<string, number>> {
  const activity = new ClusterActivity({ cluster: "prod", clock: systemClock });
  const sink = new AuditSink(systemClock, (entry) => activity.add(entry, "vault-0"));
  for (const line of lines) sink.read({ bytes: Buffer.from(line), cut: false });
  const { events, denials } = activity.current().usage;
  const counts = Object.entries(AUDIT_EVENT_ALERTS).map(
    ([name, alert]) =>
      [alert, name === "denials" ? denials : events.filter(({ kind }) => kind === name).length] as const,
  );
  return Object.fromEntries(counts.filter(([, count]) => count > 0));
}

async function linesOf(file: string): Promise<readonly string[]> {
  return (await readFile(file, "utf8")).split("\n").slice(0, -1);
}

/** The lines that one audit device of every node gets during the work. */
async function loggedDuring({ nodes }: OpenBaoCluster, work: () => Promise<void>): Promise<readonly string[]> {
  const read = async () =>
    await Promise.all(
      nodes.map(async ({ directory }) => await linesOf(join(directory, "audit-file-a.log")).catch(() => [])),
    );
  const before = await read();
  await work();
  return (await read()).flatMap((lines, index) => lines.slice(before[index]?.length));
}

async function scrapeWith({ nodes, caFile }: OpenBaoCluster, token: string): Promise<void> {
  await using directory = await temporaryDirectory();
  const file = join(directory.path, "token");
  await writeFile(file, token, { mode: 0o600 });
  const watched = { name: "prod", nodes: nodes.map(({ name, address }) => ({ name, address })) };
  const { load } = await writeSettings(directory.path, {
    runbooks: { directory: await mkdtemp(join(directory.path, "none")) },
    clusters: [{ ...watched, tls: { caFile }, token: { file } }],
  });
  const app = await startReadyApp({ settings: await load(), env: {}, logger: silentLogger });
  try {
    await (await fetch(`${app.address}/metrics`)).text();
  } finally {
    await app.stop();
  }
}

describeOnBoth(["vault", "openbao"], "the filters of Loki and of sealwatch, on a real audit log,", (product) => {
  let cluster: OpenBaoCluster;
  let active: OpenBaoNode;
  let tokens: Readonly<Record<Caller, string>>;

  beforeAll(async () => {
    const extraConfig = product === "openbao" ? "unsafe_allow_api_audit_creation = true" : "";
    cluster = await openBaoForTest({ product, nodes: NODES, extraConfig });
    active = await cluster.activeNode();
    const child = await cluster.call(active, "POST", "auth/token/create", { display_name: "harmless" });
    tokens = {
      root: cluster.rootToken,
      "child of root": (child.body as { auth: { client_token: string } }).auth.client_token,
      admin: await cluster.createToken(EVERYTHING),
      weak: await cluster.createToken('path "other" { capabilities = ["read"] }'),
      stranger: "not-a-token",
    };
  });

  afterAll(async () => await cluster[Symbol.asyncDispose]());

  const send = async (node: OpenBaoNode, caller: Caller, call: string, body?: object): Promise<number> => {
    const [method = "", path = ""] = call.split(" ");
    return (await cluster.call(node, method, path, body, tokens[caller])).statusCode;
  };

  it.each(CALLS.map(([caller, call, status, counted, body]) => ({ caller, call, status, counted, body })))(
    "count $call by $caller, with status $status, for $counted",
    async ({ caller, call, status, counted, body }) => {
      // A standby does not pass a snapshot on, and OpenBao's cannot enable an audit device.
      const node = cluster.nodes.find((each) => each !== active && !/snapshot|sys\/audit/u.test(call)) ?? active;
      // OpenBao's standby looks the mount up in its own table, which lags behind the leader's.
      if (call.endsWith("/tune"))
        await waitFor(
          "the mount on the standby",
          async () => (await send(node, caller, "GET sys/auth/cert/tune")) === 200 || undefined,
        );

      const lines = await loggedDuring(cluster, async () => expect(await send(node, caller, call, body)).toBe(status));

      expect(lines.length).toBeGreaterThanOrEqual(2);
      expect(countsIn(lines)).toEqual(counted === "no rule" ? {} : { [counted]: 1 });
    },
  );

  it("count the start and the end of the shipped device in its own log", async () => {
    const file = join(active.directory, "shipped.log");
    await send(active, "admin", "PUT sys/audit/shipped", { type: "file", options: { file_path: file } });
    expect(countsIn(await linesOf(file))).toEqual({ VaultAuditDeviceChanged: 1 });

    await send(active, "admin", "DELETE sys/audit/shipped");
    expect(countsIn(await linesOf(file))).toEqual({ VaultAuditDeviceChanged: 2 });
  });

  it.each([
    { name: "with its policy", token: async () => await cluster.createToken(EXPORTER) },
    { name: "without any right", token: async () => tokens.weak },
    { name: "with a token that has ended", token: async () => tokens.stranger },
  ])("count nothing of a scrape by sealwatch $name", async ({ token }) => {
    const held = await token();

    const lines = await loggedDuring(cluster, async () => await scrapeWith(cluster, held));

    expect(lines.length).toBeGreaterThanOrEqual(2);
    expect(countsIn(lines)).toEqual({});
  });

  it.each([
    { name: "is refused", caller: "weak", status: 403 },
    { name: "works", caller: "admin", status: 204 },
  ] as const)("count a seal that $name", async ({ caller, status }) => {
    const lines = await loggedDuring(cluster, async () =>
      expect(await send(active, caller, "PUT sys/seal")).toBe(status),
    );

    expect(countsIn(lines)).toEqual({ VaultSealCalled: 1 });
  });
});
