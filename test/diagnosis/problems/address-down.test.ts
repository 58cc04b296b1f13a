import { expect, it } from "@jest/globals";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { findLeaderStatus } from "../../../src/diagnosis/observation/leader-status.ts";
import type { ConnectionFailure, Observation } from "../../../src/diagnosis/observation/observation.ts";
import type { FailedRequest } from "../../../src/diagnosis/observation/probe-nodes.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { buildClusterState, member, NOW, type NodeSketch, type Sketch } from "../cluster-state.ts";

const PATHS = ["sys/health", "sys/seal-status", "sys/leader"] as const;

function refusals(differs: Partial<FailedRequest>): readonly FailedRequest[] {
  const failure = { reason: "unreachable", retryable: true, message: "cannot read it: no; fix it" } as const;
  return PATHS.map((path) => ({ ...failure, obstacle: undefined, path, ...differs }));
}

function failing(silence: ConnectionFailure, differs: Partial<FailedRequest> = {}, view = {}): NodeSketch {
  return { silence, view: { refusals: refusals(differs), ...view } };
}

const ITS_503 = failing(
  "refuses-us",
  {},
  {
    refusals: [...refusals({ reason: "invalid-answer" }).slice(0, 1), ...refusals({ reason: "server-error" }).slice(1)],
  },
);
const DROPS = failing("unreached", {}, { isDropped: true });
const CLOSED = failing("closed");

const BALANCER = { name: "lb", kind: "balancer", rotates: false, hidesNodes: true } as const;

function viewOf(sketch: Sketch, entry?: Observation["entry"]) {
  const state = buildClusterState(sketch);
  const seen = { ...state, entry, leaderStatus: findLeaderStatus(state.nodes, entry) };
  return buildStatusView(evaluateCluster(PROBLEMS, seen, undefined).evaluation);
}

const alone = (lb: NodeSketch): Sketch => ({ only: [], nodes: { lb } });

it.each<[string, NodeSketch, Observation["entry"]]>([
  ["answers 503 itself", ITS_503, BALANCER],
  ["answers 503, and was never seen to work", ITS_503, undefined],
  ["drops connections", DROPS, BALANCER],
  ["drops connections, and was never seen to work", DROPS, undefined],
  ["has closed its port", CLOSED, BALANCER],
  ["hangs", failing("silent", { reason: "timeout" }), BALANCER],
  ["answers 404", failing("refuses-us", { reason: "not-found" }), BALANCER],
])("is the one problem of a cluster that is Down, and orders nothing, if the only address %s", (_what, lb, entry) => {
  expect(viewOf(alone(lb), entry)).toMatchObject({
    condition: "Down",
    problems: [{ name: "address-down" }],
    next: { step: "inspect", problem: "address-down", command: "" },
  });
});

it.each<[string, NodeSketch, Observation["entry"]]>([
  ["cannot be connected to", failing("unreached", { reason: "timeout" }), BALANCER],
  ["is beyond sealwatch's broken DNS", failing("unreached", { obstacle: "own-side" }), BALANCER],
  ["denies sealwatch", failing("refuses-us", { reason: "denied" }), BALANCER],
  ["limits sealwatch's rate", failing("refuses-us", { reason: "rate-limited" }), BALANCER],
  ["has a CA that sealwatch lacks", failing("refuses-us", { obstacle: "certificate-authority" }), BALANCER],
  ["answers 404, and may be a typo", failing("refuses-us", { reason: "not-found" }), undefined],
  ["is that of one node", DROPS, { ...BALANCER, kind: "node" }],
])("leaves the cluster Unknown if the only address %s", (_what, lb, entry) => {
  expect(viewOf(alone(lb), entry)).toMatchObject({ condition: "Unknown", serves: false });
});

it("does not take the end of a tunnel or of a sidecar's node for an outage", () => {
  const local = alone(failing("closed", {}, { address: "https://127.0.0.1:8200" }));
  const last = { members: { value: [member("vault-0", { node: undefined })], at: NOW } };

  expect(viewOf({ ...local, last }, BALANCER).condition).toBe("Unknown");
});

it("is decided by the clients' address if no listed node can be reached", () => {
  const nodes = { "vault-0": "unreached", "vault-1": "unreached", "vault-2": "unreached" } as const;
  const conditionWith = (address: NodeSketch): string => {
    const balancers = buildClusterState({ only: [], nodes: { "client-address": address } }).nodes;
    return viewOf({ nodes, facts: { balancers } }).condition;
  };

  expect([ITS_503, failing("unreached"), {}].map(conditionWith)).toEqual(["Down", "Unknown", "Unknown"]);
});

it("blames the load balancer if that passes only the health check of an active node", () => {
  const lb = { state: "active", view: { refusals: refusals({ reason: "server-error" }).slice(1) } } as const;

  expect(viewOf(alone(lb), BALANCER)).toMatchObject({ condition: "Down", problems: [{ name: "balancer-down" }] });
});
