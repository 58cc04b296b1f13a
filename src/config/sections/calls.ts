import { z } from "zod";
import type { Json } from "../../lib/json.ts";
import { Interval } from "../../runbook/schema.ts";
import { AnswerSpec } from "../../runbook/input-schema.ts";
import { Headers, HTTP_CLIENT_KEYS } from "./http-client.ts";
import { atLeastOneSecondAtMost } from "./runbook-services.ts";

const CallName = z
  .string()
  .max(63)
  .regex(/^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/u, "a lower-case name with dashes and without a dot, like rotate-root");

/** Expressions read these names (`result.user_name`), so they are identifiers. */
const FieldName = z.string().regex(/^[a-z][a-z0-9_]*$/u, "a lower-case name with underscores, like role_name");

const about = { description: z.string().optional().describe("What it is.") };
const [NodeValue, StringValue, EnumValue, IntValue, DurationValue, BoolValue] = AnswerSpec.options;

const CallInput = z.discriminatedUnion("type", [
  NodeValue.extend(about),
  StringValue.extend(about),
  EnumValue.extend(about),
  IntValue.extend(about),
  DurationValue.extend(about),
  BoolValue.extend(about),
]);

/** Between `[` and `]` or `{` and `}`, YAML reads a bare `{name}` as a map. */
const Text = z.string('text in quotes, like "{name}" or "30"');

const Body = z
  .record(z.string(), z.unknown() as z.ZodType<Json>)
  .optional()
  .describe('Sent as JSON. A value that is one placeholder, like "{days}", keeps the type of its input.');

const VaultPath = Text.min(1).describe("Path below /v1/, like `database/rotate-root/{database}`.");
const Query = z.record(z.string(), Text).optional().describe("Parameters after the `?`.");

const VaultRequest = z.strictObject({
  method: z.enum(["GET", "LIST", "POST", "PUT", "DELETE"]).default("GET").describe("The request's method."),
  path: VaultPath,
  query: Query,
  body: Body,
  sudo: z.boolean().default(false).describe("The path needs the capability `sudo`."),
});

const target = {
  url: Text.min(1).describe("The address. Placeholders may stand in its path and query, never in its host."),
  ...HTTP_CLIENT_KEYS,
  headers: Headers.default({}),
};

const Statuses = z
  .array(z.int().min(200).max(599))
  .min(1)
  .optional()
  .describe("Status codes that mean success; default: 200 to 299. No redirect is followed.");

const HttpRequest = z.strictObject({
  method: z.enum(["GET", "POST", "PUT", "PATCH", "DELETE"]).default("GET").describe("The request's method."),
  ...target,
  body: Body,
  expect: Statuses,
});

const Delivery = z.strictObject({
  method: z.enum(["POST", "PUT", "PATCH"]).default("POST").describe("The request's method."),
  ...target,
  body: Body.unwrap().describe('Sent as JSON. "{answer.data.secret_id}" stands for that field of Vault\'s answer.'),
  expect: Statuses,
  wrap: Interval.optional().describe(
    'Vault answers with a wrapping token that lives this long; send it as "{answer.wrap_info.token}".',
  ),
});

const program = {
  argv: z
    .array(Text)
    .min(1)
    .max(100)
    .describe("Absolute path of the program, then its arguments. A placeholder is a whole argument. No shell."),
  directory: z.string().startsWith("/").default("/").describe("Its working directory."),
};

const Program = z.strictObject({
  ...program,
  expect: z.array(z.int().min(0).max(255)).min(1).default([0]).describe("Exit codes that mean success."),
});

const picked = {
  json: z
    .string()
    .regex(/^[^\s.$[\]]+(?:\.[^\s.[\]]+)*$/u, "names and list positions with dots between them, like data.keys.0")
    .optional()
    .describe("A field of the JSON answer, like `data.latest_version`."),
  pattern: z
    .string()
    .min(1)
    .optional()
    .describe("Regular expression for a line of the answer; its first group, or else the match, is the value."),
};

const Output = z.strictObject({
  type: z.enum(["string", "int", "number", "bool", "list"]).default("string").describe("A list holds texts."),
  ...picked,
  optional: z.boolean().default(false).describe("The answer may lack it; test it with `has()`."),
  ...about,
});

const Proof = z.strictObject({
  request: z
    .strictObject({
      method: z.enum(["GET", "LIST"]).default("GET").describe("The request's method."),
      path: VaultPath,
      query: Query,
      sudo: VaultRequest.shape.sudo,
    })
    .optional()
    .describe("A read of Vault, with the token for reading."),
  http: z.strictObject(target).optional().describe("An HTTP GET."),
  program: z
    .strictObject({
      ...program,
      notDone: z
        .array(z.int().min(1).max(255))
        .default([])
        .describe("Exit codes that mean the effect is certainly not there; any other failure means unknown."),
    })
    .optional()
    .describe("A program that changes nothing, and exits with code 0."),
  ...picked,
  equals: z
    .union([z.string(), z.number(), z.boolean()])
    .optional()
    .describe("The value must be this; placeholders are filled in."),
  changes: z.boolean().default(false).describe("The value must differ from the one before the call."),
  gone: z.boolean().default(false).describe("The request must be answered with 404."),
  lacks: z.string().min(1).optional().describe("A LIST request must not give this key; placeholders are filled in."),
  within: Interval.prefault("30s").describe("How long the effect may take to show."),
});

/** A check or an action that the administrator declares. `checkCalls` has the rules that span several keys. */
export const Call = z.strictObject({
  name: CallName.describe("Name that runbooks use after `do`, `check` or `wait`."),
  description: z.string().min(1).describe("What it does and what that costs; shown to approvers."),
  danger: z
    .enum(["reading", "notification", "reversible", "disruptive", "destructive"])
    .describe(
      "`reading` makes it a check, and `notification` an HTTP request that tells another service about a run. Neither needs approval. The others decide its gate.",
    ),
  inputs: z
    .record(FieldName, CallInput)
    .default({})
    .describe("What a step gives under `with`, typed like a runbook's inputs, and used as `{name}`."),
  request: VaultRequest.optional().describe("A request to Vault's active node."),
  http: HttpRequest.optional().describe("A request to another service."),
  program: Program.optional().describe("A program on sealwatch's machine."),
  deliver: Delivery.optional().describe("Hands a secret from Vault's answer to another service, without storing it."),
  outputs: z
    .record(FieldName, Output)
    .default({})
    .describe("What is kept of the answer: each has a `type`, and `json` or `pattern`."),
  proof: Proof.optional().describe("What is read afterwards to see the effect."),
  clusters: z.array(z.string().min(1)).min(1).optional().describe("Clusters for which it may be used; default: all."),
  timeout: atLeastOneSecondAtMost(540).prefault("30s").describe("Time limit of the call; at most 9m."),
  repeatable: z
    .boolean()
    .default(false)
    .describe("Twice does no harm: if the proof finds no effect after a crash, it is repeated on the same approval."),
});
export type Call = z.infer<typeof Call>;
export type CallProof = z.infer<typeof Proof>;
export type CallOutput = z.infer<typeof Output>;
