import { mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { parse } from "yaml";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { prepareSeal } from "../../support/seals.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { typeShare } from "../restore-drill/drill-source.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startKubernetesApi, type KubernetesApi } from "../../support/kubernetes-api.ts";
import { MOTO_KEYS, startMoto } from "../../support/moto.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { prepareCheck, statesOf, type Checked } from "./checked-cluster.ts";
import { openShell } from "./shell.ts";

jest.setTimeout(400_000);

/** These do not apply to a single node without an audit device. Each has a test file of its own. */
const TESTED_APART = /failure-domains|audit-log-raw/u;

describe("the advice of sealwatch doctor --hardening", () => {
  describeOnBoth(
    ["vault", "openbao", "openssl", "etcd", "kube-apiserver", "kubectl", "moto"],
    "followed",
    (product) => {
      it("turns a cluster that breaks nine points into one that passes them, for the command and the metric", async () => {
        await using directory = await temporaryDirectory();
        const home = directory.path;
        const machine = await machineWithSwap(product, home);
        await using server = await openBaoForTest({ binary: machine.binary, nodes: 1, tls: false });
        await using kms = await openBaoForTest({ product, nodes: 1, tls: false, clusterName: "kms" });
        await using kubernetes = await startKubernetesApi();
        await using moto = await startMoto();
        await moto.createBucket("offsite");
        const node = server.node("vault-0");
        const serverFile = join(node.directory, "server.hcl");
        const edit = async (change: (text: string) => string): Promise<void> =>
          await writeFile(serverFile, change(await readFile(serverFile, "utf8")));

        const checked = await prepareCheck(server, home);
        await checked.root("PUT", "sys/policies/acl/admins", { policy: 'path "*" { policy = "sudo" }', ttl: "24h" });
        const token = join(home, "token");
        await writeFile(token, await checked.createToken("hardening", "snapshots", "drill"));
        if (product === "vault") for (const name of ["a", "b"]) await checked.root("DELETE", `sys/audit/file-${name}`);
        else {
          await edit((text) => text.replaceAll(/^audit .*?^\}/gmsu, ""));
          await node.kill("SIGTERM");
          await node.start();
          await node.unseal();
          await server.activeNode();
        }
        const account = await runPod(kubernetes);
        const { port } = new URL(node.address);
        const discovery = { type: "kubernetes", namespace: "vault", port: Number(port), kubeconfigFile: account.file };
        await mkdir(join(home, "local"));
        const local = { name: "local", directory: join(home, "local") };
        const exporter = { collectors: ["backup", "hardening"], hardening: { interval: "2s" } };
        let cluster: object = { discovery: { ...discovery, scheme: "http" }, token: { file: token }, backups: [local] };
        const configure = async (change: object): Promise<void> =>
          await checked.configure((cluster = { ...cluster, ...change }), exporter);
        await configure({});
        const expectAll = async (state: string): Promise<Checked> => {
          await expectMetric(checked.configFile, state);
          const result = await checked.check();
          expect(
            Object.values(result.points).filter((each) => each.state !== state && !TESTED_APART.test(each.point)),
          ).toEqual([]);
          expect(result.code).toBe(state === "bad" ? 1 : 0);
          return result;
        };

        expect((await checked.check()).points["network-policy"]).toMatchObject({
          state: "unknown",
          seen: expect.stringContaining("permit `list` of `networkpolicies`"),
        });
        await account.permit("networking.k8s.io", "networkpolicies", ["list"]);
        let { points } = await expectAll("bad");

        const authority = await createCertificateAuthority(join(home, "tls"), "prod");
        const env = {
          VAULT_ADDR: node.address,
          VAULT_CACERT: authority.caFile,
          VAULT_TOKEN: server.rootToken,
          KUBECONFIG: kubernetes.adminKubeconfig,
          SEALWATCH_CONFIG: checked.configFile,
          AUDIT_FILE_1: join(node.directory, "audit.log"),
          AUDIT_FILE_2: "stdout",
          CLIENT_NAMESPACE: "default",
          SERVER_PID: String(node.pid),
        };
        const shell = await openShell(product, home, env);
        const commands = (point: string) => points[point]?.mend.flatMap(({ command }) => command ?? []) ?? [];
        const follow = async (point: string): Promise<void> => {
          for (const command of commands(point)) await shell(command);
        };
        const config = (point: string, values: Readonly<Record<string, string | undefined>>): string =>
          (points[point]?.mend.flatMap((step) => step.config ?? []) ?? [])
            .join("\n")
            .replaceAll(/<(\w+)>/gu, (_, name: string) => values[name] ?? "");
        const until = async (point: string, state: string) =>
          await waitFor(`${point} ${state}`, async () => {
            const seen = await checked.check();
            if (statesOf(seen)[point] !== state) throw new Error(seen.points[point]?.seen);
            return seen.points;
          });

        await edit((text) => `${text}\n${config("audit-devices", env)}\n`);
        await follow("audit-devices");
        await until("audit-devices", "good");

        const [save = "", write = ""] = commands("wildcard-policies");
        await shell(save);
        await shell(String.raw`sed -i 's|"\*"|"secret/app/*"|' policy-1.hcl`);
        await shell(write);
        // Only OpenBao has policies that expire.
        const admins = await checked.root("GET", "sys/policies/acl/admins");
        expect("expiration" in admins.data).toBe(product === "openbao");

        await follow("network-policy");

        expect(commands("mlock")).toEqual(["sudo swapoff -a"]);
        await machine.swapOff();

        const { certFile, keyFile } = await authority.issue("vault-0");
        const listener = config("tls", { CERT_FILE: certFile, KEY_FILE: keyFile });
        await edit((text) =>
          text.replace("tls_disable = true", listener).replace('api_addr = "http:', 'api_addr = "https:'),
        );
        env.VAULT_ADDR = node.address.replace("http:", "https:");
        await configure({ discovery, tls: { caFile: authority.caFile } });

        const transit = await prepareSeal({ type: "transit", from: kms }, home, "prod");
        const [TRANSIT_ADDRESS = "", TRANSIT_TOKEN, TRANSIT_KEY] = ["address", "token", "key_name"].map(
          (key) => new RegExp(`${key} = "(.*)"`, "u").exec(transit)?.[1],
        );
        const seal = config("auto-unseal", { TRANSIT_ADDRESS, TRANSIT_TOKEN, TRANSIT_KEY });
        await edit((text) => `${text}\n${seal}\n`);
        await node.kill("SIGTERM");
        await node.start();
        expect((await until("auto-unseal", "unknown"))["auto-unseal"]?.seen).toContain("migration is under way");
        const where = `VAULT_ADDR=${env.VAULT_ADDR} VAULT_CACERT=${authority.caFile} ${home}/`;
        for (const share of server.unsealKeys.slice(0, 2))
          await typeShare(where + commands("auto-unseal").join(""), share);
        await until("auto-unseal", "good");
        await until("audit-devices", "good");

        const [offsite] = parse(config("snapshots-elsewhere", { BUCKET: "offsite", REGION: "us-east-1" }));
        const keys = await Promise.all(
          (["accessKeyId", "secretAccessKey"] as const).map(async (name) => {
            await writeFile(join(home, name), MOTO_KEYS[name]);
            return [name, { file: join(home, name) }];
          }),
        );
        const s3 = { ...offsite.s3, endpoint: moto.endpoint, forcePathStyle: true, ...Object.fromEntries(keys) };
        await writeFile(join(home, "seal.hcl"), seal);
        const allow = [new URL(TRANSIT_ADDRESS).host];
        const restoreDrill = { program: requireBinary(product), sealFile: join(home, "seal.hcl"), allow };
        await configure({ backups: [local, { ...offsite, s3 }], restoreDrill });
        await follow("snapshots-elsewhere");

        points = await until("snapshots-elsewhere", "good");
        await follow("tested-restores");
        await follow("root-tokens");

        await expectAll("good");
      });

      it("reads a standby's own settings, or says that it does not report them", async () => {
        await using directory = await temporaryDirectory();
        await using server = await openBaoForTest({ product, nodes: 3 });
        const checked = await prepareCheck(server, directory.path);
        await checked.configure({ nodes: checked.nodes, tls: { caFile: server.caFile } });
        const tls = async (state: string, seen: RegExp) =>
          await waitFor(`tls ${state}`, async () => {
            expect((await checked.check()).points["tls"]).toMatchObject({ state, seen: expect.stringMatching(seen) });
            return true;
          });
        if (product === "vault") {
          await tls("unknown", /as a standby it does not report its own settings/u);
          return;
        }
        await tls("good", /^vault-0, vault-1, vault-2: every/u);

        const standby = server.node("vault-1");
        const file = join(standby.directory, "server.hcl");
        await writeFile(file, `${await readFile(file, "utf8")}\ndisable_standby_reads = true\n`);
        await standby.kill();
        await standby.start();
        await standby.unseal();
        await server.call(await server.activeNode(), "POST", "sys/namespaces/team", {});

        await tls("unknown", /vault-1: TLS at its address, other listeners not known \(as a standby/u);
        expect((await checked.check()).points["wildcard-policies"]).toMatchObject({
          state: "unknown",
          seen: expect.stringContaining("other namespaces are not read: team/"),
        });
      });
    },
  );
});

/** A test must not touch the machine's swap, so the server reads its memory from a file (gopsutil's HOST_PROC). */
async function machineWithSwap(product: ServerProduct, home: string) {
  const [proc, binary] = [join(home, "proc"), join(home, "server")];
  const swap = async (kB: number): Promise<void> =>
    await writeFile(
      join(proc, "meminfo"),
      `MemTotal: 4096 kB\nMemFree: 2048 kB\nMemAvailable: 2048 kB\nSwapTotal: ${kB} kB\nSwapFree: ${kB} kB\n`,
    );
  await mkdir(proc);
  for (const name of ["1", "self", "stat", "cpuinfo", "uptime", "filesystems", "sys"])
    await symlink(join("/proc", name), join(proc, name));
  await swap(2 ** 21);
  await writeFile(binary, `#!/bin/sh\nHOST_PROC=${proc} exec ${requireBinary(product)} "$@"\n`, { mode: 0o700 });
  return { binary, swapOff: async () => await swap(0) };
}

/** Makes the pod vault-0 on loopback, and a service account that may only discover it. */
async function runPod({ admin, kubeconfigOf }: KubernetesApi) {
  const [core, rbac] = ["/api/v1/namespaces/vault", "/apis/rbac.authorization.k8s.io/v1/namespaces/vault"];
  await admin("POST", "/api/v1/namespaces", { metadata: { name: "vault" } });
  await admin("POST", `${core}/serviceaccounts`, { metadata: { name: "sealwatch" } });
  await admin("POST", `${core}/pods`, {
    metadata: { name: "vault-0", labels: { component: "server", "app.kubernetes.io/name": "vault" } },
    spec: { containers: [{ name: "vault", image: "vault" }] },
  });
  await admin("PATCH", `${core}/pods/vault-0/status`, {
    status: { podIP: "127.0.0.1", podIPs: [{ ip: "127.0.0.1" }] },
  });
  const permit = async (group: string, name: string, verbs: readonly string[]): Promise<void> => {
    const metadata = { name };
    await admin("POST", `${rbac}/roles`, { metadata, rules: [{ apiGroups: [group], resources: [name], verbs }] });
    const subjects = [{ kind: "ServiceAccount", name: "sealwatch", namespace: "vault" }];
    await admin("POST", `${rbac}/rolebindings`, { metadata, roleRef: { kind: "Role", name }, subjects });
  };
  await permit("", "pods", ["list", "watch"]);
  return { file: await kubeconfigOf("vault", "sealwatch"), permit };
}

/** Serves until the metric gives this state to the other nine points. */
async function expectMetric(configFile: string, state: string): Promise<void> {
  const served = await serveProcess(configFile, {});
  try {
    await waitFor(`nine points ${state}`, async () => {
      const page = await (await fetch(`${served.address}/metrics`)).text();
      const lines = page.match(/^sealwatch_hardening\{.* 1$/gmu) ?? [];
      expect(lines.filter((line) => !TESTED_APART.test(line))).toEqual(
        Array.from({ length: 9 }, () => expect.stringContaining(`state="${state}"`)),
      );
      return true;
    });
  } finally {
    await served.kill("SIGTERM");
  }
}
