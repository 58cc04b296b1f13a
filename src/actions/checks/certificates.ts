import { z } from "zod";
import { formatNotAfter, flawOf } from "../../diagnosis/observation/certificates.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { ListenerCertificate } from "../../vault/call.ts";
import { defineCheck } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { observeNode, leaderNamedBy, type ObservedNode } from "../shared/nodes.ts";

const Names = z.array(z.string());
const DAY_MS = 86_400_000;

const CertificateView = z.object({
  name: z.string().describe("Its name in the configuration."),
  address: z.string().describe("The host and port that were asked."),
  state: z
    .enum(["unsealed", "sealed", "unknown"])
    .describe("What the node says. `unknown`: it gave no answer that sealwatch trusts."),
  leads: z.boolean().describe("It says that it is active, or another node names it as the leader."),
  verdict: z
    .enum(["good", "ends-soon", "ended", "not-begun", "other-name", "unknown-authority"])
    .describe("The worst that is wrong with its certificate. An incomplete chain is `unknown-authority`."),
  ends: z.string().describe("When the first certificate of its chain expires, in UTC: `2026-01-31 12:00`."),
  chain_ends_first: z.boolean().describe("The certificate of a CA expires before the node's own."),
  names: Names.describe("The host names and IP addresses that the certificate is for."),
  issuer: z.string().describe("The name of the CA that signed it."),
  words: z.string().describe("The node, its verdict and the expiry date, as a sentence."),
});
type CertificateView = z.infer<typeof CertificateView>;

/**
 * Reads the certificate in the handshake, so it also sees one that has expired or that sealwatch does not trust.
 * Nothing is sent over such a connection.
 */
export const certificates = defineCheck({
  name: "vault.certificates",
  summary: "Read the certificate that each node shows",
  input: z.strictObject({
    days: z
      .int()
      .min(0)
      .max(3650)
      .default(0)
      .describe(
        "A certificate with fewer days left expires soon. So does one with the problem `certificate-ends-soon`.",
      ),
  }),
  output: z.object({
    nodes: z.array(CertificateView).describe("One entry for each node that showed a certificate."),
    due_names: Names.describe(
      "Nodes whose verdict is not `good`, in the order in which to renew: first those that clients refuse already, and in each group the leader last.",
    ),
    sealed_names: Names.describe("Nodes that say that they are sealed."),
    plain_names: Names.describe("Nodes whose configured address begins with `http://`."),
    unseen_names: Names.describe("Other nodes that showed no certificate: stopped, timed out or unreachable."),
  }),
  sentence: (result) =>
    `Read ${formatCount(result.nodes.length, "TLS certificate")}.${labeledList("To renew", result.due_names)}${labeledList("No TLS", result.plain_names)}${labeledList("Not checked", result.unseen_names)}`,
  policy: [],
  read: async (context, { days }) => {
    const seen = await Promise.all(
      context.cluster.nodes.map(
        async (node) => await observeNode(context, node, ["listener", "sys/health", "sys/leader"]),
      ),
    );
    const now = context.clock.now();
    const leaders = seen.map((each) => leaderNamedBy(each, seen));
    const nodes = seen.flatMap((each) => toCertificateViews(each, { leaders, now, days }));
    const without = seen.filter(({ listener }) => listener?.certificate === undefined).map(({ node }) => node);
    const plain = without.filter(({ address }) => new URL(address).protocol === "http:");
    return {
      nodes,
      due_names: namesOf(nodes.filter(({ verdict }) => verdict !== "good").toSorted(byRenewalOrder)),
      sealed_names: namesOf(nodes.filter(({ state }) => state === "sealed")),
      plain_names: namesOf(plain),
      unseen_names: namesOf(without.filter((node) => !plain.includes(node))),
    };
  },
});

type EvaluationContext = { readonly leaders: readonly string[]; readonly now: Timestamp; readonly days: number };

function toCertificateViews(
  { node, listener, health, state }: ObservedNode,
  evaluationContext: EvaluationContext,
): readonly CertificateView[] {
  const certificate = listener?.certificate;
  if (certificate === undefined) return [];
  const { hostname, port } = new URL(node.address);
  const leads = state === "active" || evaluationContext.leaders.includes(node.name);
  const verdict = verdictOf(certificate, evaluationContext);
  return [
    {
      name: node.name,
      address: `${hostname}:${port === "" ? 443 : port}`,
      state: health === undefined ? "unknown" : health.sealed ? "sealed" : "unsealed",
      leads,
      verdict,
      ends: formatNotAfter(certificate),
      chain_ends_first: certificate.chainNotAfter < certificate.notAfter,
      names: [...certificate.names],
      issuer: certificate.issuer,
      words: `${node.name}${leads ? " (active)" : ""}: ${describeCertificate(certificate, verdict, evaluationContext.now)}.`,
    },
  ];
}

function verdictOf(certificate: ListenerCertificate, { now, days }: EvaluationContext): CertificateView["verdict"] {
  return flawOf(certificate, now) ?? (certificate.chainNotAfter - now < days * DAY_MS ? "ends-soon" : "good");
}

function describeCertificate(
  certificate: ListenerCertificate,
  verdict: CertificateView["verdict"],
  now: Timestamp,
): string {
  const end = `${formatNotAfter(certificate)} UTC`;
  const left = formatDuration(Math.abs(certificate.chainNotAfter - now));
  const labels: Record<CertificateView["verdict"], string> = {
    good: `valid until ${end}`,
    "ends-soon": `expires in ${left}, on ${end}`,
    ended: `expired ${left} ago, on ${end}`,
    "not-begun": `not valid for another ${formatDuration(certificate.notBefore - now)}`,
    "other-name": `not for the name by which sealwatch knows the node; expires on ${end}`,
    "unknown-authority": `from a CA that sealwatch does not trust, or without its chain; expires on ${end}`,
  };
  return labels[verdict];
}

/**
 * Orders the renewals by risk. Nodes that clients already refuse come first, because a mistake there costs nothing.
 * Within each group, the standbys come before the leader.
 */
function byRenewalOrder(left: CertificateView, right: CertificateView): number {
  const turnOf = ({ verdict, leads }: CertificateView): number => (verdict === "ends-soon" ? 2 : 0) + Number(leads);
  return turnOf(left) - turnOf(right);
}

function namesOf(nodes: readonly { readonly name: string }[]): string[] {
  return nodes.map(({ name }) => name);
}
