import { z } from "zod";
import { defineCheck } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { findRevocationList, ListInput } from "../shared/tokens.ts";

const MAX_NAMES = 50;

export const investigationList = defineCheck({
  name: "investigation.list",
  summary: "Summarise a list of tokens to revoke",
  input: ListInput,
  output: z.object({
    found: z.boolean().describe("The list exists. If not, the other values are 0 or empty."),
    count: z.int().describe("How many tokens it lists: those that were alive when it was made."),
    digest: z.string().describe("SHA-256 of the file (`sha256:…`). An approval is bound to this digest."),
    names: z.array(z.string()).describe("Number and display name of each token (`1: token-ci`), at most 50."),
    unresolved: z.int().describe("How many accessors in the audit log had no live token."),
    requests: z.int().describe("How many requests the listed tokens made in the time that was searched."),
    made_seconds: z.int().describe("How long ago the list was made."),
  }),
  sentence: (result, { list }) =>
    result.found ? `The list ${list} has ${formatCount(result.count, "token")}.` : `There is no list ${list}.`,
  policy: [],
  read: async (context, { list: name }) => {
    const found = await findRevocationList(context, name);
    if (found === undefined) return NONE;
    const { items, digest, unresolved, madeAt } = found;
    return {
      found: true,
      count: items.length,
      digest,
      names: items.slice(0, MAX_NAMES).map(({ id, displayName }) => `${id}: ${displayName}`),
      unresolved,
      requests: items.reduce((sum, { requests }) => sum + requests, 0),
      made_seconds: Math.max(0, Math.floor((context.clock.now() - madeAt) / 1000)),
    };
  },
});

const NONE = { found: false, count: 0, digest: "", names: [], unresolved: 0, requests: 0, made_seconds: 0 };
