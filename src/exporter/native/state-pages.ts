import { isUnsealed } from "../../diagnosis/observation/node-state.ts";
import type { NodeProbe } from "../../diagnosis/observation/probe-nodes.ts";
import type { ClusterReads } from "../cluster-reads.ts";
import type { PassthroughConfig } from "./family-rules.ts";
import { NodePage } from "./node-page.ts";
import { escapeValue } from "../../vault/telemetry/text-format.ts";

/**
 * Builds `vault_core_active` and `vault_core_unsealed` from the probes, for the nodes that are not in `served`. When
 * metrics need a token, a sealed node and a standby of Vault give none, so the common rule `vault_core_unsealed == 0`
 * would never fire. The mode `active` adds only sealed nodes. A node whose state is unknown gets no samples.
 */
export async function statePages(
  { cluster, probes }: ClusterReads,
  served: readonly string[],
  mode: PassthroughConfig["mode"],
): Promise<readonly NodePage[]> {
  const all = await probes();
  const names = [...all.map(({ health }) => health?.clusterName), cluster.knownIdentity()?.clusterName];
  const name = names.find((each) => each !== undefined && each !== "");
  const labels = name === undefined ? "" : `{cluster="${escapeValue(name)}"}`;
  const gauge = (family: string, value: boolean): string =>
    `# HELP ${family} ${family}\n# TYPE ${family} gauge\n${family}${labels} ${Number(value)}\n`;
  const isWanted = ({ node, state }: NodeProbe): boolean =>
    !served.includes(node.name) && state !== "unreachable" && (mode === "all" || !isUnsealed(state));
  return all.filter(isWanted).map(({ node, state }) => {
    const [active, unsealed] = [state === "active", isUnsealed(state)];
    // In the state `unsealed`, the node did not say whether it is active.
    const text =
      (state === "unsealed" ? "" : gauge("vault_core_active", active)) + gauge("vault_core_unsealed", unsealed);
    const body = ReadableStream.from([Buffer.from(text)]);
    return new NodePage({ cluster: cluster.name, node: node.name, body, active, unsealed });
  });
}
