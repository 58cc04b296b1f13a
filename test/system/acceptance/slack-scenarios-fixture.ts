import { join } from "node:path";
import { systemClock } from "../../../src/app/system.ts";
import type { StandInMessage } from "../../../src/demo/slack/workspace.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { LoadedRun } from "../../../src/runs/runner/ports.ts";
import { startSimulatedCluster, type SimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { sendAlert } from "../../support/send-alert.ts";
import { slackConfig } from "../../support/program/install.ts";
import { startProgram, type Program } from "../../support/program/start-program.ts";
import { seeRun } from "../../support/slack-actions.ts";

/** How many nodes the configuration names, however many members raft has. */
const CONFIGURED = 3;

const OVER_HTTP = { mode: "http", appToken: undefined, signingSecret: { env: "SLACK_SIGNING" } };

/** The program with a simulated cluster, over one of Slack's two transports. */
export type ScenarioFixture = Program<SimulatedCluster> & {
  /** The directory of the cluster's backups. */
  readonly backups: string;
  readonly see: (runId: string, what: string, fits: (loaded: LoadedRun) => boolean) => Promise<LoadedRun>;
  readonly message: (what: string, fits: (message: StandInMessage) => boolean) => Promise<StandInMessage>;
};

/** In the mode `http`, the stand-in signs what it posts to the program's own address. */
export async function startScenarioFixture(
  mode: "socket" | "http",
  sealType: "shamir" | "awskms" = "shamir",
  members = CONFIGURED,
  alertmanagerApi?: object,
): Promise<ScenarioFixture> {
  const cluster = await startSimulatedCluster({
    clock: systemClock,
    nodes: members,
    clusterName: "prod",
    shares: 3,
    threshold: 2,
    sealType,
    deadAfterMs: 2000,
  });
  const program = await startProgram(cluster, {
    entry: ({ directory }) => ({
      nodes: cluster.nodes.slice(0, CONFIGURED).map(({ name, address }) => ({ name, address })),
      backups: [{ name: "nightly", directory: join(directory, "backups") }],
    }),
    config: ({ slack }) => ({
      alertmanager: { token: { env: "WEBHOOK" }, api: alertmanagerApi },
      slack: { ...slackConfig(slack), ...(mode === "http" && OVER_HTTP) },
    }),
  });
  const { app, slack, webhook } = program;
  if (mode === "http") slack.http(`${app.address}/slack/events`);
  return {
    ...program,
    backups: join(program.directory, "backups"),
    // A scenario decides which labels an alert has.
    alert: async (status, labels) => await sendAlert(webhook, status, labels),
    see: async (runId, what, fits) => await seeRun(app, runId, what, fits, 90_000),
    message: async (what, fits) => await waitFor(what, async () => slack.messages().find(fits), { timeoutMs: 20_000 }),
  };
}
