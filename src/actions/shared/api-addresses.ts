import { z } from "zod";
import type { VaultCluster } from "../../vault/cluster.ts";

export const ApiAddresses = z.object({
  endpoints: z
    .array(
      z.object({
        name: z.string().describe("Its name in the configuration."),
        url: z.string().describe("Its scheme, host and port."),
      }),
    )
    .describe("The nodes, and the load balancer if sealwatch uses one."),
  hosts: z.array(z.string()).describe("Their host names or IP addresses, each once."),
  ports: z.array(z.string()).describe("Their ports, each once."),
});

export function listApiAddresses(cluster: VaultCluster): z.infer<typeof ApiAddresses> {
  const entry = cluster.oneAddress?.entry();
  const balancers = entry?.kind === "balancer" && !entry.hidesNodes ? [cluster.node(entry.name)] : [];
  const endpoints = [...cluster.nodes, ...balancers].flatMap(({ name, address }) =>
    URL.canParse(address) ? [{ name, url: new URL(address) }] : [],
  );
  return {
    endpoints: endpoints.map(({ name, url }) => ({ name, url: url.origin })),
    hosts: [...new Set(endpoints.map(({ url }) => url.hostname.replaceAll(/[[\]]/gu, "")))],
    ports: [...new Set(endpoints.map(({ url }) => url.port || (url.protocol === "https:" ? "443" : "80")))],
  };
}
