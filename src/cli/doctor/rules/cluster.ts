import { formatGap, singleAddressGaps } from "../../../diagnosis/evaluation/gaps.ts";
import { viewOf } from "../../../diagnosis/observation/leader-status.ts";
import { compareClocks } from "../../../diagnosis/observation/clocks.ts";
import { reportedClusterId, type NodeView } from "../../../diagnosis/observation/observation.ts";
import { PROBLEMS } from "../../../diagnosis/problems/index.ts";
import { buildStatusView, unknownLines, relevantUnknowns } from "../../../diagnosis/views/status-view.ts";
import { sameServer } from "../../../lib/address.ts";
import { isTimeout } from "../../../lib/failure.ts";
import { matchRaftMembers } from "../../../vocabulary/raft.ts";
import { notChecked, ok, problem, splitAdvice, warning, type Verdict } from "../../verdict.ts";
import { failureOf, valueOf, type ClusterExam, type NodeExam } from "../examine.ts";
import { reportProblems, type Rule } from "../rule.ts";

/** Every configured node responds. */
export const reachable: Rule = {
  name: "reachable",
  evaluate: (exam) => {
    const { config, evaluation } = exam;
    if (evaluation.nodes.length === 0) {
      const where = config.discovery === undefined ? "nodes" : `discovery (${config.discovery.type})`;
      return [problem("no node is known", `see clusters[].${where} of ${config.name}, and any discovery errors above`)];
    }
    const reported = reportProblems(exam, "reachable");
    return evaluation.nodes.flatMap((view) => {
      const of = reported.filter(({ node }) => node === view.name);
      return of.length > 0 ? of : [evaluateContact(exam, view)];
    });
  },
};

function evaluateContact({ nodes }: ClusterExam, view: NodeView): Verdict {
  if (view.contact !== "answers")
    return problem(...splitAdvice(view.why.message, "check what is listening at this address"), view.name);
  const { state, version } = view.status;
  const ms = nodes.find(({ probe }) => probe.node.name === view.name)?.probe.healthMs;
  const description = ms === undefined ? "answers" : `answers in ${ms} ms`;
  return ok(`${state}, ${version === "" ? "version hidden" : version}, ${description}`, view.name);
}

/** Every listener has a certificate with the right name and CA that does not expire soon. */
export const certificate: Rule = {
  name: "certificate",
  evaluate: (exam) => {
    const reported = reportProblems(exam, "certificate");
    const ofBalancers = reported.filter(({ node }) => exam.nodes.every(({ probe }) => probe.node.name !== node));
    const ofNodes = exam.nodes.flatMap((node) => {
      const of = reported.filter((each) => each.node === node.probe.node.name);
      const { entry } = exam.evaluation.topology;
      const getsNoToken = entry?.kind === "node" && entry.name !== node.probe.node.name;
      return of.length > 0 || getsNoToken ? of : evaluateListener(node, exam);
    });
    return [...ofNodes, ...ofBalancers];
  },
};

function evaluateListener({ probe: { node, listener } }: NodeExam, { evaluation }: ClusterExam): readonly Verdict[] {
  // Only the certificate that the diagnosis saw has been checked.
  const shown = viewOf(evaluation.nodes, node.name)?.certificate;
  if (node.address.startsWith("http:"))
    return [
      warning("plain HTTP: anyone on the network path can read the token", "use https:// and tls.caFile", node.name),
    ];
  if (shown !== undefined)
    return [
      ok(`its certificate is valid until ${new Date(shown.chainNotAfter).toISOString().slice(0, 10)}`, node.name),
    ];
  // The rule `reachable` reports nodes that accept no connection.
  if (listener?.connectMs === undefined) return [];
  if (listener.timedOut === true || listener.certificate !== undefined)
    return [notChecked("certificate", { message: "the TLS handshake did not finish in time" }, node.name)];
  return [
    problem("it accepts connections but presents no certificate", "check that it speaks TLS on this port", node.name),
  ];
}

/** No node that responds is sealed or without data. */
export const sealed: Rule = {
  name: "sealed",
  evaluate: (exam) => {
    const found = reportProblems(exam, "sealed");
    const isAny = exam.evaluation.nodes.some(
      ({ status }) => status?.state === "sealed" || status?.state === "uninitialized",
    );
    const isUnknown = exam.evaluation.nodes.every(({ status }) => status === undefined);
    return found.length > 0 || isAny || isUnknown ? found : [ok("no node that answers is sealed")];
  },
};

/** All nodes report the same cluster id, and it is the configured one. */
export const identity: Rule = {
  name: "identity",
  evaluate: (exam) => {
    const found = reportProblems(exam, "identity");
    const [said] = exam.evaluation.nodes.flatMap(({ status }) =>
      status === undefined ? [] : (reportedClusterId(status) ?? []),
    );
    if (found.length > 0 || said === undefined) return found;
    return [ok(exam.config.clusterId === undefined ? `cluster id ${said}` : `cluster id ${said}, as configured`)];
  },
};

/** Exactly one node is active. */
export const leader: Rule = {
  name: "leader",
  evaluate: (exam) => {
    const { leaderStatus } = exam.evaluation;
    const found = [...reportProblems(exam, "leader"), ...evaluateUnlistedLeader(exam)];
    return found.length > 0 || leaderStatus.by !== "itself" ? found : [ok(`${leaderStatus.node} is active`)];
  },
};

/** Warns if the nodes name a leader that is not configured. */
function evaluateUnlistedLeader({ evaluation: { leaderStatus, nodes, topology } }: ClusterExam): readonly Verdict[] {
  if (leaderStatus.by === "itself" || topology.entry !== undefined) return [];
  const elsewhere = nodes
    .flatMap(({ status }) => status?.leader?.leaderAddress ?? [])
    .find((address) => address !== "");
  if (elsewhere === undefined || nodes.some(({ address }) => sameServer(address, elsewhere))) return [];
  const fix = `list ${elsewhere} under clusters[].nodes if it is still running: standbys keep naming a leader after it is gone`;
  return [warning(`the nodes name ${elsewhere} as their leader, which is not configured`, fix)];
}

/** Every server of the cluster is configured by its own address, with no load balancer in between. */
export const members: Rule = {
  name: "members",
  evaluate: (exam) => {
    const found = [...reportProblems(exam, "members"), ...evaluateNodeList(exam)];
    const bad = found.filter(({ level }) => level !== "ok");
    return bad.length > 0 ? bad : found;
  },
};

function evaluateNodeList(exam: ClusterExam): readonly Verdict[] {
  const { entry, members: known } = exam.evaluation.topology;
  const [unseen] = singleAddressGaps(exam.evaluation).map(formatGap);
  if (unseen !== undefined) return [warning(...splitAdvice(unseen, ""))];
  if (entry !== undefined)
    return [ok(`${known.length} nodes were found through ${entry.name}, which alone gets the token`)];
  const failure = failureOf(exam.token?.raft);
  if (failure !== undefined && isTimeout(failure)) return [notChecked("raft's members", failure)];
  const servers = valueOf(exam.token?.raft)?.servers;
  if (servers === undefined) return evaluateLeaderAddress(exam);
  const nodes = exam.nodes.map(({ probe }) => probe.node);
  const { unmatched: missing } = matchRaftMembers(nodes, servers);
  if (missing.length === 0) return [ok(`raft knows ${servers.length} servers, and all are configured`)];
  const names = missing.map(({ nodeId, address }) => `${nodeId} (${address})`).join(", ");
  const fix =
    "list them under clusters[].nodes by their own API address, with raftNodeId if their name differs; remove from raft only what is gone for good";
  return [warning(`raft knows servers that are not configured: ${names}`, fix)];
}

/** Without a token raft's members are unknown, and only the leader's advertised address can be compared. */
function evaluateLeaderAddress({ nodes }: ClusterExam): readonly Verdict[] {
  const [first, ...others] = nodes;
  const named = first?.probe.leader?.leaderAddress ?? "";
  if (first === undefined || others.length > 0 || named === "" || sameServer(named, first.probe.node.address))
    return [];
  const seen = `the only configured node is ${first.probe.node.address}, and the leader calls itself ${named}`;
  const fix =
    "if this is a load balancer, the metrics mix several nodes: list each node under clusters[].nodes by its own address";
  return [warning(seen, fix)];
}

/** The nodes' clocks agree with each other and with ours. */
export const clock: Rule = {
  name: "clock",
  evaluate: (exam) => {
    const found = reportProblems(exam, "clock");
    const { skews, commonSkewSeconds: skew } = compareClocks(exam.evaluation.nodes);
    if (found.length > 0 || skews.length === 0) return found;
    if (skew === 0) return [ok("the clocks agree with sealwatch's")];
    const seen = `this machine's clock is ${Math.abs(skew)} s ${skew > 0 ? "behind" : "ahead of"} the nodes'`;
    return [
      warning(seen, "synchronise it with NTP (chronyc tracking); JWTs and certificates are validated against it"),
    ];
  },
};

/** All nodes run the configured product, in one version that still gets security fixes. */
export const version: Rule = {
  name: "version",
  evaluate: (exam) => {
    const { config, product, evaluation } = exam;
    const statuses = evaluation.nodes.flatMap(({ status }) => status ?? []);
    const isVault = statuses.some(({ health }) => health?.hasVaultOnlyKeys === true);
    const fix = `set clusters[].product of ${config.name} to vault`;
    const found = [
      ...reportProblems(exam, "version"),
      ...(config.product === "openbao" && isVault ? [warning("the nodes answer like HashiCorp Vault", fix)] : []),
    ];
    const reported = statuses.find((word) => word.version !== "")?.version;
    return found.length > 0 || reported === undefined ? found : [ok(`${product} ${reported}`)];
  },
};

/** The problems that have their own doctor check. That check explains why such a problem's state is unknown. */
const COVERED: ReadonlySet<string> = new Set(
  PROBLEMS.filter(({ traits }) => traits?.hasDoctorCheck).map(({ name }) => name),
);

/** All problems that no other rule reports, and those that could not be checked. */
export const problems: Rule = {
  name: "problems",
  evaluate: (exam) => {
    const unknown = relevantUnknowns(exam.evaluation).filter(({ name }) => !COVERED.has(name));
    const doubts = unknownLines(unknown).map((line) => warning(...splitAdvice(line, "try again in a moment")));
    const { firing = [], upgrade, inCharge, notChecked: skipped = "" } = buildStatusView(exam.evaluation);
    const alerts = firing.map(({ says, runbook }) =>
      warning(
        `firing: ${says}`,
        runbook === undefined ? "read the alert's description" : `start the runbook ${runbook}`,
      ),
    );
    const notice = inCharge?.says ?? upgrade;
    const running = notice === undefined ? [] : [warning(notice, "finish or abort that run")];
    const found = [...running, ...reportProblems(exam, "problems"), ...alerts, ...doubts];
    return found.length > 0 ? found : [ok(skipped === "" ? "no other problems" : `no other problems; ${skipped}`)];
  },
};
