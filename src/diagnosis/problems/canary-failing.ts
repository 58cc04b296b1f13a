import { defineProblem } from "../evaluation/problem.ts";

export const canaryFailing = defineProblem({
  name: "canary-failing",
  severity: "critical",
  traits: { clientRank: 6 },
  says: "The canary {node} of {cluster} cannot log in or read, so clients like it probably fail too.",
  helps: "`sealwatch status {cluster}` has Vault's answer. Check the canary's own credentials first.",
  runbook: "clients-failing",
  alert: "VaultCanaryFailing",
  settlesMs: 60_000,
  needs: ["canaries"],
  find: ({ canaries }) =>
    canaries.flatMap(({ name, failure, failures }) =>
      failure === undefined || failures < 2 ? [] : [{ node: name, detail: failure }],
    ),
});
