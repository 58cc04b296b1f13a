/* `npm run fuzz -- [NAME …] [--inputs N] [--seed N] [--from N]`: gives damaged input to the readers in ./targets. */
import { parseArgs } from "node:util";
import { z } from "zod";
import { TARGETS } from "./targets.ts";

/** A reader that takes this much CPU for one input would delay a scrape. */
const STALL_MS = 1000;

const Count = z.coerce.number().int().min(0);
const Range = z.object({
  inputs: Count.default(10_000),
  seed: Count.default(Date.now() % 1_000_000),
  from: Count.default(0),
});

const text = { type: "string" } as const;
const { values, positionals } = parseArgs({
  options: { inputs: text, seed: text, from: text },
  allowPositionals: true,
});
const range = Range.parse(values);
for (const name of positionals.length > 0 ? positionals : Object.keys(TARGETS)) {
  const fuzz = TARGETS[name];
  if (fuzz === undefined) throw new Error(`cannot fuzz ${name}: the targets are ${Object.keys(TARGETS).join(", ")}`);
  const { taken, refused, slowest, failures: errors } = await fuzz(range);
  const stall = `--seed ${range.seed} --from ${slowest.index} --inputs 1\nThis input stalls the reader.`;
  const failures = slowest.ms > STALL_MS ? [...errors, stall] : errors;
  const counts = `${taken} taken, ${refused} refused, ${failures.length} kinds of failure`;
  process.stdout.write(
    `${name}, seed ${range.seed}: ${counts}; the slowest input took ${Math.round(slowest.ms)} ms of CPU\n`,
  );
  for (const failure of failures) process.stdout.write(`\nnpm run fuzz -- ${name} ${failure}\n`);
  if (failures.length > 0) process.exitCode = 1;
}
