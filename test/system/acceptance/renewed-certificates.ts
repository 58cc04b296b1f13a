/*
 * `node test/system/acceptance/renewed-certificates.ts vault|openbao [MINUTES]`: runs `serve` beside three real nodes that
 * demand a client certificate. Every certificate lives 60 seconds and is renewed every 30, the nodes' by a new CA each
 * time. Exits with 1 when a node was down, a collector failed, or a node refused a connection.
 */
import { appendFile, copyFile, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { stringify } from "yaml";
import type { Certificate } from "../../../src/demo/openbao/certificates.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { createDatedAuthority, type DatedAuthority } from "../../vault/dated-authority.ts";
import { serveProcess } from "../../support/program/serve-process.ts";

const LIFE_MS = 60_000;
const RENEW_MS = 30_000;
/** Longer than an idle connection is kept, so that every scrape makes new ones. */
const SCRAPE_MS = 5000;

const log = (line: string): void => void process.stdout.write(`${new Date().toISOString()} ${line}\n`);

async function watch(product: "vault" | "openbao", minutes: number): Promise<number> {
  await using home = await temporaryDirectory();
  const file = (name: string): string => join(home.path, name);
  await using cluster = await openBaoForTest({ product, nodes: 3 });
  // The CA for client certificates is never renewed, because a node reads it only at its start.
  const clients = await createDatedAuthority(file("clients"));
  const renew = createRenewal(file, clients);
  await renew();
  const nodes = await addListeners(cluster, file, clients);
  const tls = { caFile: file("ca.pem"), certFile: file("client.pem"), keyFile: file("client.key") };
  const config = {
    listen: "127.0.0.1:0",
    store: { path: file("sealwatch.db") },
    clusters: [{ name: "prod", nodes, tls, token: { env: "TOKEN" } }],
  };
  await writeFile(file("sealwatch.yaml"), stringify(config));
  const refusals = async (): Promise<number> =>
    (await Promise.all(cluster.nodes.map(async (node) => await node.log()))).join("").split("TLS handshake error")
      .length - 1;
  const refusedBefore = await refusals();
  await using served = await serveProcess(file("sealwatch.yaml"), { TOKEN: cluster.rootToken });

  const counts = { renewals: 0, scrapes: 0, badScrapes: 0 };
  const end = Date.now() + minutes * 60_000;
  const renewing = async (): Promise<void> => {
    for (; Date.now() < end; await pause(RENEW_MS)) {
      await renew();
      for (const { pid } of cluster.nodes) if (pid !== undefined) process.kill(pid, "SIGHUP");
      counts.renewals += 1;
    }
  };
  const scraping = async (): Promise<void> => {
    for (; Date.now() < end; await pause(SCRAPE_MS)) {
      const page = await (await fetch(`${served.address}/metrics`)).text();
      const up = page.match(/^sealwatch_node_up\{.*\} 1$/gmu) ?? [];
      const failed = page.match(/^sealwatch_(?:collector_success|node_certificate_trusted)\{.*\} 0$/gmu) ?? [];
      counts.scrapes += 1;
      if (up.length === 3 && failed.length === 0) continue;
      counts.badScrapes += 1;
      log(`${up.length} of 3 nodes are up; ${failed.join("; ")}`);
    }
  };
  await Promise.all([renewing(), scraping()]);
  const refused = (await refusals()) - refusedBefore;
  log(`${product}: ${JSON.stringify({ ...counts, refused })}`);
  return counts.badScrapes + refused;
}

/**
 * Renews certificates as a PKI does. A CA is trusted from one round before it signs until one round after. The
 * certificate and the key are written one after the other.
 */
function createRenewal(file: (name: string) => string, clients: DatedAuthority): () => Promise<void> {
  const authorities: DatedAuthority[] = [];
  const addAuthority = async () =>
    authorities.push(await createDatedAuthority(file(`authority-${authorities.length}`)));
  const install = async ({ certFile, keyFile }: Certificate, name: string): Promise<void> => {
    await copyFile(certFile, file(`${name}.pem`));
    await copyFile(keyFile, file(`${name}.key`));
  };
  return async () => {
    if (authorities.length === 0) await addAuthority();
    const authority = authorities.at(-1) as DatedAuthority;
    await addAuthority();
    const trusted = await Promise.all(authorities.slice(-3).map(async ({ certFile }) => await readFile(certFile)));
    await writeFile(file("ca.next"), trusted);
    await rename(file("ca.next"), file("ca.pem"));
    const life = { from: new Date(), until: new Date(Date.now() + LIFE_MS) };
    await install(await authority.issue({ name: "node", ...life }), "node");
    await install(await clients.issue({ name: "sealwatch", ...life }), "client");
  };
}

/** sealwatch gets a listener of its own on each node; the cluster's first listeners stay with the sandbox. */
async function addListeners(cluster: OpenBaoCluster, file: (name: string) => string, clients: DatedAuthority) {
  const ports = await findFreePorts(2 * cluster.nodes.length);
  const nodes = [];
  for (const [index, node] of cluster.nodes.entries()) {
    const listener = `
      listener "tcp" {
        address = "127.0.0.1:${ports[2 * index]}"
        cluster_address = "127.0.0.1:${ports[2 * index + 1]}"
        tls_cert_file = "${file("node.pem")}"
        tls_key_file = "${file("node.key")}"
        tls_client_ca_file = "${clients.certFile}"
        tls_require_and_verify_client_cert = true
      }`;
    await appendFile(join(node.directory, "server.hcl"), listener);
    await node.kill("SIGTERM");
    await node.start();
    await node.unseal();
    await cluster.activeNode();
    nodes.push({ name: node.name, address: `https://127.0.0.1:${ports[2 * index]}` });
  }
  return nodes;
}

const [product, minutes = "10"] = process.argv.slice(2);
if (product !== "vault" && product !== "openbao") throw new Error("name the product: vault or openbao");
process.exitCode = (await watch(product, Number(minutes))) === 0 ? 0 : 1;
