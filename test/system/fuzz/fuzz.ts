import { inspect } from "node:util";
import { createDice, type Dice } from "../../support/dice.ts";

/** A reader of foreign input. */
export type Target<Input> = {
  readonly make: (dice: Dice) => Input;
  /** True if the reader took the input, false if it refused it properly. Throws for anything else. */
  readonly read: (input: Input) => boolean | Promise<boolean>;
};

/** Input number N of a seed is always the same, whatever came before it. */
export type Range = { readonly seed: number; readonly from: number; readonly inputs: number };

export type Outcome = {
  readonly taken: number;
  readonly refused: number;
  /** The input that took the most CPU time. */
  readonly slowest: { readonly index: number; readonly ms: number };
  /** The first input for each distinct error. */
  readonly failures: readonly string[];
};

export type Fuzzer = (range: Range) => Promise<Outcome>;

const MOST_FAILURES = 10;

export function fuzzerOf<Input>({ make, read }: Target<Input>): Fuzzer {
  return async ({ seed, from, inputs }) => {
    const counts = { taken: 0, refused: 0, slowest: { index: from, ms: 0 } };
    const failures = new Map<string, string>();
    for (let index = from; index < from + inputs && failures.size < MOST_FAILURES; index += 1) {
      const input = make(createDice(Math.imul(seed, 0x9e_37_79_b1) + Math.imul(index, 0x85_eb_ca_6b)));
      const begun = process.threadCpuUsage();
      try {
        counts[(await read(input)) ? "taken" : "refused"] += 1;
      } catch (error) {
        const kind = String(error).slice(0, 30);
        const shown = inspect(input, { depth: 9, maxStringLength: 3000 });
        if (!failures.has(kind))
          failures.set(kind, `--seed ${seed} --from ${index} --inputs 1\n${inspect(error)}\n${shown}`);
      }
      const ms = process.threadCpuUsage(begun).user / 1000;
      if (ms > counts.slowest.ms) counts.slowest = { index, ms };
    }
    return { ...counts, failures: [...failures.values()] };
  };
}
