import { quorum } from "../../../vocabulary/raft.ts";
import { otherStorage } from "../other-storage.ts";
import { bad, counted, good, listed, notApplicable, unknown, type FixStep, type HardeningPoint } from "../point.ts";
import type { Placement, PlacedVoter } from "../read-placement.ts";

const DOMAINS = ["zone", "host"] as const;
type Domain = (typeof DOMAINS)[number];

/** With fewer, every voter is needed for the quorum. */
const MIN_VOTERS = 3;

/** Raft keeps its quorum when any one zone or host is lost. */
export const failureDomains: HardeningPoint = {
  name: "failure-domains",
  evaluate: (evidence) => {
    if ("why" in evidence.placement) return unknown(evidence.placement.why);
    const placement = evidence.placement.value;
    const { voters } = placement;
    if (voters.length === 0) {
      const storage = otherStorage(evidence);
      return storage === undefined ? unknown("raft lists no voter") : notApplicable(`no raft quorum on ${storage}`);
    }
    if (voters.length === 1) return notApplicable("one voter cannot be spread, and its loss is an outage");
    if (voters.length < MIN_VOTERS)
      return bad(`with ${counted(voters.length, "voter")}, the loss of any host ends the quorum`, [ADD_VOTERS]);
    const risks = DOMAINS.flatMap((domain) => describeRisks(voters, domain));
    const gaps = DOMAINS.flatMap((domain) => describeGap(voters, domain));
    if (risks.length > 0) return bad([...risks, ...gaps].join("; "), spread(placement));
    if (gaps.length > 0) return unknown([...gaps, ...placement.failures].join("; "), [declare(placement)]);
    const [zones, hosts] = DOMAINS.map((domain) => new Set(voters.map((voter) => voter[domain])).size);
    return good(`${voters.length} voters on ${hosts} hosts in ${zones} zones keep the quorum if one is lost`);
  },
};

function describeRisks(voters: readonly PlacedVoter[], domain: Domain): readonly string[] {
  return [...Map.groupBy(voters, (voter) => voter[domain])]
    .filter(([where, lost]) => where !== undefined && lost.length > failureTolerance(voters))
    .map(
      ([where, lost]) =>
        `the loss of ${domain} ${where} ends the quorum: it has ${lost.length} of ${voters.length} voters (${namesOf(lost)})`,
    );
}

function describeGap(voters: readonly PlacedVoter[], domain: Domain): readonly string[] {
  const unplaced = voters.filter((voter) => voter[domain] === undefined);
  return unplaced.length === 0 ? [] : [`not checked: the ${domain} of ${namesOf(unplaced)}`];
}

function failureTolerance({ length }: readonly PlacedVoter[]): number {
  return length - quorum(length);
}

function namesOf(voters: readonly PlacedVoter[]): string {
  return listed(voters.map(({ name }) => name));
}

const ADD_VOTERS: FixStep = { text: "Add nodes until there are three or five voters, in three zones." };

function spread({ voters, isOnKubernetes }: Placement): readonly FixStep[] {
  const most = failureTolerance(voters);
  const zones = Math.ceil(voters.length / most);
  return [
    { text: `Use at least ${zones} zones, with at most ${counted(most, "voter")} in a zone or on a host.` },
    {
      text: isOnKubernetes
        ? "Give the pods topologySpreadConstraints on topology.kubernetes.io/zone and kubernetes.io/hostname. A zonal volume keeps its pod in its zone."
        : "Join each new node before you remove the one that it replaces. If only the host names are equal, set nodes[].host.",
    },
    { text: "Do not move a second voter before `sealwatch status` says Healthy again." },
  ];
}

function declare({ isOnKubernetes }: Placement): FixStep {
  return {
    text: isOnKubernetes
      ? "Set exporter.hardening.kubernetesNodes to true, and apply `sealwatch policy kubernetes` again. Each voter needs a pod on a node with the label topology.kubernetes.io/zone."
      : "List each voter under clusters[].nodes, with its `zone` and `host`.",
  };
}
