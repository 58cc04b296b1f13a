import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { parse, stringify } from "yaml";
import { terminalUser } from "../../../src/app/system.ts";
import type { ReportRow } from "../../../src/cli/subcommands/doctor.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { configFile } from "../../../src/demo/openbao/server-node.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { StatusReport } from "../../../src/diagnosis/reports/status-report.ts";
import { call } from "../../cli/captured-io.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startHaproxy } from "../../support/haproxy.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { describeOnBoth, describeWith } from "../../support/real.ts";
import { startRelay } from "../../support/relay.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { editConfig, restart, rollOut } from "../outages/operator.ts";
import { fillAuditLogs, missRotation } from "../outages/standby-faults.ts";
import { createAccount } from "../runbooks/drills/from-init.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { runLine } from "./quick-start-shell.ts";

jest.setTimeout(900_000);

/** Runs `init` at this address. The configuration stays as written, except for sealwatch's own port. */
async function init(cluster: OpenBaoCluster, address: string) {
  const directory = await temporaryDirectory();
  const [out, file] = [directory.path, join(directory.path, "sealwatch.yaml")];
  const program = { [cluster.product === "vault" ? "vault" : "bao"]: requireBinary(cluster.product) };
  const admin = await createAccount(join(out, "admin"), program);
  const env = { ...admin.env, VAULT_ADDR: address, VAULT_TOKEN: cluster.rootToken, VAULT_CACERT: cluster.caFile };
  const { code, err } = await call(["init", "--name", "prod", "--approver", terminalUser(), "--out", out], env);
  if (code !== 0) throw new Error(err);
  const config = parse(await readFile(file, "utf8"));
  await writeFile(file, stringify({ ...config, listen: "127.0.0.1:0" }));
  return {
    file,
    clientAddress: config.clusters[0].clients?.address,
    /** Until a first start has created the store, the firing alerts are unknown. */
    setUp: async () => {
      await runLine("sh vault-setup.sh", { cwd: out, env });
      await (await serveProcess(file, {})).kill("SIGTERM");
    },
    status: async (...flags: readonly string[]) => {
      const result = await call(["status", "--json", "--config", file, ...flags]);
      const [report] = JSON.parse(result.out) as StatusReport[];
      const found = report?.problems.filter(({ severity }) => severity === "critical");
      return { ...report, code: result.code, critical: found?.map(({ problem, node }) => `${problem} ${node}`) };
    },
    doctor: async () => {
      const result = await call(["doctor", "--json", "--config", file]);
      const rows = (JSON.parse(result.out) as ReportRow[]).filter(({ level }) => level === "problem");
      return { code: result.code, nodes: rows.map(({ node }) => node) };
    },
    [Symbol.asyncDispose]: directory[Symbol.asyncDispose],
  };
}

type Sealwatch = Awaited<ReturnType<typeof init>>;

async function untilHealthy({ status }: Sealwatch): Promise<void> {
  await waitFor("Healthy", async () => {
    const report = await status("--login");
    if (report.condition !== "Healthy" || report.code !== 0) throw new Error(JSON.stringify(report));
    return true;
  });
}

const series = (problem: string, node: string): string =>
  `sealwatch_problem{vault_cluster="prod",problem="${problem}",vault_node="${node}"`;

const DOWN = {
  code: 1,
  condition: "Down",
  critical: ["balancer-down client-address"],
  next: { step: "advice", problem: "balancer-down", command: "" },
};

const sendProxy = (config: string): string => config.replaceAll(/^ server .*/gmu, "$& send-proxy");

/** HAProxy then ends TLS itself, with a node's certificate, and applies this rule. */
const inHttpMode = (rule: string, certificate: string) => (config: string) =>
  config
    .replace("mode tcp", `mode http\n ${rule}`)
    .replace(/bind \S+/u, `$& ssl crt ${certificate}`)
    .replaceAll(/^ server .*/gmu, "$& ssl");

async function bundleCertificate({ nodes: [node] }: OpenBaoCluster): Promise<string> {
  const { directory = "" } = node ?? {};
  const config = await readFile(configFile(directory), "utf8");
  const files = [...config.matchAll(/tls_(?:cert|key)_file\s*=\s*"(.*)"/gu)].map(([, path = ""]) => path);
  const bundle = join(directory, "balancer.pem");
  await writeFile(bundle, (await Promise.all(files.map(async (path) => await readFile(path, "utf8")))).join(""));
  return bundle;
}

describeOnBoth(["vault", "openbao", "haproxy", "openssl"], "a cluster behind a load balancer", (product) => {
  it("is Down while the address that init was given fails every request, whatever the reason", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 3 });
    await using haproxy = await startHaproxy(cluster.nodes, product === "vault" ? "active-only" : "round-robin");
    await using sealwatch = await init(cluster, haproxy.address);
    await sealwatch.setUp();
    await untilHealthy(sealwatch);
    const certificate = await bundleCertificate(cluster);
    const withRule = (rule: string) => async () => await haproxy.restart(inHttpMode(rule, certificate));
    const outages = {
      "PROXY headers that the listeners do not expect": async () => await haproxy.restart(sendProxy),
      "no backend": async () => await haproxy.restart((config) => config.replaceAll(/^ server .*/gmu, "$& disabled")),
      "its own 503": withRule("http-request return status 503"),
      "its own 404": withRule("http-request return status 404"),
      "only health checks pass": withRule("http-request return status 502 unless { path /v1/sys/health }"),
      frozen: async () => await haproxy.restart().then(haproxy.freeze),
      stopped: haproxy.stop,
    };

    for (const [outage, provoke] of Object.entries(outages)) {
      await provoke();
      expect({ outage, ...(await sealwatch.status()) }).toMatchObject({ outage, ...DOWN });
    }
    expect(await sealwatch.doctor()).toEqual({ code: 1, nodes: ["client-address"] });

    await withRule("http-request deny")();
    expect(await sealwatch.status()).toMatchObject({ code: 1, condition: "Degraded", critical: DOWN.critical });
    await withRule("http-request deny if { path /v1/sys/leader /v1/sys/seal-status }")();
    await untilHealthy(sealwatch);

    await using server = await serveProcess(sealwatch.file, {});
    expect(await server.get("/metrics")).not.toContain(series("balancer-down", "client-address"));
    await haproxy.restart(sendProxy);
    await server.until("/metrics", series("balancer-down", "client-address"));
    const [standby] = await standbysOf(cluster);
    await standby.kill();
    expect(await sealwatch.status()).toMatchObject({ condition: "Down", next: DOWN.next });
    await restart(standby);
    await haproxy.restart();
    await untilHealthy(sealwatch);
  });

  it("is Down without a culprit while that address fails and hides the nodes", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 3 });
    await using haproxy = await startHaproxy(cluster.nodes, product === "vault" ? "active-only" : "round-robin");
    const advertiseBalancer = (text: string) => text.replace(/api_addr = .*/u, `api_addr = "${haproxy.address}"`);
    await rollOut(cluster, async (node) => await editConfig(node, advertiseBalancer));
    await haproxy.restart();
    await using sealwatch = await init(cluster, haproxy.address);
    await sealwatch.setUp();
    await using server = await serveProcess(sealwatch.file, {});
    const problems = async () => {
      const page = await server.get("/metrics");
      return page.match(/(?<=^sealwatch_problem\{.*problem=")[^"]+(?=.*"critical")/gmu) ?? [];
    };
    const untilQuiet = async () =>
      await waitFor("no problem", async () => (await problems()).length === 0 || undefined);
    await untilQuiet();
    const certificate = await bundleCertificate(cluster);
    const withRule = (rule: string) => async () => await haproxy.restart(inHttpMode(rule, certificate));
    const unconfigured = async () => {
      const { code, out } = await call(["status", "--json"], {
        VAULT_ADDR: haproxy.address,
        VAULT_CACERT: cluster.caFile,
      });
      return { code, ...(JSON.parse(out) as StatusReport[])[0] };
    };
    const down = {
      code: 1,
      condition: "Down",
      problems: [{ problem: "address-down" }],
      next: { step: "inspect", problem: "address-down", command: "" },
    };
    const outages = {
      "PROXY headers that the listeners do not expect": async () => await haproxy.restart(sendProxy),
      "no backend": async () => await haproxy.restart((config) => config.replaceAll(/^ server .*/gmu, "$& disabled")),
      "its own 503": withRule("http-request return status 503"),
    };

    for (const [outage, provoke] of Object.entries(outages)) {
      await provoke();
      expect({ outage, ...(await sealwatch.status()) }).toMatchObject({ outage, ...down });
      expect({ outage, ...(await unconfigured()) }).toMatchObject({ outage, ...down });
      expect([outage, await problems()]).toEqual([outage, ["address-down"]]);
    }
    haproxy.freeze();
    expect(await sealwatch.status()).toMatchObject(down);
    await haproxy.stop();
    expect(await sealwatch.status()).toMatchObject(down);
    await withRule("http-request return status 502 unless { path /v1/sys/health }")();
    expect(await sealwatch.status()).toMatchObject({ code: 1, condition: "Down" });
    await withRule("http-request deny")();
    expect(await sealwatch.status()).toMatchObject({ code: 1, condition: "Unknown" });
    await haproxy.restart();
    await untilQuiet();
  });

  it("does not mistake one node's other name, or a tunnel to a standby, for the clients' address", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 3 });
    const [leader, [standby]] = [await cluster.activeNode(), await standbysOf(cluster)];
    using tunnel = await startRelay(standby.address);

    for (const address of [leader.address, leader.address.replace("127.0.0.1", "localhost"), tunnel.address]) {
      await using sealwatch = await init(cluster, address);
      expect([address, sealwatch.clientAddress]).toEqual([address, undefined]);
    }
  });
});

describeWith(["openbao", "openssl"], "an OpenBao standby whose status endpoints show nothing", () => {
  it("is not healthy after it has missed a key rotation, or while it cannot audit", async () => {
    await using cluster = await openBaoForTest({ nodes: 3, extraConfig: "raw_storage_endpoint = true" });
    await using sealwatch = await init(cluster, (await cluster.activeNode()).address);
    await sealwatch.setUp();
    await untilHealthy(sealwatch);
    const [standby] = await standbysOf(cluster);
    const expectOnly = async (problem: string): Promise<void> => {
      const found = { code: 1, condition: "Degraded", critical: [`${problem} ${standby.name}`], next: { problem } };
      expect(await sealwatch.status("--login")).toMatchObject(found);
      expect(await sealwatch.doctor()).toEqual({ code: 1, nodes: expect.arrayContaining([standby.name]) });
    };

    // The server's token is older than the rotation, so the standby accepts it. A new login's token is not.
    const server = await serveProcess(sealwatch.file, {});
    try {
      await server.get("/metrics");
      const found = server.until("/metrics", series("missing-key", standby.name));
      await Promise.all([missRotation(cluster, standby), found]);
      // A script does not log in, so it depends on what the server stores.
      await waitFor("the server's finding in a script", async () => {
        await server.get("/metrics");
        const { code, serves, critical = [] } = await sealwatch.status();
        return (code === 1 && serves === false && critical.includes(`missing-key ${standby.name}`)) || undefined;
      });
    } finally {
      await server[Symbol.asyncDispose]();
    }
    await expectOnly("missing-key");
    await restart(standby);
    await waitUntilSettled(cluster);
    await untilHealthy(sealwatch);

    const repair = await fillAuditLogs(standby);
    await expectOnly("standby-fails");
    await repair();
    await untilHealthy(sealwatch);
  });
});
