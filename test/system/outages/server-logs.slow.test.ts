import { copyFile, truncate, writeFile } from "node:fs/promises";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { recoveryTitle } from "../../support/shipped-wording.ts";
import { startDrill, type DrillFixture, type DrillOptions } from "../runbooks/drills/drill-fixture.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { startKubernetesDrill } from "../runbooks/drills/on-kubernetes.ts";
import { describeWith } from "../../support/real.ts";
import { every, startApplication } from "./application.ts";
import { readCard } from "./client-screens.ts";
import { logOf, WITH_LOG_FILES } from "./log-files.ts";
import { damageDatabase, SERVER_OUTAGES, type ServerOutage } from "./server-outages.ts";
import { startSyslogNg, systemdLogOf } from "./syslog-ng.ts";

jest.setTimeout(240_000);

async function expectCause(fixture: DrillFixture, { cause, failsToStart = false }: ServerOutage): Promise<void> {
  const card = await waitFor(
    "the cause on the card",
    async () => {
      const text = await readCard(fixture);
      if (!cause.test(text) || recoveryTitle("start", { subject: "exit" }).test(text) !== failsToStart)
        throw new Error(text);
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
  const cluster = { product: outage.product, nodes: 3, ...prepared.options } as const;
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
