import { z } from "zod";
import type { CallProof } from "../../config/sections/calls.ts";
import { FailureError } from "../../lib/failure.ts";
import type { ActionContext, Precondition, Probe, ProbedAttempt } from "../action.ts";
import { argvText, describeExit } from "../shared/programs.ts";
import { fillHttp, httpText, isExpected, requireHttp } from "./http-request.ts";
import { isComplete, pick, parseResponse, shownValue, type CallResponse } from "./outputs.ts";
import { toProgramResponse, runProgram } from "./program.ts";
import { fillArgv, fillPlain, type FilledCall } from "./values.ts";
import { fillRequest, readVault, requestText } from "./vault-request.ts";

/** Time limit for reading a proof once. */
export const PROOF_MS = 10_000;

/** The expected state after the call, as a sentence without its full stop. */
export function proofText(filled: FilledCall, proof: CallProof): string {
  const { json, pattern, equals, changes, gone, lacks, program } = proof;
  const source = sourceText(filled, proof);
  if (gone) return `${source} finds nothing`;
  if (lacks !== undefined) return `${source} does not list ${JSON.stringify(fillPlain(filled, lacks))}`;
  if (json === undefined && pattern === undefined) return `${source} ${program ? "ends with code 0" : "succeeds"}`;
  if (changes) return `${source} gives another ${subjectOf(proof)} than before the call`;
  if (equals === undefined) return `${source} gives a ${json ?? `line that matches ${pattern}`}`;
  return `${source} gives ${JSON.stringify(fillPlain(filled, String(equals)))} as its ${subjectOf(proof)}`;
}

function subjectOf({ json }: CallProof): string {
  return json ?? "result";
}

function sourceText(filled: FilledCall, { request, http, program }: CallProof): string {
  if (request !== undefined) return requestText(fillRequest(filled, request));
  if (http !== undefined) return httpText(fillHttp(filled, "proof", { ...http, method: "GET" }));
  return argvText(fillArgv(filled, program?.argv ?? []));
}

/** `holds` is null if the proof could not be read. With `changes`, it only says that `value` was read. */
const ProofState = z.object({ holds: z.boolean().nullable(), value: z.string().nullable() });
type ProofObservation = z.infer<typeof ProofState> & { readonly evidence: string };

/**
 * Reads the proof BEFORE the call. The plan keeps the result, so that after a crash an old state is not taken for the
 * call's effect.
 */
export async function readProofFact(
  context: ActionContext,
  filled: FilledCall,
  proof: CallProof,
): Promise<Precondition> {
  const { holds, value, evidence } = await observeProof(context, filled, proof);
  const fact = { name: "proof", value: { holds, value: proof.changes ? value : null } };
  if (holds === null)
    return { ...fact, ok: !proof.changes, text: `the proof cannot be read before the call: ${evidence}` };
  if (proof.changes || !holds) return { ...fact, ok: true, text: `before the call, ${evidence}` };
  return { ...fact, ok: true, text: `the proof holds already, so it cannot show that the call was made: ${evidence}` };
}

export async function probeProof(
  context: ActionContext,
  filled: FilledCall,
  proof: CallProof,
  { facts = [], isAnswered = false }: ProbedAttempt,
): Promise<Probe> {
  const before = ProofState.safeParse(facts.find(({ name }) => name === "proof")?.value).data;
  const { holds, value, evidence } = await observeProof(context, filled, proof);
  if (holds === null) return { verdict: "unknown", evidence };
  if (proof.changes) return evaluateChange(before, { holds, value, evidence });
  if (!holds) return { verdict: "not-done", evidence };
  if (isAnswered || before?.holds === false) return { verdict: "done", evidence };
  const doubt = before?.holds === true ? "that was so before the call too" : "it could not be read before the call";
  return { verdict: "unknown", evidence: `${evidence}, but ${doubt}` };
}

function evaluateChange(before: z.infer<typeof ProofState> | undefined, { value, evidence }: ProofObservation): Probe {
  if (before === undefined || before.holds === null)
    return { verdict: "unknown", evidence: `${evidence}, but it was not read before the call` };
  if (value === before.value) return { verdict: "not-done", evidence: `${evidence}, as before the call` };
  const was = before.value === null ? "there was none" : `it was ${JSON.stringify(before.value)}`;
  return { verdict: value === null ? "unknown" : "done", evidence: `${evidence}; before the call ${was}` };
}

/** Throws only on abort. */
async function observeProof(context: ActionContext, filled: FilledCall, proof: CallProof): Promise<ProofObservation> {
  const source = sourceText(filled, proof);
  try {
    const { reply, said } = await read(context, filled, proof);
    const evidence = `${source} ${said}`;
    if (reply === "unclear") return { holds: null, value: null, evidence };
    if (proof.lacks !== undefined) return evaluateKeys(source, fillPlain(filled, proof.lacks), reply);
    if (reply === "nothing") return { holds: proof.gone, value: null, evidence };
    if (proof.json === undefined && proof.pattern === undefined) return { holds: !proof.gone, value: null, evidence };
    return evaluateValue(filled, proof, reply);
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError)) throw error;
    return { holds: null, value: null, evidence: error.message };
  }
}

/** Vault returns 404 for an empty list. */
function evaluateKeys(source: string, key: string, reply: CallResponse | "nothing"): ProofObservation {
  const keys = reply === "nothing" ? [] : pick({ json: "data.keys" }, reply);
  if (!Array.isArray(keys)) return { holds: null, value: null, evidence: `${source} gives no list as data.keys` };
  const holds = !keys.includes(key);
  return { holds, value: null, evidence: `${source} ${holds ? "does not list" : "lists"} ${JSON.stringify(key)}` };
}

function evaluateValue(filled: FilledCall, proof: CallProof, reply: CallResponse): ProofObservation {
  const [source, subject] = [sourceText(filled, proof), subjectOf(proof)];
  const value = shownValue(pick(proof, reply));
  const isCompared = proof.changes || proof.equals !== undefined;
  if (value === undefined) {
    // A field that is to be compared and is missing is more likely misspelt than a sign of no effect.
    const isUnclear = isCompared && proof.json !== undefined;
    const lack = proof.json === undefined ? `no line that matches ${proof.pattern}` : `no single value as ${subject}`;
    return { holds: isUnclear ? null : false, value: null, evidence: `${source} gives ${lack}` };
  }
  if (isCompared && !isComplete(value))
    return {
      holds: null,
      value: null,
      evidence: `the ${subject} of ${source} is too long, or too like a secret, to compare`,
    };
  const holds = proof.equals === undefined || value === fillPlain(filled, String(proof.equals));
  return { holds, value, evidence: `${source} gives ${JSON.stringify(value)} as its ${subject}` };
}

type Reading = { readonly reply: CallResponse | "nothing" | "unclear"; readonly said: string };

async function read(
  context: ActionContext,
  filled: FilledCall,
  { request, http, program }: CallProof,
): Promise<Reading> {
  if (request !== undefined) {
    const reply = await readVault(context, fillRequest(filled, request), PROOF_MS);
    return reply === undefined ? { reply: "nothing", said: "finds nothing" } : { reply, said: "succeeds" };
  }
  if (http !== undefined) {
    const httpRequest = { ...fillHttp(filled, "proof", { ...http, method: "GET" }), timeoutMs: PROOF_MS };
    const { status, text } = await requireHttp(context, filled.call).read(httpRequest, { signal: context.signal });
    const said = `is answered with ${status}`;
    if (isExpected({}, status)) return { reply: parseResponse(text), said };
    return { reply: status === 404 || status === 410 ? "nothing" : "unclear", said };
  }
  if (program === undefined) return { reply: "unclear", said: "names nothing to read" };
  const end = await runProgram(context, filled, program, { changes: false, timeoutMs: PROOF_MS });
  const said = describeExit(end);
  if (end.timedOut) return { reply: "unclear", said };
  if (end.exitCode === 0) return { reply: toProgramResponse(end), said };
  return { reply: program.notDone.includes(end.exitCode) ? "nothing" : "unclear", said };
}
