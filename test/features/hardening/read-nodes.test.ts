import { describe, expect, it } from "@jest/globals";
import { readNodes } from "../../../src/features/hardening/read-nodes.ts";
import type { NodeProbe } from "../../../src/diagnosis/observation/probe-nodes.ts";
import type { Endpoint } from "../../../src/vault/endpoint.ts";

/** A pod that responds. All pods have the same listener, as in the Helm chart. */
function respondingNode(state: NodeProbe["state"], hostname: string, tls_disable: unknown = 0): NodeProbe {
  const listeners = [{ type: "tcp", config: { address: "[::]:8200", tls_disable } }];
  const data = { listeners, host: { hostname }, memory: { total: 1, available: 1 } };
  const read = async ({ response }: Endpoint<unknown>) => await Promise.resolve(response.parse({ data }));
  return { state, node: { name: hostname, read } } as unknown as NodeProbe;
}

describe("the settings of each node", () => {
  it.each([
    ["its own host name", true, [respondingNode("active", "a"), respondingNode("standby", "b")]],
    [
      "the active node's host name and listeners",
      false,
      [respondingNode("active", "a"), respondingNode("standby", "a")],
    ],
    ["no active node to compare with", false, [respondingNode("sealed", "a"), respondingNode("standby", "b")]],
  ])("count for a standby with %s: %s", async (_what, counts, probes) => {
    const [, standby] = await readNodes(probes, {});

    expect([standby?.settings, standby?.swapBytes].map((read) => read && "value" in read)).toEqual([counts, counts]);
  });

  it.each([
    [true, false],
    [1, false],
    ["true", false],
    ["false", true],
    ["0", true],
  ])("take tls_disable = %j as TLS: %s", async (written, hasTls) => {
    expect(await readNodes([respondingNode("active", "a", written)], {})).toMatchObject([
      { settings: { value: { listeners: [{ hasTls }] } } },
    ]);
  });
});
