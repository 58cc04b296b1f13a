import { z } from "zod";
import { Interval } from "../../runbook/schema.ts";

/** Each one costs requests and series. */
const MAX_PREFIXES = 50;

/** It goes into a policy, where wildcards and templates would widen it. */
const KvPath = z
  .string()
  .overwrite((text) => text.trim().replaceAll(/^\/+(?:v1\/)?|\/+\*?$/gu, ""))
  .regex(
    /^(?!(?:.*\/)?(?:\.{0,2}|\+)(?:\/|$))[^*"`\\{}\t\r\n]+$/u,
    "a path of whole names such as secret/shop, without wildcards, quotes, braces or empty parts",
  );

const RotationRule = z.strictObject({
  prefix: KvPath.describe("A prefix or one secret of KV version 2, as `vault kv` takes it: `secret/shop`."),
  maxAge: Interval.describe("A secret is overdue once its current version is this old: `90d`."),
  mount: KvPath.optional().describe("The mount, if its path has a slash; default: the first part of `prefix`."),
  namespace: KvPath.optional().describe("The mount's namespace, below the cluster's."),
});

export const CLIENTS_KEYS = {
  secrets: z
    .array(RotationRule)
    .max(MAX_PREFIXES)
    .optional()
    .describe("KV secrets that must be rotated. Only metadata is read. Of overlapping prefixes, the longest decides."),
};
