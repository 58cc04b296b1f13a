import { copyFile, readFile, rename, truncate } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { readCluster } from "../../../src/cli/init/read-cluster.ts";
import { Cluster } from "../../../src/config/sections/cluster.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { startDrill, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { startKubernetesDrill } from "../runbooks/drills/on-kubernetes.ts";
import { describeWith } from "../../support/real.ts";
import { auditLogOf, withAuditLogs } from "./client-environment.ts";
import { write } from "./operator.ts";
import { startSyslogNg } from "./syslog-ng.ts";

jest.setTimeout(240_000);

const runbooks = ["recover-cluster"];
const PATIENT = { timeoutMs: 60_000, everyMs: 1000 };

async function sumOf({ scrape }: DrillFixture, series: RegExp): Promise<number> {
  const lines = (await scrape()).split("\n").filter((line) => series.test(line));
  return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

/** Makes requests, and expects each to be counted once. `bytes` makes their records longer. */
async function expectCounted(fixture: DrillFixture, requests: number, bytes = 1): Promise<void> {
  const count = async () => await sumOf(fixture, /^sealwatch_audit_log_requests_total.*mount="transit\/"/u);
  const total = (await count()) + requests;
  for (let sent = 0; sent < requests; sent++)
    await write(fixture.cluster, "transit/random", { ["k".repeat(bytes)]: 1 });
  await waitFor("the requests in the metrics", async () => (await count()) >= total || undefined, PATIENT);

  expect([await count(), await sumOf(fixture, /^sealwatch_audit_log_dropped/u)]).toEqual([total, 0]);
}

async function expectSource(fixture: DrillFixture, source: string): Promise<void> {
  await write(fixture.cluster, "sys/mounts/transit", { type: "transit" });
  await expectCounted(fixture, 20);
  await waitFor(
    "the source in doctor",
    async () => (await fixture.terminal("doctor")).includes(`last record from ${source}`) || undefined,
    PATIENT,
  );
}

for (const product of ["vault", "openbao"] as const) {
  describeWith([product], `the audit files of ${product}`, () => {
    it("are found by init, and followed through both kinds of rotation", async () => {
      await using fixture = await startDrill({ product, nodes: 3 }, { runbooks, ...withAuditLogs() });
      const leader = await fixture.cluster.activeNode();
      const [{ name, address }, file] = [leader, auditLogOf(leader)];
      const entry = Cluster.parse({
        name: "prod",
        nodes: [{ name, address }],
        token: { env: "TOKEN" },
        tls: { caFile: fixture.cluster.caFile },
      });
      const { localServers } = await readCluster(entry, { TOKEN: fixture.cluster.rootToken });
      expect(localServers?.get(name)?.files.auditLog).toEqual({ file });

      await expectSource(fixture, "its file");
      await rename(file, `${file}.1`);
      await expectCounted(fixture, 20);
      process.kill(leader.pid ?? Number.NaN, "SIGHUP");
      await expectCounted(fixture, 50);
      await copyFile(file, `${file}.2`);
      await truncate(file);
      await expectCounted(fixture, 20);
    });
  });

  describeWith([product, "syslog-ng"], `the audit log of ${product} that syslog-ng sends`, () => {
    it("arrives, except what the manual's filter leaves out", async () => {
      const config = () => ({ serverLogs: { push: { token: { env: "WEBHOOK" } } } });
      await using resources = new AsyncDisposableStack();
      const fixture = resources.use(await startDrill({ product, nodes: 1 }, { runbooks, config }));
      const filter = /^filter .*/mu.exec(await readFile(join(packageRoot, "docs/logs.md"), "utf8"))?.[0];
      resources.adopt(await startSyslogNg(fixture, await fixture.cluster.activeNode(), filter), ({ kill }) => kill());
      await expectSource(fixture, "a shipper");
      await write(fixture.cluster, "transit/encrypt/orders", { plaintext: "b3JkZXI=" });
      await expectCounted(fixture, 20, 100_000);

      expect(await sumOf(fixture, /^sealwatch_audit_log_requests_total.*mount="transit\/"/u)).toBe(40);
    });
  });

  describeWith([product, "etcd", "kube-apiserver"], `the audit log of ${product} on a pod's stdout`, () => {
    it("arrives with no configuration", async () => {
      const audit = [{ name: "stdout", type: "file", options: { file_path: "stdout" } }] as const;
      await using fixture = await startKubernetesDrill({ product, nodes: 1, audit }, { runbooks });
      await expectSource(fixture, "its pod");
      // More than one response of the kubelet holds.
      for (let round = 0; round < 3; round++) await expectCounted(fixture, 10, 100_000);
    });
  });
}
