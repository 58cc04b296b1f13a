import { lru } from "tiny-lru";
import { callBudget, type Deadline } from "../../diagnosis/observation/call-budget.ts";
import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { sysMetrics } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { createMetricNames, type ShortName } from "../../vault/telemetry/metric-names.ts";
import { readBlocks, type Block } from "../../vault/telemetry/page-reader.ts";
import { NAME, parseSample, type PageFamily } from "../../vault/telemetry/text-format.ts";
import { cacheByName, createFamilyRules, fitsAny, type FamilyRules } from "./family-rules.ts";

/** The share of the deadline that is still left after waiting for a frozen node. */
const DEADLINE_SHARE = 0.4;

/** Its groups: 1 the name, 2 the value if the sample has neither labels nor a timestamp. */
const SAMPLE = new RegExp(String.raw`(${NAME})(?: (\d{1,30}(?:\.\d*)?)\n)?`, "uy");

const NO_LABELS = {};

/** Reads the samples with these names (without the prefix) from a node's own metrics, one chunk at a time. */
export async function nativeSamples(
  node: VaultNode,
  names: readonly string[],
  deadline: Deadline,
): Promise<readonly NativeSample[]> {
  return await samplesWithin(node, names, callBudget(deadline, DEADLINE_SHARE));
}

/** Like `nativeSamples`, with a time limit that may be longer than a scrape. */
export async function samplesWithin(
  node: VaultNode,
  names: readonly string[],
  call: Required<CallOptions>,
): Promise<readonly NativeSample[]> {
  const { body } = await node.stream(sysMetrics, call);
  const capture = createNativeCapture(names);
  const { rulesOf } = matchersOf(names);
  try {
    for await (const blocks of readBlocks(body, () => {}))
      for (const block of blocks.filter(({ family }) => rulesOf(family.name).isWanted)) capture.add(block);
  } catch (error) {
    throw new FailureError(toFailure(error));
  }
  return capture.samples;
}

type Matchers = { readonly isWanted: (sample: string) => boolean; readonly rulesOf: (family: string) => FamilyRules };

const MAX_CACHED_MATCHERS = 8;

/** Every scrape wants the same names, and tests them against hundreds of families. Each module has its own names. */
const cachedMatchers = lru<Matchers>(MAX_CACHED_MATCHERS);

function matchersOf(names: readonly string[]): Matchers {
  const key = names.join(" ");
  const matchers = cachedMatchers.get(key) ?? {
    isWanted: cacheByName(fitsAny(names)),
    rulesOf: createFamilyRules({ isShown: () => true, reserved: new Set(), wanted: names }),
  };
  cachedMatchers.set(key, matchers);
  return matchers;
}

/** Keeps those samples of a page that collectors want. Read `samples` once, when the page has ended. */
export type NativeCapture = { readonly samples: readonly NativeSample[]; readonly add: (block: Block) => void };

/** The names are without the prefix, and `*` in them matches any text. */
export function createNativeCapture(names: readonly string[]): NativeCapture {
  const blocks: Block[] = [];
  const { isWanted } = matchersOf(names);
  const { learn, shorten } = createMetricNames();

  const knownAs = (name: string, family: PageFamily): ShortName | undefined => {
    const short = shorten(name, family.type) ?? { name: name.slice(name.indexOf("_") + 1) };
    if (isWanted(short.name)) return short;
    // A filter may have hidden the gauges that reveal the host name. The parts of a summary never have a host name:
    // `vault_core_check_token_count` is how often a token was checked, not `token_count` on a host `core_check`.
    const mayHaveHost = name === family.name && family.type !== "summary";
    const wanted = mayHaveHost ? names.find((each) => short.name.endsWith(`_${each}`)) : undefined;
    return wanted === undefined ? undefined : { name: wanted, host: short.name.slice(0, -wanted.length - 1) };
  };
  const parse = ({ family, lines }: Block, samples: NativeSample[]): void => {
    const own = knownAs(family.name, family);
    for (let at = 0, end = 0; at < lines.length; at = end + 1) {
      end = lines.indexOf("\n", at);
      // Each mount has five lines for each kind of request. Only the wanted ones are parsed.
      if (own === undefined && lines[at + family.name.length] === "{") continue;
      SAMPLE.lastIndex = at;
      const { 1: name = "", 2: plain } = SAMPLE.exec(lines) ?? [];
      const known = name === family.name ? own : knownAs(name, family);
      if (known === undefined) continue;
      const sample =
        plain === undefined ? parseSample(lines.slice(at, end)) : { labels: NO_LABELS, value: Number(plain) };
      if (sample !== undefined && !Number.isNaN(sample.value))
        samples.push({ labels: sample.labels, value: sample.value, ...known });
    }
  };
  return {
    get samples() {
      const samples: NativeSample[] = [];
      for (const block of blocks) parse(block, samples);
      return samples;
    },
    add: (block) => {
      learn(block.family.name);
      blocks.push(block);
    },
  };
}
