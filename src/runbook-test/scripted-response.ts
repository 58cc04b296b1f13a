import { z } from "zod";
import type { Exec } from "../config/sections/runbook-services.ts";
import type { Json } from "../lib/json.ts";
import type { Call } from "../config/sections/calls.ts";

const REPLY = {
  status: z
    .int()
    .min(200)
    .max(599)
    .optional()
    .describe("The status code of Vault or the service; default: 200, or 204 without a body."),
  body: (z.unknown() as z.ZodType<Json>).optional().describe("What it sends: text as it is, anything else as JSON."),
  exit: z.int().min(0).max(255).optional().describe("The program's exit code; default: 0."),
  output: z.string('text in quotes, like "97"').optional().describe("What the program writes; default: nothing."),
  fails: z
    .enum(["timeout", "dropped", "unreachable"])
    .optional()
    .describe(
      "No answer comes. The call arrives and hangs (timeout), arrives and loses its connection (dropped), or never arrives (unreachable).",
    ),
};

/** The result of one request or one execution of a program. */
const Reply = z.strictObject(REPLY);
export type Reply = z.infer<typeof Reply>;

export const REPLY_KEYS = Object.keys(REPLY) as readonly (keyof Reply)[];

const Name = z.string().min(1).optional();

/** The scripted response to a custom call, to a program under `exec`, or to an HTTP probe. */
export const ScriptedResponse = z
  .strictObject({
    call: Name.describe("The name of a call under `calls` in the configuration."),
    exec: Name.describe("The name of a program under `exec` in the configuration."),
    probe: Name.describe("The `target` of an `http.probe`."),
    with: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
      .default({})
      .describe("It answers only a step that gives these values."),
    ...REPLY,
    missing: z
      .boolean()
      .optional()
      .describe("The program, or a secret file of the HTTP request, is not there, so the facts refuse the call."),
    proof: z
      .strictObject({
        before: Reply.optional().describe("Until the call has arrived."),
        after: Reply.optional().describe("Once the call has arrived, whatever its answer was."),
      })
      .optional()
      .describe("What the call's `proof`, or the program's `verify`, reads."),
    deliver: Reply.optional().describe("What the service answers to the call's `deliver`."),
  })
  .refine((response) => KINDS.filter((kind) => response[kind] !== undefined).length === 1, {
    error: "exactly one of call, exec, probe is wanted",
  });
export type ScriptedResponse = z.infer<typeof ScriptedResponse>;

const KINDS = ["call", "exec", "probe"] as const;

/** The call, program or probe that a scripted response is for. */
export type ResponseTarget = { readonly kind: (typeof KINDS)[number]; readonly name: string };

export function targetOf(response: ScriptedResponse): ResponseTarget {
  const kind = KINDS.find((each) => response[each] !== undefined) ?? "call";
  return { kind, name: response[kind] ?? "" };
}

/** The only sections of the configuration that a test reads. */
export type CustomCalls = { readonly calls: readonly Call[]; readonly exec: readonly Exec[] };
