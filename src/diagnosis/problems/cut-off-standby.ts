import { isLed } from "../lead.ts";
import { defineProblem } from "../problem.ts";

/** HashiCorp's standbys report it with status 474. OpenBao's do not; `stalled-standby` covers them. */
export const cutOffStandby = defineProblem({
  name: "cut-off-standby",
  severity: "warning",
  says: "{node} of {cluster} has no contact with the leader: it may lack new data, and cannot pass requests on.",
  helps: [
    "Do {node} and the leader reach each other's cluster port (8201)? Does `vault operator raft list-peers` have {node} at the address of its own `cluster_addr`?",
    { orders: "wipe", text: "If not, stop {node}, empty its data directory, start it and unseal it: it joins again." },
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
