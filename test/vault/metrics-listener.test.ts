import { expect, it } from "@jest/globals";
import type { VaultTransport } from "../../src/vault/call.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import { sysMetrics } from "../../src/vault/endpoints/server.ts";

const API = "https://[::1]:8200/vault";

it.each([
  [undefined, undefined, `${API} read`],
  [undefined, 8210, "https://[::1]:8210 none"],
  ["http://localhost:9", 8210, "http://localhost:9 none"],
])(
  "with the address %s and the port %s, metrics and nothing else are read at %s",
  async (metricsAddress, metricsPort, read) => {
    const calls: string[] = [];
    const nodes = [
      { name: "vault-0", address: API, metricsAddress },
      { name: "vault-1", address: "https://localhost:8200" },
    ];
    const transportFor = ({ name, address }: { name: string; address: string }) =>
      ({
        nodeName: name,
        address,
        stream: ({ token }: { token: string }) => calls.push(`${address} ${token}`),
      }) as unknown as VaultTransport;
    const node = createVaultCluster(
      { name: "prod", product: "vault", nodes, tls: {}, metricsPort },
      { identityMemory: { load: () => undefined, save: () => {} }, transportFor },
    ).node("vault-0");

    await node.stream(sysMetrics);
    await node.stream({ ...sysMetrics, token: "none" });
    await node.stream({ path: "sys/other", token: "read" });

    expect(calls).toEqual([read, `${API} none`, `${API} read`]);
  },
);
