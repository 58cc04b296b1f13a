import { once } from "node:events";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { createServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { createCertificateAuthority, type Certificate } from "../../../../src/demo/openbao/certificates.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { startOwnedProcess } from "../../../../src/demo/openbao/owned-process.ts";
import { configFile } from "../../../../src/demo/openbao/server-node.ts";
import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { editConfig, openssl, reload, restart, write } from "../../outages/operator.ts";
import { createDatedAuthority } from "../../../vault/dated-authority.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { Heal, AlertTestCase } from "./test-case.ts";

/** Lets a standby show the certificate that `replace` writes over its own. */
async function showOther(
  cluster: OpenBaoCluster,
  replace: (own: Certificate, node: OpenBaoNode) => Promise<unknown>,
): Promise<Heal> {
  const [node] = await standbysOf(cluster);
  const base = join(dirname(cluster.caFile), node.name);
  const own = { certFile: `${base}.pem`, keyFile: `${base}.key` };
  const [certificate, key] = [await readFile(own.certFile), await readFile(own.keyFile)];
  await replace(own, node);
  reload(node);
  return async () => {
    await Promise.all([writeFile(own.certFile, certificate), writeFile(own.keyFile, key)]);
    reload(node);
  };
}

const DAY_MS = 86_400_000;

const OF_TLS: readonly AlertTestCase[] = [
  {
    alert: "VaultCertificateNotBegun",
    how: "A standby gets a certificate that begins tomorrow",
    provoke: async ({ cluster, directory }) =>
      await showOther(cluster, async (own, { name }) => {
        const by = { certFile: cluster.caFile, keyFile: join(dirname(cluster.caFile), "ca.key") };
        const [from, until] = [new Date(Date.now() + DAY_MS), new Date(Date.now() + 2 * DAY_MS)];
        const early = await (await createDatedAuthority(join(directory, "dated"))).issue({ name, from, until, by });
        await Promise.all([copyFile(early.certFile, own.certFile), copyFile(early.keyFile, own.keyFile)]);
      }),
  },
  {
    alert: "VaultCertificateOtherName",
    how: "A standby gets a certificate without its address",
    provoke: async ({ cluster }) =>
      await showOther(cluster, async ({ certFile }, { name }) => {
        const signing = ["x509", "-req", "-in", `${name}.csr`, "-CA", "ca.pem", "-CAkey", "ca.key", "-set_serial", "1"];
        await openssl(cluster, [...signing, "-days", "3", "-out", certFile]);
      }),
  },
  {
    alert: "VaultCertificateUnknownAuthority",
    how: "A standby gets a certificate of another authority",
    provoke: async ({ cluster, directory }) =>
      await showOther(cluster, async (own, { name }) => {
        const other = await (await createCertificateAuthority(join(directory, "other"), "other")).issue(name);
        await Promise.all([copyFile(other.certFile, own.certFile), copyFile(other.keyFile, own.keyFile)]);
      }),
  },
  {
    alert: "VaultClientCertificateRefused",
    how: "A standby is restarted with `tls_require_and_verify_client_cert`",
    provoke: async ({ cluster, hold }) => {
      const [node] = await standbysOf(cluster);
      const { name, directory } = node;
      const demand = `tls_require_and_verify_client_cert = true\n  tls_client_ca_file = "${cluster.caFile}"\n  `;
      const restore = await editConfig(node, (config) => config.replace("tls_cert_file", `${demand}tls_cert_file`));
      await node.kill();
      // `node.start` would wait for a response, and has no client certificate either.
      const [command, args] = [requireBinary(cluster.product), ["server", `-config=${configFile(directory)}`]];
      const server = await startOwnedProcess({
        name,
        command,
        args,
        directory,
        logFile: join(directory, "strict.log"),
      });
      hold({ [Symbol.asyncDispose]: async () => await server.kill() });
      return async () => {
        await server.kill();
        await restore();
        await restart(node);
      };
    },
  },
];

const BEHIND_PROXY = "vault-2";

/** The network path from sealwatch to one node. */
type Way = { target: string; isCut: boolean; aheadSeconds: number };

const way: Way = { target: "", isCut: false, aheadSeconds: 0 };

function passOn(incoming: IncomingMessage, outgoing: ServerResponse): void {
  if (way.isCut) return;
  const { method, headers, url = "" } = incoming;
  const shift = (time: string): string => String(Number(time) + way.aheadSeconds);
  const onward = request(way.target + url, { method, headers, agent: false }, (response) => {
    const end = (body: string) =>
      outgoing
        .writeHead(response.statusCode ?? 502, response.headers)
        .end(body.replace(/(?<="server_time_utc":)\d+/u, shift));
    if (url.startsWith("/v1/sys/health")) text(response).then(end, () => outgoing.destroy());
    else response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
  });
  incoming.pipe(onward.on("error", () => outgoing.destroy()));
}

const OF_THE_WAY: readonly AlertTestCase[] = [
  {
    alert: "VaultClocksApart",
    how: "A proxy adds a minute to the time that one node tells; the node's own clock is right, because all share one",
    provoke: async () => {
      way.aheadSeconds = 60;
      return () => (way.aheadSeconds = 0);
    },
  },
  {
    alert: "VaultNodeUnreachable",
    how: "The network between sealwatch and one standby drops every request",
    provoke: async ({ cluster }) => {
      if ((await cluster.activeNode()).name === BEHIND_PROXY) await write(cluster, "sys/step-down");
      way.isCut = true;
      return () => (way.isCut = false);
    },
  },
];

describeWith(["vault", "openssl", "prometheus", "alertmanager"], "alerts of connections, on HashiCorp Vault", () => {
  runTestCases("vault", OF_TLS, { cluster: { tls: true } });
  runTestCases("vault", OF_THE_WAY, async (hold) => {
    const proxy = createServer(passOn).listen(0, "127.0.0.1");
    hold({ [Symbol.dispose]: () => proxy.close().closeAllConnections() });
    await once(proxy, "listening");
    const addresses = (cluster: OpenBaoCluster) => {
      Object.assign(way, { target: cluster.node(BEHIND_PROXY).address, isCut: false, aheadSeconds: 0 });
      return { [BEHIND_PROXY]: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
    };
    return { addresses, scrapeMs: 4000 };
  });
});
