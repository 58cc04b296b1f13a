import { waitForRun, type StepContext } from "./run-drill.ts";

/** Waits until the watch of the step at which the run stands says this. */
export async function waitForProgress({ fixture, loaded }: StepContext, text: string): Promise<void> {
  await waitForRun(
    fixture,
    loaded.run.id,
    `says "${text}"`,
    ({ run }) => run.status === "open" && "progress" in run.phase && run.phase.progress?.includes(text) === true,
  );
}
