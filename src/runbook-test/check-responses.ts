import { inputSchema } from "../actions/own/values.ts";
import type { DocumentPath } from "../lib/document/positions.ts";
import { suggestion } from "../lib/nearest.ts";
import type { Call } from "../config/sections/calls.ts";
import {
  REPLY_KEYS,
  targetOf,
  type ScriptedResponse,
  type CustomCalls,
  type Reply,
  type ResponseTarget,
} from "./scripted-response.ts";
import type { Change } from "./change.ts";
import type { RunbookTestFile } from "./test-file.ts";

export type Problem = { readonly path: DocumentPath; readonly rule: string; readonly message: string };

/** Finds responses that could never be used: for unknown names, for parts that a call lacks, or with another transport's keys. */
export function checkResponses(file: RunbookTestFile, own: CustomCalls): readonly Problem[] {
  const list = (responses: readonly ScriptedResponse[] | undefined, at: DocumentPath): readonly Problem[] =>
    (responses ?? []).flatMap((response, index) => checkResponse(response, [...at, "answers", index], own));
  const changes = (all: readonly Change[] | undefined, at: DocumentPath): readonly Problem[] =>
    (all ?? []).flatMap(({ answers: responses }, index) => list(responses, [...at, index]));
  return [
    ...list(file.answers, []),
    ...changes(file.cluster.faults, ["cluster", "faults"]),
    ...file.tests.flatMap((test, index) => [
      ...list(test.answers, ["tests", index]),
      ...changes(test.cluster.faults, ["tests", index, "cluster", "faults"]),
      ...test.changes.flatMap((change, position) => changes(change.do, ["tests", index, "changes", position, "do"])),
    ]),
  ];
}

type Transport = "request" | "program" | "probe";

/** The parts of a call that can have a response; an absent part does not exist. */
type CallParts = {
  readonly inputs: readonly string[];
  readonly call: Transport;
  readonly proof: Transport | undefined;
  readonly deliver: Transport | undefined;
  /** Its preconditions look for a program or a secret file. */
  readonly hasFiles: boolean;
};

function checkResponse(response: ScriptedResponse, at: DocumentPath, own: CustomCalls): readonly Problem[] {
  const subject = targetOf(response);
  const { name } = subject;
  const parts = partsOf(subject, own);
  if (parts === undefined) return [unknownName(subject, at, own)];
  const lacks = (part: "proof" | "deliver"): readonly Problem[] =>
    response[part] !== undefined && parts[part] === undefined
      ? [{ path: [...at, part], rule: "answer", message: `${name} has no ${part} to answer; remove this` }]
      : [];
  return [
    ...Object.keys(response.with)
      .filter((input) => !parts.inputs.includes(input))
      .map((input) => ({
        path: [...at, "with", input],
        rule: "unknown-input",
        message: `${name} has no input "${input}"${suggestion(input, parts.inputs)}`,
      })),
    ...(response.missing === undefined || parts.hasFiles
      ? []
      : [
          {
            path: [...at, "missing"],
            rule: "answer",
            message: `${name} has no precondition about a program or a file; remove this`,
          },
        ]),
    ...lacks("proof"),
    ...lacks("deliver"),
    ...checkReply(response, parts.call, at),
    ...checkReply(response.proof?.before, parts.proof, [...at, "proof", "before"]),
    ...checkReply(response.proof?.after, parts.proof, [...at, "proof", "after"]),
    ...checkReply(response.deliver, parts.deliver, [...at, "deliver"]),
  ];
}

function partsOf({ kind, name }: ResponseTarget, { calls, exec }: CustomCalls): CallParts | undefined {
  if (kind === "probe") return { inputs: [], call: "probe", proof: undefined, deliver: undefined, hasFiles: false };
  if (kind === "exec") {
    const found = exec.find((each) => each.name === name);
    return (
      found && {
        inputs: ["node"],
        call: "program",
        proof: found.verify && "program",
        deliver: undefined,
        hasFiles: true,
      }
    );
  }
  const call = calls.find((each) => each.name === name);
  if (call === undefined) return undefined;
  const { proof, deliver } = call;
  const hasFiles = call.danger !== "reading" && (call.program ?? call.http ?? deliver ?? proof?.program) !== undefined;
  return {
    inputs: Object.keys(inputSchema(call).shape),
    call: transportOf(call),
    proof: proof && transportOf(proof),
    deliver: deliver && "request",
    hasFiles,
  };
}

function transportOf({ program }: Call | NonNullable<Call["proof"]>): Transport {
  return program === undefined ? "request" : "program";
}

function unknownName({ kind, name }: ResponseTarget, at: DocumentPath, own: CustomCalls): Problem {
  const section = kind === "exec" ? "exec" : "calls";
  const known = own[section].map((each) => each.name);
  const message =
    known.length === 0
      ? `nothing is declared under ${section} here; name the configuration that has "${name}", with \`config: FILE\` in this file or --config`
      : `the configuration has no "${name}" under ${section}${suggestion(name, known)}`;
  return { path: [...at, kind], rule: "unknown-call", message };
}

const TRANSPORT_KEYS: Readonly<Record<Transport, { readonly keys: readonly (keyof Reply)[]; readonly rule: string }>> =
  {
    request: { keys: ["status", "body", "fails"], rule: "a request is answered with `status` and `body`" },
    program: { keys: ["exit", "output", "fails"], rule: "a program answers with `exit` and `output`" },
    probe: { keys: ["status", "fails"], rule: "a probe reads only `status`" },
  };

function checkReply(reply: Reply | undefined, wire: Transport | undefined, at: DocumentPath): readonly Problem[] {
  if (reply === undefined || wire === undefined) return [];
  const problem = (key: keyof Reply, message: string): Problem => ({ path: [...at, key], rule: "answer", message });
  const { keys, rule } = TRANSPORT_KEYS[wire];
  const given = REPLY_KEYS.filter((key) => reply[key] !== undefined);
  const unfit = given.filter((key) => !keys.includes(key));
  if (unfit.length > 0) return unfit.map((key) => problem(key, `\`${key}\` does not fit here: ${rule}`));
  if (reply.fails === undefined) return [];
  if (wire === "program" && reply.fails !== "timeout")
    return [problem("fails", "a program has no connection; write `fails: timeout`, or an `exit` code")];
  // A program may have written something before it hangs.
  return given
    .filter((key) => key !== "fails" && key !== "output")
    .map((key) => problem(key, `with \`fails\` no answer comes; remove \`${key}\` or \`fails\``));
}
