import { z } from "zod";
import { toFailure } from "../../lib/failure.ts";
import { sysMonitor } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { ALL_MOUNTS_POLICY, ALL_MOUNTS_WITHIN_MS } from "../shared/all-mounts.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";
import { asPrefix, findMount, OptionalMount } from "../shared/clients/find-mount.ts";
import { causeIn, groupLog, LOG_CAUSES } from "../shared/clients/log-groups.ts";
import { unlessHidden } from "../shared/hidden-log.ts";

const MAX_GROUPS = 5;

/** Often the only place that says why a plugin refuses a valid client. */
export const serverLog = defineCheck({
  name: "vault.server-log",
  summary: "Listen to the active node's log for failures",
  input: z.strictObject({
    mount: OptionalMount,
    seconds: z.int().min(1).max(30).default(8).describe("How long to listen."),
  }),
  output: z.object({
    permitted: z.boolean().describe("False if the token may not read `sys/monitor`."),
    error: z
      .string()
      .describe("The most frequent failure of `mount`, or without it of the node, redacted; empty if there is none."),
    count: z.int().describe("How often that was logged."),
    cause: z.enum([...LOG_CAUSES, ""]).describe("What its words point to; empty without `error`."),
    groups: z
      .array(z.string())
      .describe(`Up to ${MAX_GROUPS} failures of the node with their counts, the mount's first.`),
  }),
  sentence: ({ permitted, groups }, { seconds }) => {
    if (!permitted) return "The log was not read: the token may not read sys/monitor.";
    return groups.length === 0 ? `No failure was logged in ${formatCount(seconds, "second")}.` : groups.join("\n");
  },
  policy: [{ path: sysMonitor.path, capabilities: ["read"], isOptional: true }, ...ALL_MOUNTS_POLICY],
  readWithinMs: ALL_MOUNTS_WITHIN_MS,
  read: async (context, { mount: typed, seconds }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const path = asPrefix(typed);
    const found = path === "" ? undefined : await findMount(context, active, path);
    const mount = typeof found === "string" ? { path, accessor: "" } : found;
    const log = await unlessFailed(context, async () => await listen(context, active, seconds), ["denied"]);
    const groups = groupLog(log ?? "", mount);
    const first = groups.find(({ isOfMount }) => isOfMount || mount === undefined);
    return {
      permitted: log !== undefined,
      error: unlessHidden(context, first === undefined ? [] : [first.text]).join(""),
      count: first?.count ?? 0,
      cause: first === undefined ? "" : causeIn(first.text),
      groups: unlessHidden(
        context,
        groups.slice(0, MAX_GROUPS).map(({ count, text }) => `${count} × ${text}`),
      ),
    } as const;
  },
});

/** The stream never ends by itself, so its time limit or its size limit is the usual end. */
async function listen({ signal }: ActionContext, active: VaultNode, seconds: number): Promise<string> {
  const { body } = await active.stream(sysMonitor, { signal, timeoutMs: seconds * 1000 });
  const decoder = new TextDecoder();
  let log = "";
  try {
    for await (const chunk of body) log += decoder.decode(chunk, { stream: true });
  } catch (error) {
    if (signal.aborted || !["timeout", "too-large"].includes(toFailure(error).reason)) throw error;
  }
  return log;
}
