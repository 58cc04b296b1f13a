import { z } from "zod";
import type { Call } from "../../config/sections/calls.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { Failure } from "../../lib/failure.ts";
import type { Json } from "../../lib/json.ts";
import { asText } from "../../vocabulary/placeholders.ts";
import {
  defineAction,
  defineCheck,
  ProgramFailure,
  type Action,
  type ActionContext,
  type Check,
  type Precondition,
  type Probe,
  type ProbedAttempt,
  type Values,
} from "../action.ts";
import { nodeRead } from "../shared/calls.ts";
import {
  identityPrecondition,
  readActivePreconditions,
  readOnlyRefusal,
  readPermittedPrecondition,
} from "../shared/preconditions.ts";
import { argvText, toProgramFailure, describeSuccess, describeExit, programFact } from "../shared/programs.ts";
import { deliver, fillHttp, httpFact, httpText, isExpected, requireHttp, unexpectedStatus } from "./http-request.ts";
import { declaredOutputs, readOutputs, parseResponse } from "./outputs.ts";
import { toProgramResponse, runProgram } from "./program.ts";
import { probeProof, PROOF_MS, proofText, readProofFact } from "./proof.ts";
import { fillArgv, fillCall, inputSchema, type FilledCall } from "./values.ts";
import { changeVault, fillRequest, mintingFor, readVault, requestText, ruleFor, rulesFor } from "./vault-request.ts";

/** Time around the call itself: to find the active node, to mint a token, to stop a program. */
const MARGIN_MS = 15_000;

/** Turns an entry under `calls` into a check if it only reads, and into an action otherwise. */
export function defineCustomCall(call: Call): Check | Action {
  const { name, danger, request, proof } = call;
  const common = { name, summary: call.description, input: inputSchema(call), output: outputSchema(call) };
  const fill = (context: ActionContext, input: object): FilledCall => fillCall(call, context, input as Values);
  if (danger === "reading")
    return defineCheck({
      ...common,
      policy: rulesFor(call, request),
      readWithinMs: call.timeout + MARGIN_MS,
      read: async (context, input) => await send(context, fill(context, input)),
    });
  // A script can exit with code 0 and have done nothing.
  const unproven = call.program === undefined ? "answer-suffices" : "people-decide";
  return defineAction({
    ...common,
    ...(danger === "notification" ? { danger: "reversible", isNotification: true } : { danger }),
    effect: call.repeatable ? "idempotent" : "once",
    policy: rulesFor(call, proof?.request),
    grants: rulesFor(call, request),
    ...(request && { minting: mintingFor(call, request) }),
    explain: (input, context) => explain(context ? fill(context, input) : { call, values: input as Values }),
    preconditions: async (context, input) => await readFacts(context, fill(context, input)),
    perform: async (context, input) => await send(context, fill(context, input)),
    probe: async (context, input, attempt) => await probe(context, fill(context, input), attempt),
    withoutProof: () => (proof === undefined ? unproven : undefined),
    describeResponse: (output) => describeResponse(call, output),
    readWithinMs: PROOF_MS + MARGIN_MS,
    performWithinMs: call.timeout * (call.deliver === undefined ? 1 : 2) + MARGIN_MS,
    verifyWithinMs: proof?.within ?? 0,
    probeTimeoutMs: PROOF_MS + MARGIN_MS,
    probeEveryMs: 2000,
  });
}

function outputSchema(call: Call): z.ZodObject {
  // Its step ends before the response comes.
  if (call.danger === "notification") return z.object({});
  const declared = declaredOutputs(call);
  if (call.program !== undefined) {
    const written = Object.keys(declared).length === 0 ? { output: z.string(), cut: z.boolean() } : {};
    return z.object({ exit_code: z.int(), ...written, ...declared });
  }
  if (call.http !== undefined || call.deliver !== undefined) return z.object({ status: z.int(), ...declared });
  return z.object({ ...(call.danger === "reading" && { found: z.boolean() }), ...declared });
}

function explain(filled: FilledCall): ReturnType<Action["explain"]> {
  const { description, proof } = filled.call;
  return {
    call: describeCall(filled).text,
    cost: description,
    proof: proof === undefined ? "None is configured: nothing verifies its effect." : `${proofText(filled, proof)}.`,
  };
}

function describeResponse({ request, program, deliver: delivery }: Call, output: Values) {
  if (program !== undefined) return describeSuccess(output);
  const summary = `answered ${asText(output["status"] ?? "")}`;
  if (request === undefined) return { text: summary };
  return { text: delivery === undefined ? "Vault accepted it" : `Vault accepted it, and the delivery was ${summary}` };
}

/** The resolved call, for people and as the value that their approval is bound to. */
export function describeCall(filled: FilledCall): { readonly text: string; readonly value: Json } {
  const { request, http, program, deliver: delivery } = filled.call;
  if (http !== undefined) {
    const resolved = fillHttp(filled, "call", http);
    return { text: httpText(resolved), value: httpFact(resolved) };
  }
  if (request === undefined) {
    const argv = fillArgv(filled, program?.argv ?? []);
    return { text: argvText(argv), value: { argv, directory: program?.directory ?? "/" } };
  }
  const resolved = fillRequest(filled, request);
  const text = `${requestText(resolved)} on the active node`;
  if (delivery === undefined) return { text, value: resolved };
  const handed = fillHttp(filled, "deliver", delivery);
  const wrapped = delivery.wrap === undefined ? "" : `, its answer wrapped for ${formatDuration(delivery.wrap)}`;
  return {
    text: `${text}${wrapped}, then ${httpText(handed)}`,
    value: { ...resolved, deliver: httpFact(handed), wrap: delivery.wrap ?? null },
  };
}

async function readFacts(context: ActionContext, filled: FilledCall): Promise<readonly Precondition[]> {
  const { request, program, proof, deliver: delivery, http } = filled.call;
  const value = { call: describeCall(filled).value, proof: proof === undefined ? null : proofText(filled, proof) };
  const programs = [program?.argv, proof?.program?.argv];
  const sent = http ?? delivery;
  const [targetFacts, ...others] = await Promise.all([
    request === undefined ? readIdentity(context) : readVaultFacts(context, filled, request),
    ...(programs.some((argv) => argv !== undefined) ? [programFact(context, programs)] : []),
    ...(sent === undefined ? [] : [readFilesFact(context, filled, sent)]),
    ...(proof === undefined ? [] : [readProofFact(context, filled, proof)]),
  ]);
  const declared = { name: "call", ok: true, value, text: `the configuration declares ${describeCall(filled).text}` };
  return [targetFacts, declared, ...others].flat();
}

async function readIdentity(context: ActionContext): Promise<Precondition> {
  return identityPrecondition(await context.cluster.identity(nodeRead(context)));
}

async function readVaultFacts(context: ActionContext, filled: FilledCall, request: NonNullable<Call["request"]>) {
  const rule = ruleFor(request, fillRequest(filled, request).path);
  const minted = mintingFor(filled.call, request).nameFor(filled.values);
  return await readActivePreconditions(context, async (active) => [
    context.cluster.operator.kind === "read-only"
      ? readOnlyRefusal(context, `make the call yourself (${describeCall(filled).text})`)
      : await readPermittedPrecondition(context, active, [rule], minted),
  ]);
}

/**
 * Checks that the request's secret and CA files are readable. This matters most for a delivery, where a missing file
 * must be noticed before Vault creates the secret.
 */
async function readFilesFact(context: ActionContext, filled: FilledCall, sent: NonNullable<Call["http"]>) {
  const lack = await requireHttp(context, filled.call).findUnreadableFile?.(fillHttp(filled, "call", sent));
  return lack === undefined ? [] : [{ name: "request", ok: false, value: null, text: lack }];
}

async function send(context: ActionContext, filled: FilledCall): Promise<Values> {
  const { request, http, program } = filled.call;
  if (request !== undefined) return await sendToVault(context, filled, request);
  if (http !== undefined) return await sendHttp(context, filled, http);
  return program === undefined ? {} : await run(context, filled, program);
}

async function sendToVault(context: ActionContext, filled: FilledCall, request: NonNullable<Call["request"]>) {
  const { call } = filled;
  const resolved = fillRequest(filled, request);
  if (call.danger === "reading") {
    const reply = await readVault(context, resolved, call.timeout);
    if (reply !== undefined) return { found: true, ...readOutputs(call, reply) };
    const lists = Object.entries(call.outputs).filter(([, { type }]) => type === "list");
    return { found: false, ...Object.fromEntries(lists.map(([name]) => [name, []])) };
  }
  const reply = await changeVault(context, call, resolved);
  const delivered = call.deliver && { status: await deliver(context, filled, call.deliver, reply) };
  return { ...delivered, ...readOutputs(call, reply) };
}

async function sendHttp(context: ActionContext, filled: FilledCall, http: NonNullable<Call["http"]>): Promise<Values> {
  const { call } = filled;
  const resolved = fillHttp(filled, "call", http);
  const { read, change } = requireHttp(context, call);
  const { status, text } = await (call.danger === "reading" ? read : change)(resolved, { signal: context.signal });
  if (!isExpected(http, status)) throw unexpectedStatus(call, resolved, status);
  return { status, ...readOutputs(call, parseResponse(text)) };
}

async function run(context: ActionContext, filled: FilledCall, program: NonNullable<Call["program"]>): Promise<Values> {
  const { call } = filled;
  const changes = call.danger !== "reading";
  const end = await runProgram(context, filled, program, { changes, timeoutMs: call.timeout });
  if (!end.timedOut && program.expect.includes(end.exitCode))
    return Object.keys(call.outputs).length === 0
      ? { exit_code: end.exitCode, output: end.output, cut: end.cut }
      : { exit_code: end.exitCode, ...readOutputs(call, toProgramResponse(end)) };
  if (changes) throw toProgramFailure(call.name, end);
  const last = end.output.trimEnd().split("\n").slice(-3).join(" / ");
  const failure: Failure = {
    reason: end.timedOut ? "timeout" : "server-error",
    retryable: true,
    message: `cannot read ${call.name}: it ${describeExit(end)}${last === "" ? "" : `, and wrote: ${last}`}; check the program, or add its exit code to \`program.expect\` in the configuration`,
  };
  throw new ProgramFailure(failure, { text: last, cut: true });
}

async function probe(context: ActionContext, filled: FilledCall, attempt: ProbedAttempt): Promise<Probe> {
  const { name, proof, deliver: delivery } = filled.call;
  if (proof === undefined)
    return { verdict: "unknown", evidence: `${name} has no proof: check whether it took effect` };
  const found = await probeProof(context, filled, proof, attempt);
  if (delivery === undefined || attempt.isAnswered === true) return found;
  // A proof checks either Vault or the receiving service, never both.
  const evidence = `${found.evidence}; that does not tell both what Vault did and whether the secret arrived`;
  return { verdict: "unknown", evidence };
}
