import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { Action, Check, Values } from "../../../src/actions/action.ts";
import { actions, checks } from "../../../src/actions/registry.ts";
import type { ActionServices } from "../../../src/actions/services.ts";
import { openCore } from "../../../src/app/core.ts";
import { createPollCluster } from "../../../src/app/diagnose.ts";
import type { Settings } from "../../../src/app/load-settings.ts";
import { systemClock } from "../../../src/app/system.ts";
import { policyText } from "../../../src/cli/subcommands/policy.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { createCollectors } from "../../../src/exporter/registry.ts";
import { collect } from "../../../src/exporter/scrape.ts";
import { toFailure } from "../../../src/lib/failure.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import type { PolicyRule } from "../../../src/vocabulary/vault-policy.ts";
import type { Step } from "../../../src/runbook/schema.ts";
import { allSteps } from "../../../src/runbook/steps.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { peerRemoval } from "../../../src/vault/endpoints/raft.ts";
import { describeWith } from "../../support/real.ts";
import { startSurroundings, type Surroundings } from "./night-fixture.ts";
import { settingsOf } from "../../support/program/settings.ts";

/*
 * Tests least privilege on a real server. The policy that `sealwatch policy` prints is enough (night.core.test.ts runs
 * with nothing more). If any line is missing, the error of the call that needs it must name that line.
 */
jest.setTimeout(240_000);

const signal = new AbortController().signal;

const SUSPECT = { id: 1, accessor: "nobody-has-it", displayName: "token-ci", requests: 1 };

/**
 * Policy lines that this server never needs, because it is not Vault, Enterprise or auto-unsealed, and has no leases to
 * revoke or audit devices to disable. test/actions covers them.
 */
const ELSEWHERE = [
  // A revocation works without this line, but more slowly. The drill with thousands of child tokens needs it.
  "auth/token/renew-accessor",
  // The drills of rotate-database-root have a database, and run with exactly the printed policies.
  "database/config/*",
  "database/reset/*",
  "database/rotate-root/*",
  "sys/config/state/sanitized",
  // Only the diagnosis reads this path, and it works without it.
  "sys/ha-status",
  "sys/leases/lookup",
  "sys/leases/revoke-prefix/*",
  "sys/generate-root/attempt",
  "sys/license/status",
  "sys/rekey-recovery-key/init",
  "sys/rekey/init",
  "sys/rotate/recovery/init",
];

describeWith(["openbao", "openssl"], "the policy that sealwatch prints", () => {
  it("has no line that can be left out: with one removed, the error names the line to add", async () => {
    await using around = await startSurroundings({
      nodes: 1,
      tls: false,
      seal: { type: "shamir", shares: 1, threshold: 1 },
    });
    // Creates a quota. Without one, sealwatch never reads a quota, and that policy line would never be needed.
    const leader = await around.cluster.activeNode();
    await around.cluster.call(leader, "POST", "sys/quotas/rate-limit/global", { rate: 100_000 });
    const settings = await settingsOf(around.configFile, around.env);
    const all = policyText(settings, "all")
      .split("\n")
      .filter((line) => line.startsWith("path "))
      // Optional, for namespaces and many mounts: test/system/deployments/namespaces.slow.test.ts runs with and without them.
      .filter((line) => !/^path "(?:\+\/|sys\/(?:namespaces|leases\/lookup)\/")/u.test(line))
      // Optional, for expiry and evidence: the drill of clients-failing runs with exactly the printed policy.
      .filter(
        (line) => !/^path "(?:(?:sys\/mounts\/)?pki|auth\/\+\/config"|sys\/(?:locked-users|monitor)")/u.test(line),
      );
    const lines = all.filter((line) => !ELSEWHERE.some((path) => line.startsWith(`path "${path}"`)));
    // Every entry of ELSEWHERE must be in the policy, and this cluster must be fully readable without those entries.
    expect(all.length).toBe(lines.length + ELSEWHERE.length);
    expect(lines.length).toBeGreaterThan(10);
    // Vault's own gauge of leases appears some seconds after the start.
    await waitFor("no complaint", async () => {
      const complaints = await complaintsWith(around, settings, lines);
      if (complaints.length > 0) throw new Error(complaints.join("\n"));
      return true;
    });
    const unreported: string[] = [];
    for (const missing of lines) {
      const rest = lines.filter((line) => line !== missing);
      // A response that came too late says nothing about the policy.
      const complaints = await waitFor("every answer in time", async () => {
        const said = await complaintsWith(around, settings, rest, missing);
        return said.some((complaint) => complaint.includes("no complete answer within")) ? undefined : said;
      });
      const unnamed = complaints.filter((complaint) => !standsFor(missing).test(complaint));
      expect({ missing, unnamed }).toEqual({ missing, unnamed: [] });
      if (complaints.length === 0) unreported.push(missing);
    }
    expect(unreported).toEqual([]);
  });

  it("is not needed to start: without any token the sealed-node runbook and the token-free metrics work", async () => {
    await using around = await startSurroundings({ nodes: 1, seal: { type: "shamir", shares: 1, threshold: 1 } });
    await around.cluster.node("vault-0").seal();
    const settings = await settingsOf(around.configFile, around.env);
    const config = {
      ...settings.config,
      store: { path: join(around.directory, "no-token.db") },
      clusters: settings.config.clusters.map(({ token: _token, ...rest }) => rest),
    };
    const core = await openCore({ config, env: around.env, catalog: () => settings.runbooks, logger: silentLogger });
    try {
      await core.runs.begin();
      const by = { id: "alice", name: "alice", role: "responder", groups: [] } as const;
      const started = await core.runs.start({
        runbook: "sealed-node",
        inputs: { cluster: "prod", node: "vault-0" },
        by,
        origin: { surface: "cli" },
      });
      if (!started.ok) throw new Error(started.why);
      const at = await waitFor("the manual step", async () => {
        const run = (await core.runs.get(started.runId))?.run;
        return run?.status === "open" && run.phase.name === "manual" ? run.phase.step : undefined;
      });
      expect(at).toBe("each[0].key_shares");
    } finally {
      await core.close();
    }
  });
});

/**
 * Builds a pattern that finds this policy line in an error. The error names the call's exact path, while the line may
 * have wildcards.
 */
function standsFor(line: string): RegExp {
  const path = /^path "(?<path>[^"]+)"/u.exec(line)?.groups?.["path"] ?? line;
  const literal = path.replaceAll(/[.*+]/gu, String.raw`\$&`);
  const pattern = literal.replaceAll(String.raw`\*`, '[^"]*').replaceAll(String.raw`\+`, '[^"/]+');
  return new RegExp(`path "${pattern}" \\{ capabilities = `, "u");
}

/** Limits the calls in flight, because a busy machine must respond within 2 s. */
const AT_ONCE = 6;

/** Makes a call, and returns its error messages. */
type Call = () => Promise<readonly string[]>;

/**
 * Makes every call that needs a token, with a token that has these policy lines, and returns the error messages. With
 * `missing`, it makes only the calls that need that line.
 */
async function complaintsWith(
  around: Surroundings,
  settings: Settings,
  lines: readonly string[],
  missing?: string,
): Promise<readonly string[]> {
  const token = await around.cluster.createToken(lines.join("\n"));
  const [entry] = settings.config.clusters;
  if (entry === undefined) throw new Error("no cluster");
  const cluster = createVaultCluster(
    { ...entry, token: { env: "TOKEN" } },
    { env: { TOKEN: token }, identityMemory: { load: () => undefined, save: () => {} } },
  );
  try {
    const waiting = [...collectorCalls(cluster), ...runbookCalls(cluster, settings, missing)];
    const messages: string[] = [];
    const work = async (): Promise<void> => {
      for (let call = waiting.shift(); call !== undefined; call = waiting.shift()) messages.push(...(await call()));
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    return messages;
  } finally {
    await cluster.close();
  }
}

/** One scrape, as `/metrics` makes it. */
function collectorCalls(cluster: VaultCluster): readonly Call[] {
  const collectors = createCollectors({ backups: [] }).filter(({ policy }) => policy.length > 0);
  const scrape = async () =>
    await collect({ clusters: [cluster], collectors, clock: systemClock, signal, timeoutMs: 30_000 });
  return [async () => (await scrape()).flatMap(({ failure }) => failure?.message ?? [])];
}

/** What the steps of the runbooks in use read, and what the calls of their actions need. */
function runbookCalls(cluster: VaultCluster, { runbooks }: Settings, missing: string | undefined): readonly Call[] {
  const concerns = (rules: readonly PolicyRule[]): boolean =>
    // Every action checks whether it may make its call.
    missing?.startsWith('path "sys/capabilities-self"') !== false ||
    rules.some(({ path }) => missing.startsWith(`path "${path}"`));
  const context = { cluster, clock: systemClock, signal, services: SERVICES };
  const steps = [...runbooks.values()].flatMap(({ runbook }) => allSteps({ runbook, included: {} }));
  const used = new Set(steps.flatMap(({ step }) => namesOf(step)));
  const reads = [...checks.values()]
    .filter(({ name }) => used.has(name) && !/^vault[.](?:database-|server-log)/u.test(name))
    .filter(({ policy }) => policy.length > 0 && concerns(policy))
    .map((check) => async () => await check.read(context, inputFor(check)));
  // Removing a node that raft does not know has no effect, but the server checks the policy first.
  const removal = async () => await (await cluster.activeNode()).change(peerRemoval("nobody"));
  const preconditions = [...actions.values()]
    .filter(({ name }) => used.has(name) && !/^(?:backup[.]|kubernetes[.]|vault[.]database-)/u.test(name))
    .filter(({ policy, grants }) => concerns([...policy, ...grants]))
    .map((action): Call => async () => {
      const facts = await action.preconditions(context, inputFor(action));
      // The token's capabilities are checked before approval is requested; if that check is denied, the fact names the
      // missing line.
      return facts.filter(({ name, value }) => name === "permitted" && value !== "permitted").map(({ text }) => text);
    });
  const quiet = [...reads, removal].map((call): Call => async () => {
    await call();
    return [];
  });
  return [...quiet, ...preconditions].map(
    (call) => async () => await call().catch((error: unknown) => [toFailure(error).message]),
  );
}

function namesOf(step: Step): readonly string[] {
  if ("check" in step) return [step.check];
  if ("wait" in step) return [step.wait];
  if ("do" in step) return [step.do];
  return "manual" in step && step.watch !== undefined ? [step.watch.check] : [];
}

/** Example inputs for checks and actions. If a check or an action needs other inputs, add them here. */
const INPUTS: readonly Values[] = [
  {},
  { node: "vault-0" },
  { cluster: "prod" },
  { name: "vault_seal_unreachable_time" },
  { name: "before.snap" },
  { target: "99.0.0" },
  { path: "userpass" },
  { prefix: "database/creds/readonly" },
  { mount: "auth/token" },
  { known: "vault-0" },
  { device: "file-a" },
  { name: "emergency", path: "auth/userpass/", rate: 1, interval_seconds: 60 },
  { list: "leaked" },
  { term: 1 },
  { to: "auto-unseal" },
  { kind: "stop", nodes: ["vault-0"] },
  { accessor: SUSPECT.accessor },
  { of: "requests" },
  { ids: ["0123456789ab"] },
];

/** The services that the runbooks in use read besides the cluster. */
const SERVICES: ActionServices = {
  diagnose: createPollCluster(createDiagnosis(), systemClock),
  connectPort: async () => await Promise.resolve({ reached: true, milliseconds: 1, failure: "" }),
  investigations: {
    find: async (cluster) =>
      await Promise.resolve({ cluster, digest: "sha256:00", madeAt: 0, unresolved: 0, items: [SUSPECT] }),
  },
};

function inputFor({ name, input }: Check | Action): Values {
  const fitting = INPUTS.find((values) => input.safeParse(values).success);
  if (fitting === undefined) throw new Error(`a runbook in use has ${name}: give it an input in INPUTS`);
  return fitting;
}
