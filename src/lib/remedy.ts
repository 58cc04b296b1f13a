/** What a person or a runbook may do to a node, and a problem may forbid. `start` keeps the node's data. */
export const REMEDIES = ["step-down", "restart", "remove", "peers.json", "sighup", "unseal", "start"] as const;

export type Remedy = (typeof REMEDIES)[number];
