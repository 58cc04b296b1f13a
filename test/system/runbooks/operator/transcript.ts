import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../../src/lib/package/files.ts";
import { redact } from "../../../../src/lib/secret.ts";
import { describeScenario, type Scenario } from "./scenario.ts";

export type Transcript = {
  readonly directory: string;
  readonly file: string;
  readonly add: (heading: string, text?: string) => void;
  /** Appends the scenario's line to `results.tsv`. */
  readonly finish: (result: "pass" | "fail", remark: string) => void;
};

const OUTPUT = join(packageRoot, ".cache/operator");

export function startTranscript(scenario: Scenario): Transcript {
  const directory = join(OUTPUT, scenario.name);
  const file = join(directory, "transcript.txt");
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const started = performance.now();
  const seconds = (): number => Math.round((performance.now() - started) / 1000);
  const add: Transcript["add"] = (heading, text = "") => {
    const lines = text.split(/\r?\n/u).filter((line) => line.trim() !== "");
    appendFileSync(file, redact(`${[`[${seconds()} s] ${heading}`, ...lines].join("\n    ")}\n`));
  };
  add(describeScenario(scenario));
  return {
    directory,
    file,
    add,
    finish: (result, remark) => {
      add(result.toUpperCase(), remark);
      const columns = [scenario.name, describeScenario(scenario), result, seconds(), remark.split("\n")[0]];
      appendFileSync(join(OUTPUT, "results.tsv"), `${columns.join("\t")}\n`);
    },
  };
}
