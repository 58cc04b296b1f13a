import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { CACHE, requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { startIncidentFixture } from "../../outages/incident-fixture.ts";
import { startWriter } from "../operator/writer.ts";
import { autoUnsealOf, startKms } from "./auto-unsealed.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { approvedBy, doneBy, inSequence, retriedBy, runDrill, type StepHandler } from "./run-drill.ts";
import { startSshHosts, type Example, type SshHosts } from "./ssh-hosts.ts";
import { VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(900_000);

const STABLE_SECONDS = 5;

async function hostsFor(example: Example, product: ServerProduct, count: number) {
  const nodes = Array.from({ length: count }, (_, index) => `vault-${index}`);
  const hosts = await startSshHosts({ example, product, nodes });
  const stage = async (names = nodes) => {
    for (const node of names) await hosts.stage(node, VERSIONS[product].NEW, requireBinary(product));
  };
  const options = { config: () => ({ calls: hosts.calls }), entry: () => ({ calls: hosts.names }) };
  return { ...hosts, nodes, stage, options };
}

async function versionsOf(cluster: OpenBaoCluster): Promise<readonly string[]> {
  const read = cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/health", undefined, ""));
  return [...new Set((await Promise.all(read)).map(({ body }) => (body as { version: string }).version))];
}

/** The same calls and the same wait for each node, without any other check or a snapshot. */
async function plainScript(cluster: OpenBaoCluster, hosts: Pick<SshHosts, "call">, version: string): Promise<void> {
  const leader = await cluster.activeNode();
  for (const node of [...cluster.nodes.filter((each) => each !== leader), leader]) {
    for (const operation of ["stop", "install", "start"])
      await hosts.call(operation, node.name, operation === "install" ? version : "");
    let since = Infinity;
    await waitFor(
      `${node.name} to stay healthy`,
      async () => {
        const own = await cluster.call(node, "GET", "sys/seal-status", undefined, "");
        const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/autopilot/state");
        const isHealthy =
          !(own.body as { sealed: boolean }).sealed && (body as { data: { healthy: boolean } }).data.healthy;
        since = isHealthy ? Math.min(since, Date.now()) : Infinity;
        return Date.now() - since >= STABLE_SECONDS * 1000 || undefined;
      },
      { everyMs: 1000, timeoutMs: 120_000 },
    );
  }
}

async function recordTime(name: string, since: number): Promise<void> {
  await mkdir(join(CACHE, "timelines"), { recursive: true });
  await writeFile(join(CACHE, "timelines", `${name}.seconds`), `${Math.round((Date.now() - since) / 1000)}\n`);
}

describeOnBoth(
  [
    "vault",
    "vault-previous",
    "openbao",
    "openbao-previous",
    "openssl",
    "prometheus",
    "alertmanager",
    "sshd",
    "ansible",
  ],
  "a cluster's own calls on real hosts",
  (product) => {
    const { NEW } = VERSIONS[product];
    const upgrade = `runbook upgrade prod version=${NEW} stable=${STABLE_SECONDS}s`;
    const oldCluster = (kms: OpenBaoCluster, nodes: number) =>
      ({ product, nodes, seal: autoUnsealOf(kms), binary: requireBinary(`${product}-previous`) }) as const;

    it("upgrades five nodes over ssh with one checklist and three approvals, pages no one and loses no write", async () => {
      await using kms = await startKms(product);
      await using hosts = await hostsFor("ssh", product, 5);
      await hosts.stage();
      await using fixture = await startIncidentFixture(oldCluster(kms, 5), {}, hosts.options);
      const { cluster, prometheus, alertmanager } = fixture;
      hosts.attach(cluster);
      await fixture.beginScrapes();
      const leader = (await cluster.activeNode()).name;
      await using load = await startWriter(cluster);
      const asked: string[] = [];
      const noted = (name: string, handler: StepHandler): [string, StepHandler] => [
        name,
        async (moment) => {
          asked.push(name);
          await handler(moment);
        },
      ];

      const began = Date.now();
      const result = await runDrill(
        fixture,
        { command: upgrade, by: "alice" },
        Object.fromEntries([
          noted("rehearsed", doneBy("alice")),
          ...["snapshot", "rolling.swap", "rolling.stop_leader"].map((step) => noted(step, approvedBy("bob"))),
        ]),
      );
      await recordTime(`upgrade-with-calls-on-${product}`, began);
      const { lostWithoutConsent: lost, acknowledged: writes } = await load.verify();

      expect(result.ended.run).toMatchObject({ result: "resolved" });
      expect(asked).toEqual(["rehearsed", "snapshot", "rolling.swap", "rolling.stop_leader"]);
      const order = [...hosts.nodes.filter((name) => name !== leader), leader];
      expect(hosts.log).toEqual(order.flatMap((name) => [`stop ${name}`, `start ${name}`]));
      expect(await versionsOf(cluster)).toEqual([NEW]);
      expect({ lost, hasWrites: writes > 50 }).toEqual({ lost: [], hasWrites: true });
      const inMaintenance = await prometheus.query("last_over_time(sealwatch_maintenance_end_timestamp_seconds[1h])");
      expect(new Set(inMaintenance.map(({ metric }) => metric["vault_node"]))).toEqual(new Set(hosts.nodes));
      expect(await prometheus.query('last_over_time(ALERTS{alertstate="firing", severity="critical"}[1h])')).toEqual(
        [],
      );
      expect(alertmanager.paged().filter(({ receiver }) => receiver === "pager")).toEqual([]);
      await endDrill(fixture, result, {
        name: "upgrade-with-calls",
        fault: "none: an upgrade under a writer on each node, with the example for ssh",
        cluster: "5 nodes, auto-unseal",
        begun: "command /vault runbook upgrade",
        verified: `every node's own sys/health says ${NEW}; all of ${writes} acknowledged writes were read again`,
      });
    });

    it("upgrades the same five nodes with a plain script, for the comparison of times", async () => {
      await using kms = await startKms(product);
      await using hosts = await hostsFor("ssh", product, 5);
      await hosts.stage();
      await using fixture = await startIncidentFixture(oldCluster(kms, 5), {}, hosts.options);
      hosts.attach(fixture.cluster);
      await fixture.beginScrapes();
      await using _load = await startWriter(fixture.cluster);

      const began = Date.now();
      await plainScript(fixture.cluster, hosts, NEW);
      await recordTime(`upgrade-with-script-on-${product}`, began);

      expect(await versionsOf(fixture.cluster)).toEqual([NEW]);
    });

    it.each(["ssh", "ansible"] as const)(
      "with %s, stops no node while one lacks the release, and then upgrades and restarts every node",
      async (example) => {
        await using kms = await startKms(product);
        await using hosts = await hostsFor(example, product, 3);
        await using fixture = await startDrill(oldCluster(kms, 3), hosts.options);
        const { cluster } = fixture;
        hosts.attach(cluster);
        const leader = (await cluster.activeNode()).name;
        const last = hosts.nodes.findLast((name) => name !== leader) ?? "";
        await hosts.stage(hosts.nodes.filter((name) => name !== last));
        const withoutRelease: StepHandler = async (moment) => {
          expect(moment.loaded.run).toMatchObject({ phase: { name: "manual" } });
          expect(moment.loaded.run.notes.at(-1)?.text).toContain(last);
          expect(hosts.log).toEqual([]);
          await hosts.stage([last]);
          await retriedBy("alice")(moment);
        };

        const upgraded = await runDrill(
          fixture,
          { command: upgrade, by: "alice" },
          {
            rehearsed: doneBy("alice"),
            snapshot: approvedBy("bob"),
            "rolling.swap": inSequence(withoutRelease, approvedBy("bob")),
            "rolling.stop_leader": approvedBy("bob"),
          },
        );
        expect(upgraded.ended.run).toMatchObject({ result: "resolved" });
        expect(await versionsOf(cluster)).toEqual([NEW]);

        await hosts.call("restart", last);
        expect(hosts.log.at(-1)).toBe(`restart ${last}`);
      },
    );
  },
);
