import { z } from "zod";
import { Interval } from "../../runbook/schema.ts";
import { checkHttpClient, HTTP_CLIENT_KEYS } from "./http-client.ts";
import { baseUrlWithout, LowerCaseName } from "./values.ts";

const PrometheusUrl = baseUrlWithout(
  /\/api\/v1(?:\/query(?:_range)?)?\/*$/u,
  "it points into the API, and sealwatch appends /api/v1 itself; end it before /api",
);

/** Queried by the checks `prometheus.query` and `prometheus.query-range`. */
export const Prometheus = z
  .strictObject({
    url: PrometheusUrl.describe("Its address, including any path before `/api`; Thanos and Mimir work too."),
    ...HTTP_CLIENT_KEYS,
    timeout: Interval.prefault("5s").describe("How long one query may take."),
  })
  .superRefine(checkHttpClient);
export type Prometheus = z.infer<typeof Prometheus>;

const ProbedUrl = z.url({ protocol: /^https?$/u, abort: true }).refine((text) => {
  const { username, password } = new URL(text);
  return username === "" && password === "";
}, "an address without user and password; use basicAuth");

/** A URL for the check `http.probe`. Redirects are not followed. */
export const Probe = z
  .strictObject({
    name: LowerCaseName.describe("Name that runbooks use for it."),
    url: ProbedUrl.describe("URL to request with GET."),
    ...HTTP_CLIENT_KEYS,
    timeout: Interval.prefault("3s").describe("Timeout of the request."),
  })
  .superRefine(checkHttpClient);
export type Probe = z.infer<typeof Probe>;

export function atLeastOneSecondAtMost(seconds: number) {
  return Interval.refine((milliseconds) => milliseconds <= seconds * 1000, `a time of at most ${seconds}s is wanted`);
}

/** A placeholder must be a whole argument. Free text never gets into a command line. */
const EXEC_PLACEHOLDERS = ["{node}", "{cluster}", "{address}"] as const;

const Argument = z.string().superRefine((text, context) => {
  const held = text.match(/\{[a-z]+\}/gu) ?? [];
  const known: readonly string[] = EXEC_PLACEHOLDERS;
  if (held.length === 0 || known.includes(text)) return;
  context.addIssue({
    code: "custom",
    message: `"${text}" is refused: a placeholder is a whole argument, one of ${known.join(", ")}`,
  });
});

/** The arguments are passed as they are, without a shell. */
const Argv = z
  .array(Argument)
  .min(1)
  .max(100)
  .refine(
    ([program = ""]) => program.startsWith("/") && !program.includes("{"),
    "a list that starts with the program's absolute path",
  );

const Verify = z.strictObject({
  argv: Argv.describe(
    "Program that checks for the effect and changes nothing; exit code 0 means that the effect is there.",
  ),
  notDone: z
    .array(z.int().min(1).max(255))
    .default([])
    .describe("Exit codes that mean the effect is certainly not there; any other failure means unknown."),
  timeout: atLeastOneSecondAtMost(20).prefault("10s").describe("Timeout of one check; at most 20s."),
});

/** A program for the action `exec.run`. */
export const Exec = z.strictObject({
  name: LowerCaseName.describe("Name that runbooks use for it."),
  description: z.string().min(1).describe("What it does; shown to approvers."),
  argv: Argv.describe(
    "Absolute path of the program, then its arguments; {node}, {cluster} and {address} are replaced by configured values. No shell.",
  ),
  clusters: z.array(z.string().min(1)).min(1).optional().describe("Clusters for which it may be run; default: all."),
  directory: z.string().startsWith("/").default("/").describe("Its working directory."),
  timeout: atLeastOneSecondAtMost(540)
    .prefault("60s")
    .describe("After this time the program and its children are killed; at most 9m."),
  verify: Verify.optional().describe("How to check its effect; without it, a person has to confirm the effect."),
});
export type Exec = z.infer<typeof Exec>;

/** `sealwatch audit-log search --list` writes lists of tokens to revoke here, and runbooks read them. */
export const Investigations = z.strictObject({
  directory: z
    .string()
    .min(1)
    .describe(
      "Directory of lists for `vault.revoke-list`, with a folder for each cluster. The lists contain accessors in plain text, so only sealwatch should be able to read it.",
    ),
});
export type Investigations = z.infer<typeof Investigations>;
