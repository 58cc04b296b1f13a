import { isLed } from "../lead.ts";
import { defineProblem } from "../problem.ts";

/** HashiCorp's standbys report it with status 474. OpenBao's do not; `stalled-standby` covers them. */
export const cutOffStandby = defineProblem({
  name: "cut-off-standby",
  severity: "warning",
  says: "{node} of {cluster} has no contact with the leader: it may lack new data, and cannot forward requests.",
  helps: [
    "Check the firewall: {node} and the leader must reach each other's cluster port (8201). Its data is not the cause of a network fault.",
    {
      orders: "wipe",
      text: "Only when `vault operator raft list-peers` shows {node} at another address than its `cluster_addr`, stop it, empty its data directory, start it and unseal it: it joins again.",
    },
  ],
  forbids: { remove: "{node} runs and has its data" },
  explains: ["stalled-standby"],
  runbook: "lost-peer",
  alert: "VaultStandbyCutOff",
  // After a long time without a leader, a standby only retries every two minutes.
  settlesMs: 180_000,
  find: ({ nodes, lead }) =>
    isLed(lead)
      ? nodes.flatMap(({ name, kin, word }) =>
          kin !== "stranger" && word?.state === "standby" && word.health?.haConnectionHealthy === false
            ? [{ node: name, detail: `${lead.node} leads` }]
            : [],
        )
      : [],
});
