import type { RequestHandler, Response } from "express";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import { redact } from "../../lib/secret.ts";
import type { Actor } from "../../people/access/person.ts";
import { whyMissing } from "../../runbook/broken-runbook.ts";
import { inputDefault, readInputText } from "../../runbook/input-value.ts";
import { flowOf } from "../../runs/engine/flow.ts";
import type { LoadedRun, RunResponse } from "../../runs/runner/ports.ts";
import { redirect, sendPage, signInUrl } from "../page.ts";
import { notFoundPage, unavailablePage } from "../pages/error-pages.ts";
import { runbookPage } from "../pages/runbook-page.ts";
import { INPUT_FIELD } from "../pages/start-form.ts";
import { prepareStart } from "../prepare-start.ts";
import { redactRun } from "../redact-run.ts";
import { handleForm } from "../sign-in/forms.ts";
import type { SignIn } from "../sign-in/sign-in.ts";
import { visitorOf } from "../sign-in/visitor.ts";
import { MAX_RUNS, readCluster, readStore, type Web } from "./web.ts";

const MAX_PAST = 5;

type Params = { readonly id: string };
type Inputs = Readonly<Record<string, string>>;

export function showRunbook(web: Web): RequestHandler<Params> {
  return async ({ params: { id }, query }, response) => await sendRunbook(web, response, { id, given: query });
}

type RunbookPageParams = Params & { readonly given: Readonly<Record<string, unknown>>; readonly refusal?: string };

async function sendRunbook(web: Web, response: Response, { id, given, refusal }: RunbookPageParams): Promise<void> {
  const visitor = visitorOf(response);
  const entry = web.catalog().get(id);
  if (entry === undefined) {
    const why = whyMissing(id, web.files);
    const reason = visitor.mayRead ? why : "it is broken, or not loaded yet";
    const missing = notFoundPage({ kind: "runbook", name: id, known: [...web.catalog().keys()] });
    return sendPage(
      response,
      why === undefined ? missing : unavailablePage(reason ?? why, "This runbook cannot be started"),
    );
  }
  const known = web.clusters();
  const prepared = prepareStart(entry.runbook, given, known);
  const readRuns = async (open: boolean, limit: number) =>
    await readStore(web, response, async () => (await web.runs.list({ runbook: id, open, limit })).map(redactRun));
  const [clusters, open, past] = await Promise.all([
    Promise.all(
      (prepared.cluster === undefined ? known : [prepared.cluster]).map(
        async (each) => await readCluster(web, response, each),
      ),
    ),
    readRuns(true, MAX_RUNS),
    readRuns(false, MAX_PAST),
  ]);
  const start = {
    entry,
    prepared,
    clusters: known,
    actor: visitor.person?.actor,
    signInUrl: signInUrl(response),
    slackUrl: web.slackUrl?.(prepared.cluster?.name),
    refusal,
  };
  const flow = flowOf(
    entry,
    web.summaries,
    prepared.inputs,
    visitor.mayRead ? web.site?.(prepared.cluster?.name) : undefined,
  );
  sendPage(
    response,
    runbookPage({ start, flow, clusters, open, past }, { now: web.clock.now(), mayRead: visitor.mayRead }),
  );
}

const CHANGED = "the runbook has changed since you opened this page; read it again";

export function startRun(web: Web, signIn: SignIn): readonly RequestHandler<Params>[] {
  const inTurn = createKeyedMutex().run;
  return handleForm<Params>(signIn, async ({ actor, fields }, { params: { id } }, response) => {
    const inputs = inputsOf(fields);
    const digest = web.catalog().get(id)?.digest ?? "";
    const result =
      fields["digest"] === digest
        ? await inTurn(id, async () => await start(web, signIn, { runbook: id, inputs, by: actor, how: fields["how"] }))
        : { ok: false as const, why: CHANGED };
    if (!result.ok) await sendRunbook(web, response, { id, given: inputs, refusal: redact(result.why) });
    else redirect(response, `/runs/${encodeURIComponent(result.runId)}${"wasOpen" in result ? "?open-already" : ""}`);
  });
}

/** An empty field is no value, so that the input's default applies. */
function inputsOf(fields: Inputs): Inputs {
  const given = Object.entries(fields).filter(([name, value]) => name.startsWith(INPUT_FIELD) && value.trim() !== "");
  return Object.fromEntries(given.map(([name, value]) => [name.slice(INPUT_FIELD.length), value.trim()]));
}

type RequestedRun = {
  readonly runbook: string;
  readonly inputs: Inputs;
  readonly by: Actor;
  readonly how: string | undefined;
};

/**
 * A second press, or a second person, is led to the run that is open. A run that matches a firing alert belongs to it,
 * as if it had been started from its card: it appears in that thread, and is notified when the alert is resolved.
 */
async function start(
  web: Web,
  signIn: SignIn,
  { how, ...wanted }: RequestedRun,
): Promise<RunResponse | (RunResponse & { wasOpen: true })> {
  const { runbook, inputs } = wanted;
  const kind = { dryRun: how !== "run" && how !== "drill", drill: how === "drill" };
  const open = await web.runs.list({ runbook, open: true, limit: MAX_RUNS });
  const same = open.find(({ run }) => run.dryRun === kind.dryRun && run.drill === kind.drill && hasInputs(run, inputs));
  if (same !== undefined) return { ok: true, runId: same.run.id, wasOpen: true };
  const alert = (how === "run" ? ((await web.alerts?.()) ?? []) : []).find(
    ({ answer }) =>
      answer?.runbook === runbook && Object.entries(answer.inputs).every(([name, value]) => inputs[name] === value),
  );
  return await signIn.runs.start({
    ...wanted,
    ...kind,
    origin: { surface: "web", ...(alert && { alertGroup: alert.group }) },
  });
}

function hasInputs({ runbook, inputs }: LoadedRun["run"], given: Inputs): boolean {
  return Object.entries(runbook.inputs).every(([name, input]) => {
    const text = Object.hasOwn(given, name) ? given[name] : undefined;
    if (text === undefined) return inputs[name] === inputDefault(input);
    const reading = readInputText(input, text);
    return reading.ok && reading.value === inputs[name];
  });
}
