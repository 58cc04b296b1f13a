import type { ManualRemedy } from "../../../../src/vocabulary/manual-remedy.ts";

/** What a command does, inferred from its text alone: as written in a runbook, or as shown to people. */
const COMMANDS: readonly (readonly [ManualRemedy, RegExp])[] = [
  ["peers.json", /peers\.json|peersCommand/u],
  // OLD_RAFT_PATH is on a disk that no node of the cluster uses.
  ["wipe", /rejoinCommand|delete pvc|(?<!cd OLD_RAFT_PATH [^)]*)\b(?:mv|rm)\b[^|;&"]*(?:RAFT_PATH|vault\.db|\/raft)/u],
  // The injector's Deployment has no node.
  [
    "restart",
    /systemctl restart|delete pod|rollout restart(?! -n \S+ (?:deployment\/|\$\{delivery\.))|restartCommand|deletePodCommand/u,
  ],
  ["stop", /systemctl (?:stop|kill|disable --now)|--replicas=0|\bp?kill (?!-HUP)|stopCommand|scaleCommand\(0\)/u],
  ["unseal", /operator unseal|unsealCommand|migrateCommand/u],
];

/** The most dangerous first. `peers.json` is a file to write, so it stands in the text. */
export function ordersIn(text: string, commands: string): readonly ManualRemedy[] {
  const all = `${/raft\/peers\.json/u.test(text) ? "peers.json" : ""}\n${commands}`;
  return COMMANDS.filter(([, pattern]) => pattern.test(all)).map(([kind]) => kind);
}
