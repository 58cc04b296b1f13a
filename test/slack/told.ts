import type { ToldCluster, ToldNode, ToldProblem } from "../../src/diagnosis/told-cluster.ts";
import { T0 } from "./timeline.ts";

/** A node as it is told. */
export function toldNode(name: string, state: ToldNode["state"] = "standby", detail = "seal awskms"): ToldNode {
  return { name, address: `https://${name}:8200`, state, word: state, version: "1.20.0", detail };
}

/** A problem as it is told. */
export function toldProblem(says: string, changes: Partial<ToldProblem> = {}): ToldProblem {
  const common = { severity: "critical", node: "vault-2", detail: undefined, age: "for 5m" } as const;
  const helps = {
    helps: "Start the runbook.",
    runbook: "sealed-node",
    advice: "Start the runbook. (runbook sealed-node)",
  };
  return { ...common, says, ...helps, ...changes };
}

/** Three nodes of which the first leads, and nothing is wrong. */
export const WELL: ToldCluster = {
  cluster: "prod",
  at: T0,
  condition: "Healthy",
  state: "Healthy",
  serves: true,
  problems: [],
  doNot: [],
  prohibitions: [],
  unknown: [],
  nodes: [toldNode("vault-0", "active"), toldNode("vault-1"), toldNode("vault-2")],
};

export const IS_SEALED = "vault-2 of prod is sealed: it serves no request and cannot take over.";

/** The same with its last node sealed. */
export const SEALED: ToldCluster = {
  ...WELL,
  condition: "Degraded",
  state: "Degraded",
  serves: false,
  problems: [toldProblem(IS_SEALED, { detail: "1 of 3 key shares entered" })],
  doNot: ["Do not restart vault-2: it would come back sealed."],
  prohibitions: [{ remedies: ["restart"], acts: "restart vault-2", why: "it would come back sealed" }],
  nodes: [...WELL.nodes.slice(0, 2), toldNode("vault-2", "sealed", "seal shamir: 1 of 3 key shares entered")],
};
