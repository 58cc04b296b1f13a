import { defineProblem } from "../evaluation/problem.ts";

/** An old leader steps down within seconds. If two leaders last longer, each has its own raft cluster. */
export const twoLeaders = defineProblem({
  name: "two-leaders",
  severity: "critical",
  traits: { recovery: "first", doctorRule: "leader", failsDoctor: true },
  says: "{cluster} has several leaders (split brain): writes to one do not reach the others.",
  helps: [
    "They have one cluster id and separate data: a disk was copied, or `peers.json` was written on two sides. Find out whose data your clients need. Take the others out of the load balancer.",
    {
      orders: "wipe",
      at: "chosen-nodes",
      text: "Then stop them, empty their data directories and let them join again.",
    },
  ],
  forbids: {
    "step-down": "the nodes do not follow one leader",
    remove: "it is not known which side has the data that is needed",
    "peers.json": "it would hide what was written on the other side",
  },
  explains: [
    "cut-off-standby",
    "forwarding-fails",
    "misplaced-member",
    "quorum-at-risk",
    "stalled-standby",
    "too-few-voters",
  ],
  alert: "VaultTwoLeaders",
  settlesMs: 60_000,
  find: ({ leaderStatus }) =>
    leaderStatus.by === "itself" && leaderStatus.rivals.length > 0
      ? [{ detail: [leaderStatus.node, ...leaderStatus.rivals].join(", ") }]
      : [],
});
