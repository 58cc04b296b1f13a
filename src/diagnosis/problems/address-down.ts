import { CLIENT_ADDRESS } from "../../vocabulary/client-address.ts";
import { defineProblem, type ClusterState } from "../evaluation/problem.ts";
import { describeFailure, isGatewayError, KEEP_CLOSED } from "../observation/address-failure.ts";
import type { NodeView } from "../observation/observation.ts";

const PROBED_PATHS = 3;

const LOOPBACK = /^(?:\w+:\/\/)?(?:127(?:\.\d+){3}|localhost|\[::1\])(?:[:/]|$)/u;

/**
 * A load balancer without a healthy backend fails just like a broken one, so this names no cause. If any node can be
 * asked, `balancer-down` or a problem of the nodes does.
 */
export const addressDown = defineProblem({
  name: "address-down",
  severity: "critical",
  traits: { impact: "outage", doctorRule: "leader", failsDoctor: true, narrowerAlerts: ["VaultClusterUnreachable"] },
  says: "Every request to the address {node} of {cluster} fails, and sealwatch cannot see the nodes behind it.",
  helps: [
    "Run `vault status` on each node's own host. If a node is active, check the load balancer: that it runs, its health check, and its TLS and PROXY protocol settings.",
    { orders: "start", at: "closed-nodes", text: "If no node is active, start or unseal the nodes that are down." },
    KEEP_CLOSED,
  ],
  explains: ["refusing-node", "silent-node", "stopped-node", "unreached-node", "unseen-leader"],
  runbook: "no-leader",
  alert: "VaultNoActiveNode",
  settlesMs: 60_000,
  find: (state) => {
    const view = clientsAddressOf(state);
    const isBlind = state.leaderStatus.by === "unknown" && state.nodes.every(({ contact }) => contact !== "answers");
    if (!isBlind || view === undefined || view.contact === "answers" || !failsForEveryone(view, state)) return [];
    return [{ node: view.name, detail: describeFailure(view, view.refusals.find(isGatewayError) ?? view.why) }];
  },
});

/** The only configured address counts, unless it is known to be that of one node among several. */
function clientsAddressOf({ last, nodes, entry, pods }: ClusterState): NodeView | undefined {
  const balancers = last.balancers?.value ?? [];
  const isOnlyAddress = nodes.length === 1 && entry?.kind !== "node" && pods?.existing === undefined;
  return (
    balancers.find(({ name }) => name === CLIENT_ADDRESS) ?? balancers[0] ?? (isOnlyAddress ? nodes[0] : undefined)
  );
}

/**
 * The other end must have failed the requests. Without a connection the fault may be in sealwatch's own network, and a
 * certificate, an access rule or a rate limit may stop only sealwatch.
 */
function failsForEveryone(view: NodeView, state: ClusterState): boolean {
  const { contact, refusals } = view;
  const mayBeOnlyUs = refusals.some(
    ({ reason, obstacle }) => obstacle !== undefined || ["denied", "rate-limited", "aborted"].includes(reason),
  );
  if (refusals.length < PROBED_PATHS || mayBeOnlyUs) return false;
  if (contact === "unreached") return view.isDropped === true;
  // Vault itself answers `sys/health` with 503, so a proxy's 503 there only fails as an invalid body.
  if (refusals.filter(({ path }) => path !== "sys/health").every(isGatewayError)) return true;
  // A wrong address looks like the remaining failures, and so does a single node that is stopped or busy.
  return isSharedAddress(view, state) && refusals.every(({ internalError }) => internalError === undefined);
}

/** A loopback address of nodes that run elsewhere may be a tunnel, or the node beside a sidecar. */
function isSharedAddress({ name, address }: NodeView, { entry, last }: ClusterState): boolean {
  if (name === CLIENT_ADDRESS || entry?.rotates === true) return true;
  const runElsewhere = last.members?.value.some((member) => !LOOPBACK.test(member.address)) === true;
  return entry?.kind === "balancer" && !(LOOPBACK.test(address) && runElsewhere);
}
