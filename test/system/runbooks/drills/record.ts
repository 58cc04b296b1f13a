import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import { readExport } from "../../../../src/app/read-export.ts";
import { CACHE } from "../../../support/binaries.ts";
import type { DrillResult } from "./run-drill.ts";
import type { DrillFixture } from "./drill-fixture.ts";

const TIMELINES = join(CACHE, "timelines");

/** The description that a drill supplies for its record. The rest of the record comes from the run. */
export type DrillStory = {
  /** Name of the timeline's file: the runbook and what happened, with dashes. */
  readonly name: string;
  readonly fault: string;
  readonly cluster: string;
  readonly begun: string;
  /** What was read from the cluster itself, by the test and not by the program. */
  readonly verified: string;
};

/**
 * Ends a drill: nothing that Slack refuses was sent, no secret is anywhere, the chain is intact. Leaves the story, the
 * timeline and the post-mortem in `.cache/timelines`, for whoever wants to read what the run said.
 */
export async function endDrill(fixture: DrillFixture, { ended }: DrillResult, story: DrillStory): Promise<void> {
  const { run } = ended;
  const { app, slack } = fixture;
  await app.slack?.idle();
  expect(slack.calls().filter(({ ok, error }) => !ok && error !== "ratelimited")).toEqual([]);
  expect(await app.core.store.runs.verify(run.id)).toBeUndefined();
  const stored = await app.core.store.runs.read(run.id);
  const draft = (await readExport(app.core, run.id, "postmortem", { withLogs: true })) ?? "";
  expect(draft).toContain(run.id);
  const outputs = { draft, slack: JSON.stringify(slack.payloads()), log: fixture.log(), store: JSON.stringify(stored) };
  for (const [output, text] of Object.entries(outputs))
    for (const [index, secret] of fixture.secrets().entries())
      expect({ place: output, index, leaks: text.includes(secret) }).toEqual({ place: output, index, leaks: false });
  const { name, ...facts } = story;
  const head = Object.entries(facts).map(([fact, text]) => `- ${fact}: ${text}\n`);
  const timeline = await readExport(app.core, run.id, "markdown");
  await mkdir(TIMELINES, { recursive: true });
  await writeFile(
    join(TIMELINES, `${name}-on-${fixture.cluster.product}.md`),
    `${head.join("")}\n${timeline}\n${draft}`,
  );
}
