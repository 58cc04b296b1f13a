import { viewOf } from "../lead.ts";
import { defineProblem } from "../problem.ts";
import { topologyOf, canElect } from "../topology.ts";

/** A standby that got new data within this time has a leader. */
const LATELY_MS = 30_000;

/** Too few nodes respond to rule out a leader, and none of them hears one. */
export const unseenLeader = defineProblem({
  name: "unseen-leader",
  severity: "critical",
  traits: { doctorRule: "leader", failsDoctor: true, narrowerAlerts: ["VaultClusterUnreachable"] },
  says: "It is not known whether {cluster} has a leader: too few of its nodes answer sealwatch.",
  helps: [
    "Ask each node from another machine: `vault status -address=…`. If one says that it is active, fix the network between sealwatch and the nodes.",
    {
      orders: "unseal",
      at: "closed-nodes",
      text: "If none answers there either, bring back the nodes with the data that they have.",
    },
  ],
  runbook: "no-leader",
  alert: "VaultNoActiveNode",
  settlesMs: 60_000,
  needs: ["progress"],
  find: (seen) => {
    const { lead, nodes, progress, at } = seen;
    if (nodes.length === 0)
      return [
        {
          detail:
            "no node is listed or was found: check clusters[].discovery, and on Kubernetes the StatefulSet's replicas",
        },
      ];
    if (lead.by === "unknown") return [{}];
    if (lead.by !== "others" || lead.hearing.length > 0) return [];
    const contact = viewOf(nodes, lead.node)?.contact;
    if (contact === "silent") return [];
    const naming = lead.naming.join(", ");
    if (lead.naming.every((name) => viewOf(nodes, name)?.status?.health?.haConnectionHealthy === false))
      return [{ detail: `${naming} do not hear ${lead.node}, which refuses sealwatch` }];
    // Standbys keep naming a dead leader, and a proxy may respond in its place. But a quorum of them would have elected
    // a new one, so this leader is alive.
    if (contact === "refuses-us" && canElect(topologyOf(seen), lead.naming)) return [];
    const getsData = (name: string): boolean => at - (progress.nodes[name]?.movedAt ?? 0) < LATELY_MS;
    return lead.naming.some(getsData) ? [] : [{ detail: `${lead.node} cannot be asked, and is named by ${naming}` }];
  },
});
