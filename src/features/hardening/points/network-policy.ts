import { selects } from "../../../vocabulary/label-selector.ts";
import { shellWord } from "../../../lib/shell-word.ts";
import type { PodNetwork } from "../kubernetes/network-policies.ts";
import { bad, counted, good, listed, notApplicable, unknown } from "../point.ts";
import type { Assessment, Evidence, HardeningPoint, FixStep } from "../point.ts";

type Pod = PodNetwork["pods"][number];
type Policy = PodNetwork["policies"][number];
type Selector = NonNullable<NonNullable<Policy["spec"]>["podSelector"]>;
type Rule = NonNullable<NonNullable<Policy["spec"]>["ingress"]>[number];
type Peer = NonNullable<Rule["_from"]>[number];
type Discovery = Extract<Evidence["config"]["discovery"], { type: "kubernetes" }>;

/** A NetworkPolicy limits who reaches each pod, and none opens the API's port or raft's, the next one, to everyone. */
export const networkPolicy: HardeningPoint = {
  name: "network-policy",
  evaluate: ({ config: { discovery }, network, nodes }) => {
    if (discovery?.type !== "kubernetes" || network === undefined) {
      const hosts = [...nodes.map(({ address }) => address), discovery?.type === "dns" ? discovery.name : ""];
      return hosts.some((host) => /\.svc\b/u.test(host))
        ? unknown("the nodes seem to be pods, but sealwatch asks Kubernetes only with discovery.type: kubernetes")
        : notApplicable("the nodes are not discovered in Kubernetes, and sealwatch cannot see a firewall");
    }
    return "why" in network ? unknown(network.why) : evaluatePods(network.value, discovery);
  },
};

function evaluatePods({ pods, policies }: PodNetwork, discovery: Discovery): Assessment {
  const { namespace, labelSelector, port } = discovery;
  if (pods.length === 0) return unknown(`no pod of namespace ${namespace} matches ${labelSelector}`);
  const bare = pods.filter((pod) => pod.spec?.hostNetwork === true || !policies.some((each) => guards(each, pod)));
  const guarding = policies.filter((policy) => pods.some((pod) => guards(policy, pod)));
  const open = guarding.filter((policy) => pods.some((pod) => guards(policy, pod) && opens(policy, pod, port)));
  if (bare.length === 0 && open.length === 0)
    return good(
      `${namesOf(guarding)} limits who reaches ${counted(pods.length, "pod")}, if the network plugin enforces policies`,
    );
  const seen = [
    ...(bare.length === 0 ? [] : [`no NetworkPolicy limits who reaches ${namesOf(bare)}`]),
    ...(open.length === 0 ? [] : [`${namesOf(open)} admits every namespace or address`]),
  ];
  return bad(seen.join("; "), [
    ...(bare.some(({ spec }) => spec?.hostNetwork === true) ? [LEAVE_HOST_NETWORK] : []),
    ...(bare.length === 0 ? [] : create(discovery)),
    ...open.map((policy) => narrow(policy, namespace)),
  ]);
}

function namesOf(objects: readonly (Pod | Policy)[]): string {
  return listed(objects.map(({ metadata }) => metadata?.name ?? ""));
}

function guards({ spec }: Policy, { metadata }: Pod): boolean {
  return spec?.policyTypes?.includes("Ingress") === true && selects(spec.podSelector ?? {}, metadata?.labels ?? {});
}

function opens({ spec }: Policy, pod: Pod, apiPort: number): boolean {
  return (spec?.ingress ?? []).some(
    ({ _from: peers = [], ports = [] }) =>
      (peers.length === 0 || peers.some(isEveryone)) && [apiPort, apiPort + 1].some((port) => covers(ports, pod, port)),
  );
}

function isEveryone({ ipBlock, namespaceSelector, podSelector = {} }: Peer): boolean {
  if (ipBlock !== undefined) return ipBlock.cidr.endsWith("/0") && (ipBlock.except ?? []).length === 0;
  return namespaceSelector !== undefined && isEmpty(namespaceSelector) && isEmpty(podSelector);
}

function isEmpty({ matchLabels = {}, matchExpressions = [] }: Selector): boolean {
  return Object.keys(matchLabels).length + matchExpressions.length === 0;
}

function covers(ports: NonNullable<Rule["ports"]>, { spec }: Pod, wanted: number): boolean {
  const named = (spec?.containers ?? []).flatMap((container) => container.ports ?? []);
  const fits = ({ port, endPort }: (typeof ports)[number]): boolean =>
    typeof port === "string"
      ? named.some(({ name, containerPort }) => name === port && containerPort === wanted)
      : port === undefined || (port <= wanted && wanted <= (endPort ?? port));
  return ports.length === 0 || ports.filter(({ protocol = "TCP" }) => protocol === "TCP").some(fits);
}

const LEAVE_HOST_NETWORK: FixStep = {
  text: "Take the pods off hostNetwork, where a NetworkPolicy is not sure to apply.",
};

function narrow({ metadata }: Policy, namespace: string): FixStep {
  return {
    text: "Policies add up, so name the clients in each `from` of this one:",
    command: `kubectl --namespace ${shellWord(namespace)} edit networkpolicy ${shellWord(metadata?.name ?? "")}`,
  };
}

function create({ namespace, labelSelector, port }: Discovery): readonly FixStep[] {
  const servers = JSON.stringify(selectorOf(labelSelector));
  const command = `kubectl --namespace ${shellWord(namespace)} create --filename - <<'EOF'
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { generateName: vault-clients- }
spec:
  podSelector: ${servers}
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: ${servers} }]
    - from: [{ namespaceSelector: { matchLabels: { vault-client: "true" } } }]
      ports: [{ port: ${port} }]
EOF`;
  return [
    {
      text: "Label the namespace of every client, also those of sealwatch, the injector and an ingress controller:",
      command: 'kubectl label namespace "${CLIENT_NAMESPACE:?}" vault-client=true',
    },
    { text: "This CUTS OFF all others, also clients outside Kubernetes unless you add their ipBlock:", command },
  ];
}

const REQUIREMENT = /^(?<not>!)?\s*(?<key>[^\s!=]+)\s*(?<sign>==?|!=|in\b|notin\b)?\s*\(?(?<values>[^)]*)/u;

/** `a=b,c in (d,e)` as a NetworkPolicy writes it. The API has accepted the text, so it is well formed. */
function selectorOf(text: string): Selector {
  const matchExpressions = (text.match(/(?:[^,(]|\([^()]*\))+/gu) ?? [""]).map((requirement) => {
    const { not, key = "", sign, values = "" } = REQUIREMENT.exec(requirement.trim())?.groups ?? {};
    if (sign === undefined) return { key, operator: not === undefined ? "Exists" : "DoesNotExist" };
    const operator = sign === "!=" || sign === "notin" ? "NotIn" : "In";
    return { key, operator, values: values.split(",").map((value) => value.trim()) };
  });
  return { matchExpressions };
}
