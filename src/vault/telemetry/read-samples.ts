import { FailureError } from "../../lib/failure.ts";
import { createMetricNames } from "./metric-names.ts";
import { wholeLines } from "./page-reader.ts";
import { parseLines, type LineReceiver } from "./parse-lines.ts";
import { belongsTo, parseSample, type PageFamily, type Sample } from "./text-format.ts";

/** `defaultName` is its name with the prefix `vault` and without a host name, as the servers' manuals write it. */
export type PageSample = Sample & { readonly defaultName: string };

/** Reads the wanted samples of a node's page, including NaN. Throws `invalid-answer` for any other format. */
export async function readSamples(
  page: AsyncIterable<Uint8Array>,
  node: string,
  isWanted: (name: string, line: string) => boolean,
): Promise<readonly PageSample[]> {
  const { learn, shorten } = createMetricNames();
  const found: (Sample & Pick<PageFamily, "type">)[] = [];
  const lines = { valid: 0, invalid: 0 };
  let declared: PageFamily = { name: "", type: "untyped" };
  const receiver: LineReceiver = {
    declaration: ({ name, type }) => (declared = type === undefined ? declared : { name, type }),
    family: (family, text) => {
      declared = family;
      parseLines(text, receiver);
    },
    sample: (name, line) => {
      lines.valid += 1;
      learn(name);
      const sample = isWanted(name, line) ? parseSample(line.slice(0, -1)) : undefined;
      if (sample !== undefined) found.push({ ...sample, type: belongsTo(declared, name) ? declared.type : "untyped" });
    },
    invalid: () => (lines.invalid += 1),
  };
  for await (const text of wholeLines(withLastLineFeed(page), receiver.invalid)) parseLines(text, receiver);
  if (lines.invalid > lines.valid) {
    const message = `cannot read the metrics of ${node}: it is not Prometheus' text format; check that no proxy answers for Vault`;
    throw new FailureError({ reason: "invalid-answer", retryable: false, message });
  }
  return found.map(({ type, ...sample }) => {
    const short = shorten(sample.name, type);
    return { ...sample, defaultName: short === undefined ? sample.name : `vault_${short.name}` };
  });
}

async function* withLastLineFeed(page: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* page;
  yield Buffer.from("\n");
}
