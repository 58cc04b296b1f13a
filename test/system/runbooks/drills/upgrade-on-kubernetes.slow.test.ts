import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { serveProcess } from "../../../support/program/serve-process.ts";
import { ROLE, startPostgresql } from "../../../support/postgresql.ts";
import { describeWith, describeOnBoth } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { approvedBy, runDrill, inSequence, fixedBy, waitForRun, retriedBy } from "./run-drill.ts";
import type { DrillResult, StepContext, StepHandler, Script } from "./run-drill.ts";
import type { KubernetesDrillFixture } from "./on-kubernetes.ts";
import { endDrill } from "./record.ts";
import { versionsOf } from "./rollback-steps.ts";
import { preparedBy, currentNode, unsealed, VERSIONS } from "./upgrade-steps.ts";
import { countEvictions, newImageOf, SEALS, startOldPods } from "./upgrade-pods.ts";

const NEEDS = ["vault", "vault-previous", "openbao", "openbao-previous", "openssl", "etcd", "kube-apiserver"] as const;

jest.setTimeout(600_000);

const BEGUN = "command /vault runbook upgrade";

describeOnBoth(NEEDS, "upgrade on Kubernetes", (product) => {
  const { OLD, NEW } = VERSIONS[product];

  it("pauses the rolling update, evicts each pod once and the leader's last, and resumes it", async () => {
    await using fixture = await startOldPods(product, { pods: { strategy: "RollingUpdate" } });
    const leader = await fixture.cluster.activeNode();

    const carried = await upgrade(fixture, { pause: approvedBy("bob"), resume: approvedBy("bob") });

    await expectUpgraded(fixture, carried);
    expect((await evictedIn(fixture, carried)).at(-1)).toBe(leader.name);
    expect(await countEvictions(fixture)).toBe(3);
    expect((await fixture.pods.read()).set.spec.updateStrategy?.type).toBe("RollingUpdate");
    await endDrill(fixture, carried, {
      name: "upgrade-on-kubernetes",
      fault: `an upgrade from ${OLD}, of a StatefulSet with the strategy RollingUpdate`,
      cluster: SEALS[product].cluster,
      begun: BEGUN,
      verified: `every node's own sys/health says ${NEW}; the API server counted three evictions, and the strategy is RollingUpdate again`,
    });
  });
});

describeWith(needsOf("vault"), "Vault: upgrade on Kubernetes", () => {
  it("outlasts an API server that crashes during one eviction, and is unavailable for the next", async () => {
    await using fixture = await startOldPods("vault");
    const { api, cluster } = fixture;
    let evictions = 0;
    const crash = async (): Promise<void> => {
      evictions += await countEvictions(fixture);
      await api.kill();
    };
    const comeBack: StepHandler = async (moment) => {
      expect(JSON.stringify(moment.loaded.run)).toContain("cannot read the StatefulSet vault at the Kubernetes API");
      for (const node of cluster.nodes)
        expect((await cluster.call(node, "GET", "sys/seal-status")).body).toMatchObject({ sealed: false });
      await api.start();
      await retriedBy("alice")(moment);
    };

    const carried = await upgrade(fixture, {
      "rolling[0].restart": async (moment) => {
        await approveEviction(fixture, moment);
        await crash();
        await api.start();
      },
      "rolling[1].restart": inSequence(
        async (moment) => await crash().then(async () => await approvedBy("bob")(moment)),
        comeBack,
        approvedBy("bob"),
      ),
    });

    await expectUpgraded(fixture, carried);
    expect(evictions + (await countEvictions(fixture))).toBe(3);
    await endDrill(fixture, carried, {
      name: "upgrade-api-server-away",
      fault: "the API server crashed during the first eviction, and was down when the second was approved",
      cluster: SEALS.vault.cluster,
      begun: BEGUN,
      verified: `all nodes were unsealed when that step had failed; the API server counted three evictions, and every node says ${VERSIONS.vault.NEW}`,
    });
  });
});

describeWith([...needsOf("openbao"), "postgresql"], "OpenBao: upgrade on Kubernetes, by two replicas", () => {
  it("is finished by the other replica when the one that carries it is killed during an eviction", async () => {
    await using postgresql = await startPostgresql();
    await using home = await temporaryDirectory();
    const password = { file: join(home.path, "password") };
    await writeFile(password.file, ROLE.password);
    const connection = { host: postgresql.host, port: postgresql.port, database: await postgresql.createDatabase() };
    const postgres = { ...connection, user: ROLE.user, password, tls: { mode: "disable" } };
    await using fixture = await startOldPods("openbao", { config: () => ({ store: { postgres } }) });
    await using doomed = await serveProcess(fixture.configFile, fixture.env);

    const carried = await upgrade(fixture, {
      // Restarts the in-process replica, so that the run moves to the replica that can be killed.
      "rolling[0].restart": async (moment) => {
        const startAgain = await fixture.stopApp();
        await waitFor("the other replica to carry the run", async () => {
          const rows = await postgresql.execute(connection.database, "SELECT text FROM sealwatch.events");
          return JSON.stringify(rows).includes(`:${doomed.pid}:`) ? true : undefined;
        });
        await startAgain();
        await approvedBy("bob")(moment);
      },
      "rolling[1].restart": async (moment) => {
        await approveEviction(fixture, moment);
        const { run } = await waitForRun(fixture, moment.loaded.run.id, "is there", () => true);
        await doomed.kill("SIGKILL");
        expect(run).toMatchObject({ driver: expect.stringContaining(`:${doomed.pid}:`) });
      },
    });

    await expectUpgraded(fixture, carried);
    expect(await countEvictions(fixture)).toBe(3);
    await endDrill(fixture, carried, {
      name: "upgrade-two-replicas",
      fault:
        "of two replicas of sealwatch on PostgreSQL, the one that carried the run was killed during the second eviction",
      cluster: SEALS.openbao.cluster,
      begun: BEGUN,
      verified: `the API server counted three evictions, and every node's own sys/health says ${VERSIONS.openbao.NEW}`,
    });
  });
});

function needsOf(product: ServerProduct): readonly (typeof NEEDS)[number][] {
  return NEEDS.filter((tool) => !tool.startsWith(product === "vault" ? "openbao" : "vault"));
}

async function upgrade(fixture: KubernetesDrillFixture, handlers: Script): Promise<DrillResult> {
  const { product } = fixture.cluster;
  const { NEW } = VERSIONS[product];
  return await runDrill(
    fixture,
    { command: `runbook upgrade prod version=${NEW} snapshot=before-${NEW}.snap stable=1s` },
    {
      ...preparedBy("alice"),
      image: fixedBy(async () => await fixture.pods.setImage(newImageOf(product))),
      "rolling.restart": approvedBy("bob"),
      "rolling.unseal": unsealed,
      ...handlers,
    },
  );
}

/** Approves the gate, and returns as soon as the API server has taken the eviction. */
async function approveEviction({ pods }: KubernetesDrillFixture, moment: StepContext): Promise<void> {
  const { name } = currentNode(moment);
  const { uid } = (await pods.waitForPod(name)).metadata;
  await approvedBy("bob")(moment);
  await pods.waitForPod(name, ({ metadata }) => metadata.deletionTimestamp !== undefined || metadata.uid !== uid);
}

async function expectUpgraded(fixture: KubernetesDrillFixture, carried: DrillResult): Promise<void> {
  const { NEW } = VERSIONS[fixture.cluster.product];
  expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
  expect(await versionsOf(fixture.cluster)).toEqual([NEW, NEW, NEW]);
  expect((await evictedIn(fixture, carried)).toSorted()).toEqual(["vault-0", "vault-1", "vault-2"]);
}

/** The nodes whose pods the run tried to evict, in order. */
async function evictedIn(fixture: KubernetesDrillFixture, { ended }: DrillResult): Promise<string[]> {
  const stored = await fixture.app.core.store.runs.read(ended.run.id);
  const calls = stored.flatMap(({ event }) => (event.type === "StepAttempted" ? [event.plan.call] : []));
  return calls.filter(({ name }) => name === "kubernetes.restart-pod").map((call) => call.with["node"] as string);
}
