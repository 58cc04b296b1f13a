import { mkdirSync, writeFileSync } from "node:fs";
import { appendFile, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import { stringify } from "yaml";
import { z } from "zod";
import { waitForRun } from "../../runbooks/drills/run-drill.ts";
import { describeWith } from "../../../support/real.ts";
import { approve, begin, giveUp } from "../../../support/slack-actions.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase, Setup, AlertTestEnvironment } from "./test-case.ts";

const RUNBOOK_TEXTS = { title: "A scene", meaning: "m", impact: "i", verify: "v", escalate: "e", rollback: "r" };
const RUNBOOKS = {
  rotate: { steps: [{ id: "rotate", do: "vault.rotate-keyring", with: { term: 1 } }] },
  hang: { steps: [{ id: "hang", do: "hanging-script" }] },
  work: { steps: [{ id: "work", manual: "Do the work." }] },
  practise: { drillEvery: "1d", steps: [{ id: "leader", check: "vault.leader" }] },
};

const HANGING_SCRIPT = {
  name: "hanging-script",
  description: "Outlasts its time limit, and has no proof",
  danger: "reversible",
  program: { argv: ["/bin/sleep", "60"] },
  timeout: "1s",
};

const SETUP: Setup = {
  cluster: { nodes: 1 },
  config: ({ directory }) => {
    const folder = join(directory, "runbooks");
    mkdirSync(folder);
    for (const [id, runbook] of Object.entries(RUNBOOKS)) {
      const inputs = { cluster: { type: "cluster" } };
      writeFileSync(join(folder, `${id}.yaml`), stringify({ id, ...RUNBOOK_TEXTS, inputs, ...runbook }));
    }
    return { runbooks: { directories: [folder] }, calls: [HANGING_SCRIPT] };
  },
};

const Policies = z.object({ data: z.object({ policies: z.array(z.string()) }) });
const Created = z.object({ auth: z.object({ client_token: z.string() }) });

async function restart({ stopApp }: AlertTestEnvironment): Promise<void> {
  const start = await stopApp();
  await start();
}

async function standing(environment: AlertTestEnvironment, runId: string, phase: string) {
  return await waitForRun(
    environment,
    runId,
    `in ${phase}`,
    ({ run }) => run.status === "open" && run.phase.name === phase,
  );
}

const OF_THE_EXPORTER: readonly AlertTestCase[] = [
  {
    alert: "SealwatchDown",
    how: "sealwatch is stopped",
    provoke: async ({ stopApp }) => await stopApp(),
  },
  {
    alert: "SealwatchTokenEndsSoon",
    how: "sealwatch gets a token of 32 days, whose rest is cut to one day",
    provoke: async ({ cluster, env }) => {
      const node = await cluster.activeNode();
      const post = async (path: string, body: object) => (await cluster.call(node, "POST", path, body)).body;
      const { policies } = Policies.parse(await post("auth/token/lookup", { token: env["VAULT"] })).data;
      const token = Created.parse(await post("auth/token/create", { policies, ttl: "768h" })).auth.client_token;
      await post("auth/token/renew", { token, increment: "24h" });
      env["VAULT"] = token;
      return async () => await post("auth/token/renew", { token, increment: "700h" });
    },
  },
  {
    alert: "SealwatchCollectorFailing",
    how: "sealwatch gets a token that lacks the exporter's policy",
    provoke: async ({ cluster, env }) => {
      const good = env["VAULT"] ?? "";
      env["VAULT"] = await cluster.createToken('path "secret/*" { capabilities = ["read"] }');
      return () => (env["VAULT"] = good);
    },
  },
  {
    alert: "SealwatchMisconfigured",
    how: "A runbook is saved with a mistake, and a reload keeps its last good version",
    provoke: async ({ app, directory }) => {
      const file = join(directory, "runbooks", "work.yaml");
      const good = await readFile(file, "utf8");
      await writeFile(file, good.replace("manual:", "manuel:"));
      await app.reload();
      expect(await (await fetch(`${app.address}/runbooks/work`)).text()).toContain("Do the work.");
      return async () => await writeFile(file, good).then(app.reload);
    },
  },
  {
    alert: "SealwatchPartDown",
    how: "A folder of runbooks is missing at a reload",
    provoke: async ({ app, directory }) => {
      const folder = join(directory, "runbooks");
      await rename(folder, `${folder}.away`);
      await app.reload();
      return async () => await rename(`${folder}.away`, folder);
    },
  },
];

const OF_RUNS: readonly AlertTestCase[] = [
  {
    alert: "SealwatchRunWaiting",
    how: "A run reaches a gate, and no approver comes",
    for: "5m",
    provoke: async (environment) => {
      const loaded = await standing(environment, await begin(environment, { command: "runbook rotate prod" }), "gate");
      return async () => await giveUp(environment, loaded, "alice", { what: "abort", reason: "it is not needed" });
    },
  },
  {
    alert: "SealwatchRunUnknown",
    how: "An approved script without a proof outlasts its time limit",
    provoke: async (environment) => {
      const runId = await begin(environment, { command: "runbook hang prod" });
      await approve(environment, await standing(environment, runId, "gate"), "bob");
      const loaded = await standing(environment, runId, "unknown");
      return async () => await giveUp(environment, loaded, "bob", { what: "markDone", reason: "its log says so" });
    },
  },
  {
    alert: "SealwatchDrillOverdue",
    how: "A runbook is practised once, and not again",
    for: "5m",
    thresholds: { drillIntervals: 0.0008 },
    watchesItself: true,
    provoke: async (environment) => {
      // The restart avoids a wait of five minutes, for which sealwatch caches the times of drills.
      const practise = async (): Promise<void> => {
        const runId = await begin(environment, { command: "runbook practise prod --drill" });
        await waitForRun(environment, runId, "ended", ({ run }) => run.status === "finished");
        await restart(environment);
      };
      await practise();
      await environment.watch();
      return practise;
    },
  },
  {
    alert: "SealwatchScheduleSkipped",
    how: "A schedule for every minute finds its last run still open",
    provoke: async (environment) => {
      const { app, configFile } = environment;
      const schedule = [{ name: "often", runbook: "work", inputs: { cluster: "prod" }, when: "* * * * *" }];
      await appendFile(configFile, stringify({ schedule }));
      await app.reload();
      return async () => {
        const [open] = await app.core.runs.list({ open: true, runbook: "work", limit: 1 });
        const loaded = await standing(environment, open?.run.id ?? "", "manual");
        await giveUp(environment, loaded, "alice", { what: "abort", reason: "the next start will do" });
      };
    },
  },
];

const OF_SLACK: readonly AlertTestCase[] = [
  {
    alert: "SealwatchSlackDisconnected",
    how: "The stand-in for Slack cuts all connections, and takes no new ones",
    provoke: async ({ slack }) => {
      slack.down();
      return slack.up;
    },
  },
  {
    alert: "SealwatchSlackBehind",
    how: "The channel is archived in the stand-in for Slack, and an alert needs a card",
    patienceMs: 600_000,
    provoke: async ({ slack, alert }) => {
      const channel = { id: "C0VAULT", name: "vault" };
      slack.setChannel({ ...channel, archived: true });
      await alert("firing", { alertname: "VaultNodeSealed", vault_node: "vault-0" });
      return () => slack.setChannel(channel);
    },
  },
];

describeWith(["openbao", "prometheus", "alertmanager"], "alerts about sealwatch itself", () => {
  runTestCases("openbao", [...OF_THE_EXPORTER, ...OF_SLACK, ...OF_RUNS], SETUP);
});
