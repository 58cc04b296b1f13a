import { defineProblem } from "../problem.ts";
import { findSilentLeader } from "../silent-leader.ts";

/** From outside, a leader that hangs looks the same. Only an earlier look tells them apart. */
const DOUBT =
  "sealwatch has not seen who led before: if its log has `post-unseal setup complete` after the last `acquired lock`, it led and hangs now";

/**
 * A node that takes over answers nothing until it leads: about a second, or forever if it cannot open an audit device.
 */
export const hangingTakeover = defineProblem({
  name: "hanging-takeover",
  severity: "critical",
  says: "{node} was elected leader of {cluster}, but is not active yet: until it is, all requests fail.",
  helps: [
    "Read its log. Is there `acquired lock` and no `post-unseal setup complete` after it? Then it waits, mostly for an audit device: bring back what reads its pipe, or the disk under its file, and it leads at once.",
    {
      orders: "stop",
      text: "Is it the disk of {node} alone, and are two other nodes unsealed? Then end its process with SIGKILL: another node is elected. Do the same if the setup did complete: then it led, and hangs now.",
    },
  ],
  forbids: {
    restart: "{node} could come back sealed, and the next node would wait for the same audit device",
    remove: "{node} is busy, not lost",
    "peers.json": "{node} is busy, but quorum holds",
    sighup: "{node} would wait for the audit device once more",
  },
  explains: ["silent-node", "no-leader"],
  runbook: "no-leader",
  alert: "VaultTakeoverHangs",
  // A node that stepped down is silent too, until its requests have finished.
  settlesMs: 60_000,
  needs: ["leaderless"],
  find: (seen) => {
    const silent = findSilentLeader(seen);
    if (silent?.does !== "takes-over" || seen.lead.by !== "others") return [];
    const named = `it is named as leader by ${seen.lead.naming.join(", ")}`;
    return [{ node: silent.node, detail: seen.leaderless.lastLeader === undefined ? `${named}; ${DOUBT}` : named }];
  },
});
