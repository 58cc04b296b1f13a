import { defineProblem } from "../problem.ts";

/** Vault refuses any request that it cannot audit, even the one that would disable the device. */
export const noAuditDeviceWrites = defineProblem({
  name: "no-audit-device-writes",
  severity: "critical",
  says: "{node} can write to no audit device, so {cluster} refuses every request.",
  helps: [
    "Make room on its disk, or bring back what reads its pipe or socket: {node} then goes on by itself.",
    {
      orders: "stop",
      text: "Is it the disk of {node} alone, and are two other nodes unsealed and healthy? Then end its process: another node leads within seconds.",
    },
  ],
  forbids: {
    sighup: "it does not help, and when a device blocks only SIGKILL ends {node} after it",
    "step-down": "{node} refuses that too, because it cannot audit the request",
  },
  explains: ["audit-device-fails", "audit-device-left-out", "requests-fail"],
  runbook: "audit-device-failure",
  alert: "VaultAuditBlocked",
  settlesMs: 30_000,
  needs: ["auditing"],
  find: ({ auditing: { leader, answer } }) => (answer === "refused" ? [{ node: leader }] : []),
});
