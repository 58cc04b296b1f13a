import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { gauge, withSamples, type Collector, type FamilyDeclaration, type Sample } from "../collector.ts";

/**
 * Limits the series of each family to what a person can read. Vault itself keeps the 500 largest
 * (`maximum_gauge_cardinality`).
 */
const MAX_SERIES = 50;

const SOURCE =
  "From the active node's own gauges, which are written every 10 minutes (usage_gauge_period): none for up to 20 minutes after a fail-over. Batch tokens are not stored, so not counted.";

/** One of Vault's gauges. It is summed by the label `from`, or in total if that is undefined. */
type GaugeMapping = { readonly native: string; readonly from: string | undefined; readonly family: FamilyDeclaration };

const GAUGE_MAPPINGS: readonly GaugeMapping[] = [
  {
    native: "token_count",
    from: undefined,
    family: gauge("sealwatch_tokens", `Service tokens that exist, in all namespaces. ${SOURCE}`),
  },
  {
    native: "token_count_by_auth",
    from: "auth_method",
    family: gauge(
      "sealwatch_tokens_by_auth",
      `Service tokens by the auth method that made them, the ${MAX_SERIES} largest. ${SOURCE}`,
      ["auth_method"],
    ),
  },
  {
    native: "token_count_by_policy",
    from: "policy",
    family: gauge(
      "sealwatch_tokens_by_policy",
      `Service tokens by policy, the ${MAX_SERIES} largest; a token counts once for each of its policies. ${SOURCE}`,
      ["policy"],
    ),
  },
  {
    native: "token_count_by_ttl",
    from: "creation_ttl",
    family: gauge(
      "sealwatch_tokens_by_creation_ttl",
      `Service tokens by the TTL that they were created with, up to this value; +Inf means more than 30 days, not unlimited. ${SOURCE}`,
      ["creation_ttl"],
    ),
  },
];

/** Reads only the active node: a former leader repeats its last numbers for a day. */
export const tokens: Collector = {
  name: "tokens",
  help: "Service tokens, by auth method, policy and TTL, from the active node.",
  families: GAUGE_MAPPINGS.map(({ family }) => family),
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: GAUGE_MAPPINGS.map(({ native }) => native),
  async collect(context) {
    const samples = await context.native();
    return GAUGE_MAPPINGS.map((reading) =>
      withSamples(
        reading.family,
        largest(
          reading,
          samples.filter(({ name }) => name === reading.native),
        ),
      ),
    );
  },
};

/** Sums over namespaces; a token of the root namespace sees all of them. */
function largest({ from }: GaugeMapping, samples: readonly NativeSample[]): readonly Sample[] {
  const sums = new Map<string, number>();
  for (const { labels, value } of samples) {
    const key = from === undefined ? "" : (labels[from] ?? "");
    sums.set(key, (sums.get(key) ?? 0) + value);
  }
  return [...sums]
    .sort(([, left], [, right]) => right - left)
    .slice(0, MAX_SERIES)
    .map(([key, value]) => (from === undefined ? { value } : { labels: { [from]: key }, value }));
}
