/*
 * 200 open runs on 20 clusters, 50 of them moving each second, with the Slack bot: how much memory the program holds, how many `chat.update` a minute
 * it makes, and how long one append to a run takes meanwhile. The program is a process of its own (open-runs-side.ts). Run with `npm run bench -- open-runs`.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { startSlackStandIn } from "../../support/slack/stand-in.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { buildSide } from "./built.ts";
import type { OpenRunsResult } from "./open-runs-side.ts";
import { reportLimit } from "./report.ts";

const CLUSTERS = 20;
const TARGET = { rssMb: 200, updatesAMinute: 40, appendMs: 20 };

await using directory = await temporaryDirectory();
const clock = { now: () => Date.now() };
const clusters = await Promise.all(
  Array.from(
    { length: CLUSTERS },
    async (_, index) => await startSimulatedCluster({ clock, clusterName: `c${index}` }),
  ),
);
await using slack = await startSlackStandIn({
  users: [{ id: "U0ALICE", name: "alice" }],
  channel: { id: "C0BENCH", name: "vault" },
  botToken: "xoxb-bench",
  appToken: "xapp-bench",
  clock,
});
const setup = {
  directory: directory.path,
  apiUrl: slack.apiUrl,
  clusters: clusters.map(({ nodes }, index) => ({
    name: `c${index}`,
    nodes: nodes.map(({ name, address }) => ({ name, address })),
  })),
};
const child = fork(await buildSide("open-runs-side.ts"), [JSON.stringify(setup)], {
  env: { PATH: process.env["PATH"] },
});
const [result] = (await once(child, "message")) as [OpenRunsResult];
const from = result.measuredFrom;
const updates = slack.calls().filter(({ method, at }) => method === "chat.update" && at >= from);
const inAnyMinute = updates.reduce(
  (most, { at }) => Math.max(most, updates.filter((other) => other.at >= at && other.at < at + 60_000).length),
  0,
);
child.send("end");
if (child.exitCode === null) await once(child, "exit");
await Promise.all(clusters.map(async (cluster) => await cluster[Symbol.asyncDispose]()));

const what = `${result.open} open runs on ${CLUSTERS} clusters, ${result.moving} moving`;
reportLimit(`${what}: RSS`, result.rssMb, TARGET.rssMb, "MB");
reportLimit(`${what}: chat.update in any minute`, inAnyMinute, TARGET.updatesAMinute, "");
reportLimit(`${what}: p99 of an append`, result.appendP99Ms, TARGET.appendMs, "ms");
