import { z } from "zod";
import { readMounts } from "../../vault/endpoints/mounts.ts";
import { sysInFlightReq } from "../../vault/endpoints/server.ts";
import { defineCheck } from "../action.ts";
import { counted, inTime } from "../sentence.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";
import { asPrefix, mountOf, OptionalMount } from "../shared/clients/find-mount.ts";

/** Longer than generating a large key takes. */
const STUCK_SECONDS = 5;

/** These last as long as their callers want. */
const STREAMS = /(?:^|\/)sys\/(?:monitor|events\/|pprof\/|storage\/raft\/snapshot)/u;

/** A request that has not ended is in no metric and has no response in the audit log. */
export const oldestRequests = defineCheck({
  name: "vault.oldest-requests",
  summary: "Find requests that hang on the active node",
  input: z.strictObject({ mount: OptionalMount }),
  output: z.object({
    permitted: z.boolean().describe("False if the token may not read `sys/in-flight-req`."),
    mount: z.string().describe("The mount of the oldest request that hangs; empty if none does."),
    stuck: z.int().describe(`How many requests to it have waited for ${STUCK_SECONDS} s or more.`),
    callers: z.int().describe("From how many different clients they come."),
    oldest: z.string().describe("The age of the oldest, such as `44s`; empty if none hangs."),
  }),
  sentence: ({ permitted, mount, stuck, callers, oldest }) => {
    if (!permitted) return "Requests were not read: the token may not read sys/in-flight-req.";
    if (stuck === 0) return "No request hangs.";
    return `${counted(stuck, "request")} of ${counted(callers, "client")} at ${mount}, the oldest waiting for ${oldest}.`;
  },
  policy: [sysInFlightReq.path, "sys/mounts", "sys/auth"].map((path) => ({
    path,
    capabilities: ["read"],
    isOptional: true,
  })),
  read: async (context, { mount: typed }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const [requests, mounts = []] = await Promise.all([
      unlessFailed(context, async () => await active.read(sysInFlightReq, nodeRead(context)), ["denied"]),
      // A mount that is being enabled or disabled holds the lock of the table.
      unlessFailed(context, async () => await readMounts(active, "", nodeRead(context))),
    ]);
    const mountAt = (path: string): string =>
      mountOf(mounts, path)?.path ?? /^(?:auth\/)?[^/]*\/?/u.exec(path)?.[0] ?? "";
    const wanted = mountAt(asPrefix(typed));
    // The newest request is ours, so this is the present by the node's own clock.
    const now = (requests ?? []).reduce((latest, { startedAtSeconds = 0 }) => Math.max(latest, startedAtSeconds), 0);
    const hanging = (requests ?? [])
      .map(({ path, clientId, startedAtSeconds = now }) => ({ path, clientId, seconds: now - startedAtSeconds }))
      .filter(({ path, seconds }) => seconds >= STUCK_SECONDS && !STREAMS.test(path))
      .map((each) => ({ ...each, mount: mountAt(each.path) }))
      .filter(({ mount }) => wanted === "" || mount === wanted)
      .toSorted((left, right) => right.seconds - left.seconds);
    const [oldest] = hanging;
    const alike = hanging.filter(({ mount }) => mount === oldest?.mount);
    return {
      permitted: requests !== undefined,
      mount: oldest?.mount ?? "",
      stuck: alike.length,
      callers: new Set(alike.map(({ clientId }) => clientId)).size,
      oldest: oldest === undefined ? "" : inTime(oldest.seconds),
    };
  },
});
