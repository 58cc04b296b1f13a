import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { systemClock } from "../../src/app/system.ts";
import type { StandInUserGroup } from "../../src/demo/slack/workspace.ts";
import type { LoadedRun } from "../../src/runs/runner/ports.ts";
import { startSimulatedCluster } from "../../src/sandbox/vault/simulated-cluster.ts";
import { seeRun } from "../support/slack-actions.ts";
import { ACCESS } from "../support/slack-people.ts";
import { sendAlert } from "../support/send-alert.ts";
import { startProgram } from "../support/program/start-program.ts";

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

/** Contains the special characters that providers use in their client secrets. */
export const CLIENT_SECRET = "canary~client_secret-1.+/=";

const SECRETS = {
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
  const program = await startProgram(await startSimulatedCluster({ clock: systemClock, clusterName: "prod" }), {
    runbooks: ["first-look", "sealed-node"],
    env: { ...SECRETS, ...moreEnv },
    userGroups,
    entry: () => ({ backups: undefined }),
    config: async ({ directory }) => {
      await writeFile(join(directory, "runbooks", "hand-over.yaml"), stringify(HAND_OVER));
      return { access: { people: LISTED }, signIn: BEHIND_PROXY, ...more };
    },
  });
  return {
    ...program,
    alert: async (labels: Record<string, string>) =>
      await sendAlert(program.webhook, "firing", { vault_cluster: "prod", ...labels }),
    /** The headers that the proxy adds for a person. */
    as: (person: string) => ({ "X-Person": person, "X-Sealwatch-Proxy-Secret": SECRETS.PROXY }),
  };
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
