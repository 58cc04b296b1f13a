import { copyFile, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { startReadyApp } from "../../src/app/app.ts";
import { createLogger } from "../../src/app/logger.ts";
import { systemClock } from "../../src/app/system.ts";
import { startSlackStandIn } from "../../src/demo/slack/stand-in.ts";
import type { StandInUserGroup } from "../../src/demo/slack/workspace.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { builtinRunbooks } from "../../src/lib/package/files.ts";
import type { LoadedRun } from "../../src/runs/runner/ports.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { seeRun, settingsOf } from "../system/acceptance/night-fixture.ts";
import { ACCESS, USERS } from "../support/slack-people.ts";
import { sendAlert } from "../support/send-alert.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

/** One call behind a gate. */
export const HAND_OVER = {
  id: "hand-over",
  title: "Hand the leadership over",
  meaning: "The leader should rest.",
  impact: "An election takes seconds.",
  verify: "Another node leads.",
  escalate: "If no node leads.",
  rollback: "There is no need: any node may lead.",
  inputs: { cluster: { type: "cluster" } },
  steps: [
    { id: "leader", title: "Which node leads?", check: "vault.leader" },
    { id: "down", title: "Step down", do: "vault.step-down", with: { node: "${steps.leader.node}" } },
  ],
};

/** Has the signs that providers put into theirs. */
export const CLIENT_SECRET = "canary~client_secret-1.+/=";

const SECRETS = {
  BOT: "xoxb-canary-bot-token-0001",
  APP: "xapp-canary-app-token-0001",
  WEBHOOK: "canary-webhook-token-0001",
  SESSION_KEY: "canary-session-key-of-more-than-32-characters",
  PROXY: "canary-secret-of-the-proxy",
  ON_CALL: "canary-key-of-the-schedule",
  CLIENT: CLIENT_SECRET,
};

export const BEHIND_PROXY = {
  sessionKey: { env: "SESSION_KEY" },
  proxy: { userHeader: "X-Person", secret: { env: "PROXY" } },
};

export const LISTED = ACCESS.map((person) => ({ ...person, oidc: person.name }));

export type SignInFixture = Awaited<ReturnType<typeof startSignInFixture>>;

/** The whole program with a simulated cluster and the stand-in for Slack. `more` replaces keys of its configuration. */
export async function startSignInFixture(
  more: object = {},
  userGroups: readonly StandInUserGroup[] = [],
  moreEnv: Readonly<Record<string, string>> = {},
) {
  await using stack = new AsyncDisposableStack();
  const { path: directory } = stack.use(await temporaryDirectory());
  const cluster = await startSimulatedCluster({ clock: systemClock, clusterName: "prod" });
  stack.defer(cluster.close);
  const channel = { id: "C0VAULT", name: "vault" };
  const tokens = { botToken: SECRETS.BOT, appToken: SECRETS.APP };
  const slack = stack.use(
    await startSlackStandIn({ users: USERS, userGroups, channel, ...tokens, clock: systemClock }),
  );
  const nodes = cluster.nodes.map(({ name, address }) => ({ name, address }));
  const configFile = await writeConfig(directory, {
    clusters: [{ name: "prod", nodes, token: { env: "VAULT" } }],
    slack: { appToken: { env: "APP" }, botToken: { env: "BOT" }, channel: channel.id, apiUrl: slack.apiUrl },
    ...more,
  });
  const env = { ...SECRETS, ...moreEnv, VAULT: cluster.rootToken };
  const lines: string[] = [];
  const logger = createLogger("debug", { write: (line: string) => void lines.push(line) });
  const app = await startReadyApp({ settings: await settingsOf(configFile, env), env, logger });
  stack.defer(app.stop);
  await waitFor("readiness", async () => (await fetch(`${app.address}/-/ready`)).ok || undefined);
  const owned = stack.move();
  return {
    app,
    cluster,
    slack,
    directory,
    configFile,
    env,
    secrets: [...Object.values(env), ...cluster.unsealKeys],
    log: () => lines.join(""),
    alert: async (labels: Record<string, string>) =>
      await sendAlert({ address: app.address, token: SECRETS.WEBHOOK }, "firing", { vault_cluster: "prod", ...labels }),
    /** The headers that the proxy adds for a person. */
    as: (person: string) => ({ "X-Person": person, "X-Sealwatch-Proxy-Secret": SECRETS.PROXY }),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

async function writeConfig(directory: string, parts: object): Promise<string> {
  const runbooks = join(directory, "runbooks");
  await mkdir(runbooks);
  await writeFile(join(runbooks, "hand-over.yaml"), stringify(HAND_OVER));
  for (const name of ["first-look.yaml", "sealed-node.yaml"])
    await copyFile(join(builtinRunbooks, name), join(runbooks, name));
  const config = {
    listen: "127.0.0.1:0",
    store: { path: join(directory, "sealwatch.db") },
    runbooks: { directory: runbooks },
    alertmanager: { token: { env: "WEBHOOK" } },
    access: { people: LISTED },
    signIn: BEHIND_PROXY,
    ...parts,
  };
  await writeFile(join(directory, "sealwatch.yaml"), stringify(config));
  return join(directory, "sealwatch.yaml");
}

type Headers = Readonly<Record<string, string>>;

/** Sends a form as a browser does from one of our pages. */
export async function post({ app }: SignInFixture, path: string, fields: Record<string, string>, headers: Headers) {
  const init = { method: "POST", body: new URLSearchParams(fields), redirect: "manual" } as const;
  return await fetch(app.address + path, { ...init, headers: { Origin: app.address, ...headers } });
}

export async function pageAt({ app }: SignInFixture, path: string, headers: Headers = {}): Promise<string> {
  return await (await fetch(app.address + path, { headers })).text();
}

export function fieldOf(page: string, name: string): string {
  return new RegExp(`name="${name}" value="([^"]*)"`, "u").exec(page)?.[1] ?? "";
}

/** Starts `hand-over` from its page unless it is open, and returns the form that approves its gate. */
export async function startToGate(fixture: SignInFixture, headers = fixture.as("alice")) {
  const digest = fieldOf(await pageAt(fixture, "/runbooks/hand-over", headers), "digest");
  const started = await post(fixture, "/runbooks/hand-over", { digest, "input.cluster": "prod", how: "run" }, headers);
  const [path = ""] = (started.headers.get("Location") ?? `/runs/${fieldOf(await started.text(), "besides")}`).split(
    "?",
  );
  const runId = path.slice("/runs/".length);
  return { runId, path, approval: await approvalOf(fixture, runId) };
}

async function approvalOf({ app }: SignInFixture, runId: string) {
  const gate = gateOf(await seeRun(app, runId, "waits at a gate", (loaded) => gateOf(loaded) !== undefined));
  return { type: "approve", gateId: gate?.id ?? "", planHash: gate?.planHash ?? "" };
}

export function gateOf(loaded: LoadedRun | undefined) {
  return loaded?.run.status === "open" && loaded.run.phase.name === "gate" ? loaded.run.phase.gate : undefined;
}

export async function abortOpenRuns({ app }: SignInFixture): Promise<void> {
  const by = { id: "alice", name: "alice", role: "responder", groups: [] } as const;
  for (const { run } of await app.core.runs.list({ open: true, limit: 100 })) {
    await app.core.runs.request({ type: "abort", runId: run.id, by, reason: "the test is over" });
    await seeRun(app, run.id, "has ended", (loaded) => loaded.run.status === "finished");
  }
}

export async function assistantTokenOf(fixture: SignInFixture, person: string): Promise<string> {
  const page = await (await post(fixture, "/sign-in/assistant", {}, fixture.as(person))).text();
  return /Bearer ([\w.-]+)/u.exec(page)?.[1] ?? "";
}
