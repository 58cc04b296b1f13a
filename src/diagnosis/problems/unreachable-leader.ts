import { defineProblem } from "../evaluation/problem.ts";
import { findUnresponsiveLeader } from "../observation/unresponsive-leader.ts";

/** From outside this looks like `hanging-leader`, whose fix would kill a node that works. */
export const unreachableLeader = defineProblem({
  name: "unreachable-leader",
  severity: "critical",
  traits: { recovery: "leader", doctorRule: "leader", failsDoctor: true },
  says: "{node}, the leader of {cluster}, serves requests through its standbys, but new connections to it time out.",
  helps:
    "<log>Look for `too many open files` in its log. </log>If it has too many open files, raise the limit with `prlimit --pid PID --nofile=65536`, and find the client that leaves connections open. Otherwise check the proxy or firewall in front of {node}.",
  forbids: {
    restart: "{node} still handles requests, and a restart does not stop a client that leaks connections",
    remove: "{node} is active and handles requests",
    "peers.json": "{node} is active and handles requests",
  },
  explains: ["descriptors-low", "silent-node"],
  runbook: "diagnose",
  alert: "VaultLeaderUnreachable",
  settlesMs: 30_000,
  needs: ["leaderless"],
  find: (state) => {
    const unresponsive = findUnresponsiveLeader(state);
    if (unresponsive?.does !== "serves") return [];
    const { openFiles, maxFiles } = state.last.processes?.value.byNode[unresponsive.node] ?? {};
    const detail = `it last had ${openFiles} of ${maxFiles} file descriptors open`;
    return [{ node: unresponsive.node, ...(openFiles !== undefined && maxFiles !== undefined && { detail }) }];
  },
});
