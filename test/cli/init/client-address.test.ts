import { expect, it } from "@jest/globals";
import { findClientAddress } from "../../../src/cli/init/client-address.ts";
import type { DiscoveredCluster, GivenAddress } from "../../../src/cli/init/read-cluster.ts";

const DNS: Readonly<Record<string, readonly string[]>> = {
  localhost: ["127.0.0.1", "::1"],
  "vault-0": ["198.51.100.10"],
  "vault-1": ["198.51.100.11"],
  "vault-2": ["198.51.100.12"],
  "vault-0.example.org": ["198.51.100.10"],
  "vault.example.org": ["198.51.100.1"],
  "all.example.org": ["198.51.100.10", "198.51.100.11", "198.51.100.12"],
  "active.vault.service.consul": ["198.51.100.10"],
  "vault-active.vault.svc": ["198.51.100.2"],
};

const HOSTS = ["vault-0", "vault-1", "vault-2"].map((name) => `https://${name}:8200`);
const LOCAL = [8200, 8300, 8400].map((port) => `https://127.0.0.1:${port}`);
const POD_IPS = [10, 11, 12].map((last) => `https://198.51.100.${last}:8200`);

type Setup = { leadsTo?: GivenAddress["leadsTo"]; members?: readonly string[]; isHelm?: boolean };

async function keeps(address: string, { leadsTo = "leader", members = HOSTS, isHelm = false }: Setup = {}) {
  const nodes = members.map((each, index) => ({ name: `vault-${index}`, address: each }));
  const pods = members === POD_IPS ? { statefulSet: "vault", namespace: "vault", isPlainHttp: false } : undefined;
  const given = { address, leadsTo, advertised: members.map((each) => [each]) };
  const plan = {
    found: { given, pods } as Partial<DiscoveredCluster> as DiscoveredCluster,
    nodes,
    pods: isHelm ? pods : undefined,
    helm: isHelm ? { namespace: "watch", image: "sealwatch" } : undefined,
  };
  return (await findClientAddress(plan, async (host) => DNS[host] ?? [])) === address;
}

it.each<[string, string, Setup?]>([
  ["a load balancer", "https://vault.example.org"],
  ["a load balancer that sticks to a standby", "https://vault.example.org", { leadsTo: "standby" }],
  ["a load balancer on a node's host", "https://vault-0.example.org"],
  ["a name for all nodes", "https://all.example.org:8200"],
  ["Consul's name for the active node", "https://active.vault.service.consul:8200"],
  ["a load balancer on loopback, beside the nodes", "https://127.0.0.1:9000", { members: LOCAL }],
  ["a round robin on loopback", "https://127.0.0.1:9000", { leadsTo: "several" }],
  ["a Kubernetes Service", "https://vault-active.vault.svc:8200", { members: POD_IPS, isHelm: true }],
  ["an Ingress", "https://vault.example.org", { members: POD_IPS, isHelm: true }],
])("keeps %s as the clients' address", async (_what, address, setup = {}) => {
  expect(await keeps(address, setup)).toBe(true);
});

it.each<[string, string, Setup?]>([
  ["a node's address", "https://vault-1:8200"],
  ["a node's other name", "https://vault-0.example.org:8200"],
  ["a node's IP address", "https://198.51.100.12:8200"],
  ["localhost for a node on loopback", "https://localhost:8300", { members: LOCAL }],
  ["loopback on a node's host, or a tunnel from elsewhere", "https://127.0.0.1:8200"],
  ["a port-forward", "https://127.0.0.1:8200", { members: POD_IPS }],
  ["one pod", "https://198.51.100.11:8200", { members: POD_IPS, isHelm: true }],
  ["loopback, which a pod cannot reach", "https://127.0.0.1:9000", { leadsTo: "several", isHelm: true }],
])("does not keep %s", async (_what, address, setup = {}) => {
  expect(await keeps(address, setup)).toBe(false);
});
