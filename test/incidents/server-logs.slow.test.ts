import { copyFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { SHIPPERS } from "../../src/cli/init/log-shippers.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../src/demo/openbao/openbao.ts";
import { startOwnedProcess } from "../../src/demo/openbao/owned-process.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { visibleText } from "../acceptance/threads/count-words.ts";
import { COMMAND } from "../../src/slack/ids.ts";
import { startDrill, type DrillFixture, type DrillOptions } from "../runbooks/drills/drill-fixture.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { startKubernetesDrill } from "../runbooks/drills/on-kubernetes.ts";
import { requireBinary } from "../support/binaries.ts";
import { describeWith } from "../support/real.ts";
import { PEOPLE } from "../support/slack-people.ts";
import { every, startApplication } from "./application.ts";
import { logOf, WITH_LOG_FILES } from "./log-files.ts";
import { damageDatabase, SERVER_OUTAGES, type ServerOutage } from "./server-outages.ts";

jest.setTimeout(240_000);

/** Types `/vault status`. */
async function readCard({ slack }: DrillFixture): Promise<string> {
  const replies = () => [...slack.messages(), ...slack.ephemerals(PEOPLE.alice)];
  const before = new Set(replies().map(({ ts }) => ts));
  await slack.as(PEOPLE.alice).slash(COMMAND, "status");
  return visibleText(
    await waitFor("a reply", async () => replies().find(({ ts, blocks }) => !before.has(ts) && blocks.length > 0)),
  );
}

async function expectCause(fixture: DrillFixture, { cause, failsToStart = false }: ServerOutage): Promise<void> {
  const card = await waitFor(
    "the cause on the card",
    async () => {
      const text = await readCard(fixture);
      if (!cause.test(text) || /Fix why \S+ exits/u.test(text) !== failsToStart) throw new Error(text);
      return text;
    },
    { timeoutMs: 60_000, everyMs: 2000 },
  );

  // The terminal continues from the store, which is written a second after a poll.
  await waitFor("the cause in status", async () => cause.test(await fixture.terminal("status")) || undefined);
  expect(await fixture.scrape()).not.toMatch(cause);
  expect(fixture.secrets().filter((secret) => card.includes(secret))).toEqual([]);
}

type Connect = (fixture: DrillFixture, resources: AsyncDisposableStack) => Promise<unknown>;

async function replay(outage: ServerOutage, options: DrillOptions, connect: Connect): Promise<void> {
  await using resources = new AsyncDisposableStack();
  const prepared = await outage.prepare(resources);
  const cluster = { product: outage.product, nodes: 3, multiplier: 2, ...prepared.options } as const;
  const fixture = resources.use(await startDrill(cluster, { runbooks: ["recover-cluster"], ...options }));
  resources.use(await startApplication(fixture.cluster));
  resources.use(every(5000, fixture.scrape));
  await connect(fixture, resources);
  await prepared.inject(fixture.cluster);
  await expectCause(fixture, outage);
}

/** As logrotate's copytruncate does. */
async function rotate({ nodes }: OpenBaoCluster): Promise<void> {
  for (const file of nodes.map(logOf)) await copyFile(file, `${file}.1`).then(async () => await truncate(file));
}

for (const [title, outage] of Object.entries<ServerOutage>(SERVER_OUTAGES))
  describeWith([outage.product, ...(outage.needs ?? [])], title, () => {
    it("is on the first screen, from a file that was rotated", async () => {
      await replay(outage, WITH_LOG_FILES, async (fixture) => {
        expect(await readCard(fixture)).not.toMatch(outage.cause);
        await rotate(fixture.cluster);
      });
    });
  });

const systemdLogOf = ({ directory }: OpenBaoNode) => join(directory, "systemd.log");

const OUT_OF_MEMORY: ServerOutage = {
  product: "vault",
  cause: /vault\.service: .*OOM killer/u,
  prepare: () => ({
    inject: async (cluster) => {
      const [node] = await standbysOf(cluster);
      await node.kill();
      const lines = [
        "other.service: Main process exited, code=killed, status=9/KILL",
        "vault.service: A process of this unit has been killed by the OOM killer.",
        "vault.service: Main process exited, code=killed, status=9/KILL",
        "vault.service: Failed with result 'oom-kill'.",
      ];
      await writeFile(systemdLogOf(node), `${lines.join("\n")}\n`);
    },
  }),
};

/** The fragment is as `init` writes it. Files stand for the journal. */
async function startSyslogNg({ app, env }: DrillFixture, node: OpenBaoNode) {
  const [config, directory] = [join(node.directory, "syslog-ng.conf"), node.directory];
  const url = `${app.address}/logs/prod/${node.name}`;
  const fragment = SHIPPERS["syslog-ng"].fragment({
    url,
    token: env["WEBHOOK"] ?? "",
    unit: "vault.service",
    program: "vault",
  });
  const from = (file: string, program: string) => `file("${file}" flags(no-parse) program-override("${program}"));`;
  const source = `source s_src { ${from(logOf(node), "vault")} ${from(systemdLogOf(node), "systemd")} };`;
  await writeFile(systemdLogOf(node), "");
  await writeFile(config, `@version: current\n${source}\n${fragment}`);
  const files = ["persist-file", "pidfile", "control"].map((flag) => `--${flag}=${directory}/syslog-ng.${flag}`);
  const args = ["--foreground", "--no-caps", `--cfgfile=${config}`, ...files];
  const logFile = join(directory, "syslog-ng.log");
  return await startOwnedProcess({ name: "syslog-ng", command: requireBinary("syslog-ng"), args, directory, logFile });
}

describeWith(["vault", "vault-2", "etcd", "syslog-ng"], "a log that syslog-ng sends", () => {
  it.each([
    ["a full etcd", SERVER_OUTAGES["a full etcd"]],
    ["a node that may not lock memory", SERVER_OUTAGES["a new version that may not lock memory"]],
    ["what only systemd says", OUT_OF_MEMORY],
  ])("shows %s", async (_title, outage) => {
    const options = { config: () => ({ serverLogs: { push: { token: { env: "WEBHOOK" } } } }) };
    await replay(outage, options, async (fixture, resources) => {
      for (const node of fixture.cluster.nodes)
        resources.adopt(await startSyslogNg(fixture, node), ({ kill }) => kill());
      const arrivals = async () => (await fixture.terminal("doctor")).match(/read from a shipper/gu)?.length;
      await waitFor("each node's log", async () => (await arrivals()) === 3 || undefined, { everyMs: 2000 });
    });
  });
});

describeWith(["openbao", "etcd", "kube-apiserver"], "a pod's log", () => {
  it("shows a damaged vault.db, with no configuration and the printed Role", async () => {
    await using fixture = await startKubernetesDrill({ nodes: 3 }, { runbooks: ["recover-cluster"] });
    const [node] = await standbysOf(fixture.cluster);
    await fixture.scrape();
    await fixture.pods.hold(node.name);
    await damageDatabase(node);
    fixture.pods.release(node.name);
    await fixture.pods.waitForPod(node.name, (pod) => (pod.status?.containerStatuses?.[0]?.restartCount ?? 0) >= 2);

    await expectCause(fixture, SERVER_OUTAGES["a damaged vault.db"]);
  });
});
