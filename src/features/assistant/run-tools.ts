import { z } from "zod";
import { wait } from "../../lib/clock.ts";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import { suggestion } from "../../lib/nearest.ts";
import type { Actor } from "../../people/access/person.ts";
import { viewRun } from "../../runs/engine/view.ts";
import type { RunResponse, StartRequest } from "../../runs/runner/ports.ts";
import { prepareStart, startCommands } from "../../web/prepare-start.ts";
import { Name, whyNoRunbook } from "./reading-tools.ts";
import { describeRun } from "./describe-run.ts";
import { defineTool, type AssistantContext } from "./tool.ts";

const Input = z.strictObject({
  runbook: Name,
  inputs: z
    .record(Name, z.string().max(1000))
    .default({})
    .describe('As texts, for instance {"cluster": "prod", "node": "vault-2"}.'),
});

const prepareRun = defineTool({
  name: "prepare_run",
  description:
    "Checks a runbook's inputs, and gives the link and the commands with which YOUR PERSON can start it. It starts nothing.",
  input: Input,
  handle: (context, { runbook: id, inputs }) => {
    const runbook = context.catalog().get(id)?.runbook;
    if (runbook === undefined) return whyNoRunbook(context, id);
    const declared = Object.keys(runbook.inputs);
    const prepared = prepareStart(runbook, inputs, context.clusters());
    const problems = [
      ...Object.keys(inputs).flatMap((name) =>
        declared.includes(name) ? [] : `unknown input "${name}"${suggestion(name, declared)}`,
      ),
      ...prepared.problems,
    ];
    if (problems.length > 0) return problems.join("; ");
    const query = new URLSearchParams(Object.entries(prepared.inputs).filter(([, value]) => value !== "")).toString();
    const link = context.publicUrl && `${context.publicUrl}/runbooks/${encodeURIComponent(id)}?${query}`;
    return { inputs: prepared.inputs, missing: prepared.missing, link, ...startCommands(runbook, prepared.inputs) };
  },
});

const dryRun = defineTool({
  name: "dry_run",
  description:
    "Makes a dry run of any runbook: it reads the cluster, says which calls a real run would make and who must approve them, and changes nothing. It is recorded under your person's name.",
  input: Input,
  startsRun: true,
  handle: async (context, input, by) => await startAndWait(context, { ...input, by, dryRun: true }),
});

const startReadingRun = defineTool({
  name: "start_reading_run",
  description:
    "Starts a runbook that only reads; the tool runbooks says which do. Any other is refused. It is recorded under your person's name, and only people can answer its questions.",
  input: Input,
  startsRun: true,
  handle: async (context, input, by) => await startAndWait(context, { ...input, by }),
});

export const RUN_TOOLS = [prepareRun, dryRun, startReadingRun];

/** Clients of the protocol give up after a minute. */
const MAX_WAIT_MS = 30_000;
const POLL_MS = 200;

/** Returns when the run has ended or waits for a person. After `MAX_WAIT_MS` it returns the run's current state. */
async function startAndWait(
  context: AssistantContext,
  request: Omit<StartRequest, "origin">,
): Promise<object | string> {
  const result = await serialize(request.by.id, async () => await startWithinLimit(context, request));
  if (!result.ok) return result.why;
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const loaded = await context.runs.get(result.runId);
    if (loaded === undefined) return "the run was started, and cannot be found";
    if (viewRun(loaded.run).state !== "running" || waitedMs >= MAX_WAIT_MS)
      return { ...describeRun(loaded, context.publicUrl), alreadyOpen: result.alreadyOpen };
    await wait(POLL_MS, context.timers);
  }
}

const serialize = createKeyedMutex().run;

/** Each run posts to Slack and reads a cluster that may be struggling, and an assistant can be talked into a loop. */
const LIMIT = { runs: 10, withinMs: 10 * 60_000 };

async function startWithinLimit(
  context: AssistantContext,
  request: Omit<StartRequest, "origin">,
): Promise<RunResponse> {
  if ((await countRecent(context, request.by)) < LIMIT.runs)
    return await context.runs.start({ ...request, origin: { surface: "assistant" } });
  return {
    ok: false,
    code: "not-now",
    why: `an assistant may start ${LIMIT.runs} runs in ten minutes; read those that you have, or ask your person`,
  };
}

async function countRecent({ runs, clock }: AssistantContext, by: Actor): Promise<number> {
  const latest = await runs.summaries({ limit: 500 });
  return latest.filter(
    ({ summary }) => summary.startedBy === by.name && summary.startedAt > clock.now() - LIMIT.withinMs,
  ).length;
}
