import { mkdir, writeFile } from "node:fs/promises";
import type { Change } from "../../../../../src/runbook-test/change.ts";
import { play, type Play, type Product, type Result } from "./play.ts";
import type { BaseScenario } from "./scenarios.ts";

/** No further fault, and a standby and the leader, each stopped and frozen. */
export const FAULTS: readonly (Change | undefined)[] = [
  undefined,
  { stop: ["vault-1"] },
  { freeze: ["vault-1"] },
  { stop: ["vault-0"] },
  { freeze: ["vault-0"] },
];

/** `prompt` names the place of the deviation, such as `upgrade at swap`. */
type Variation = Play & { readonly prompt: string };

export type SearchOptions = {
  readonly faults?: typeof FAULTS;
  /** Leaves variations out. */
  readonly choose?: (plays: readonly Variation[]) => readonly Variation[];
};

type Played = Play & Result & { readonly title: string };

/**
 * Plays the scenario obediently after each fault, and then with each deviation at each prompt. A prompt that comes
 * again in the same state of the nodes is tried only once.
 */
export async function* searchPeople(
  scenario: BaseScenario,
  product: Product,
  { faults = FAULTS, choose = (plays) => plays }: SearchOptions = {},
): AsyncGenerator<Played> {
  const [seen, followed] = [new Set<string>(), new Set<string>()];
  for (const fault of faults) {
    const start = `${scenario.name}${fault === undefined ? "" : ` after ${JSON.stringify(fault)}`}`;
    const obedient = await play({ scenario, fault }, product, followed);
    yield { scenario, fault, ...obedient, title: start };
    const plays = obedient.prompts.flatMap(({ name: prompt, key, deviations }, at) => {
      const isNew = scenario.only?.test(prompt) !== false && seen.size < seen.add(key).size;
      // A further fault matters for aborts, skips and other runs. It changes nothing about who is asked.
      const tried = deviations.filter((each) => fault === undefined || (each !== "hand over" && each !== "expire"));
      return isNew ? tried.map((deviation) => ({ scenario, fault, at, deviation, prompt })) : [];
    });
    for (const each of choose(plays))
      yield {
        ...each,
        ...(await play(each, product, followed)),
        title: `${start}: ${each.deviation} in ${each.prompt} ${each.at}`,
      };
  }
}

const TRANSCRIPTS = ".cache/people-search";

/** Counts the plays, and gives each fault with the file that has the transcript of its play. */
export async function collect(search: AsyncIterable<Played>): Promise<{ plays: number; faults: string[] }> {
  const found = { plays: 0, faults: [] as string[] };
  for await (const { title, faults, transcript } of search) {
    const file = `${TRANSCRIPTS}/${title.replaceAll(/\W+/gu, "-")}.txt`;
    await mkdir(TRANSCRIPTS, { recursive: true });
    await writeFile(file, `${transcript.join("\n")}\n`);
    found.plays++;
    found.faults.push(...faults.map((fault) => `${fault} (${file})`));
  }
  return found;
}
