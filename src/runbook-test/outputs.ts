import type { Step } from "../runbook/schema.ts";
import { stepAtPath } from "../runbook/steps.ts";
import { showValues, type StepProgram } from "../runs/engine/program.ts";
import type { CompileRun } from "../runs/runner/timeline.ts";
import type { PreparedTest } from "./test-file.ts";

/** Records the outputs behind each default sentence, which earlier versions showed and so their tests expect. */
export function withOutputRecording({ compile, entry }: PreparedTest, outputs: Set<string>): CompileRun {
  const noting = (text: StepProgram["shows"]): StepProgram["shows"] =>
    text &&
    ((scope) => {
      outputs.add(showValues(scope.result ?? {}));
      return text(scope);
    });
  return (runbook, included) => {
    const program = compile(runbook, included);
    const steps = [...program.steps].map(([path, step]): [string, StepProgram] => [
      path,
      hasOwnText(stepAtPath(entry, path))
        ? step
        : { ...step, shows: noting(step.shows), showsNo: noting(step.showsNo) },
    ]);
    return { ...program, steps: new Map(steps) };
  };
}

function hasOwnText(step: Step | undefined): boolean {
  if (step === undefined) return true;
  return "manual" in step ? step.watch?.progress !== undefined : "shows" in step || "progress" in step;
}
