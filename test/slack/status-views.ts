import type { ClusterStatusView, NodeStatusView, ProblemView } from "../../src/diagnosis/views/status-view.ts";
import { T0 } from "./timeline.ts";

export function nodeView(
  name: string,
  state: NodeStatusView["state"] = "standby",
  detail = "seal awskms",
): NodeStatusView {
  return { name, address: `https://${name}:8200`, state, word: state, version: "1.20.0", detail };
}

export function problemView(says: string, changes: Partial<ProblemView> = {}): ProblemView {
  const common = {
    name: "sealed-node",
    severity: "critical",
    node: "vault-2",
    detail: undefined,
    age: "for 5m",
  } as const;
  const helps = {
    helps: "Start the runbook.",
    runbook: "sealed-node",
    advice: "Start the runbook. (runbook sealed-node)",
  };
  return { ...common, says, ...helps, ...changes };
}

/** Three nodes of which the first leads, and nothing is wrong. */
export const WELL: ClusterStatusView = {
  cluster: "prod",
  at: T0,
  condition: "Healthy",
  state: "Healthy",
  serves: true,
  problems: [],
  doNot: [],
  prohibitions: [],
  unknown: [],
  nodes: [nodeView("vault-0", "active"), nodeView("vault-1"), nodeView("vault-2")],
};

export const IS_SEALED = "vault-2 of prod is sealed: it serves no request and cannot take over.";

/** The same with its last node sealed. */
export const SEALED: ClusterStatusView = {
  ...WELL,
  condition: "Degraded",
  state: "Degraded",
  serves: false,
  problems: [problemView(IS_SEALED, { detail: "1 of 3 key shares entered", isCovered: true, isLead: true })],
  next: {
    step: "unseal",
    nodes: ["vault-2"],
    problem: null,
    title: "Unseal vault-2.",
    advice: "",
    where: "Each key holder runs:",
    command: "vault operator unseal",
    warning: "Do not restart vault-2: it would come back sealed.",
    run: null,
    runbook: { id: "recover-cluster", inputs: { cluster: "prod" } },
  },
  doNot: ["Do not restart vault-2: it would come back sealed."],
  prohibitions: [{ remedies: ["restart"], acts: "restart vault-2", why: "it would come back sealed" }],
  nodes: [...WELL.nodes.slice(0, 2), nodeView("vault-2", "sealed", "seal shamir: 1 of 3 key shares entered")],
};
