import { randomInt } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import type { OpenBaoNode, PodNetwork } from "../../../src/demo/openbao/openbao.ts";
import { configFile } from "../../../src/demo/openbao/server-node.ts";
import { portsOfWorker } from "../ports.ts";

/** A /24 of loopback addresses for one cluster. Its certificates have the names that the charts' manuals advise. */
export async function createPodNetwork(namespace: string, statefulSet: string): Promise<PodNetwork> {
  const [port = 0] = await findFreePorts(1, portsOfWorker());
  const subnet = `127.${randomInt(1, 255)}.${randomInt(256)}`;
  return {
    ips: [1, 2, 3, 4, 5].map((host) => `${subnet}.${host}`),
    port,
    dnsNames: [`*.${statefulSet}-internal`, `${statefulSet}.${namespace}.svc`],
  };
}

/** The address that the node advertises: 127.0.0.1 without a pod network. */
export async function ipOf(node: OpenBaoNode): Promise<string> {
  const config = await readFile(configFile(node.directory), "utf8");
  return new URL(/^api_addr = "(?<address>.*)"$/mu.exec(config)?.groups?.["address"] ?? "").hostname;
}

/** From its next start on, the node listens on an address that none of the cluster has had lately. */
export async function moveToNextIp(node: OpenBaoNode): Promise<void> {
  const ip = await ipOf(node);
  if (ip === "127.0.0.1") return;
  // The last digit stays, so that two nodes never meet.
  const next = ip.replace(/\d+$/u, (host) => String((Number(host) + 10) % 250));
  const file = configFile(node.directory);
  await writeFile(file, (await readFile(file, "utf8")).replaceAll(`${ip}:`, `${next}:`));
}
