import { seeRun, type Moment } from "./carry-out.ts";

/** Waits until the watch of the step at which the run stands says this. */
export async function seeProgress({ fixture, loaded }: Moment, text: string): Promise<void> {
  await seeRun(
    fixture,
    loaded.run.id,
    `says "${text}"`,
    ({ run }) => run.status === "open" && "progress" in run.phase && run.phase.progress?.includes(text) === true,
  );
}
