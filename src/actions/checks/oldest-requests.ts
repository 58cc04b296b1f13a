import { z } from "zod";
import { shortList } from "../../lib/short-list.ts";
import { sysInFlightReq } from "../../vault/endpoints/server.ts";
import { defineCheck } from "../action.ts";
import { formatCount, formatSeconds } from "../sentence.ts";
import { ALL_MOUNTS_POLICY, ALL_MOUNTS_WITHIN_MS, readAllMounts, type MountInNamespace } from "../shared/all-mounts.ts";
import { nodeRead, unlessFailed } from "../shared/calls.ts";
import { asPrefix, mountOf, OptionalMount } from "../shared/clients/find-mount.ts";

/** Longer than generating a large key takes. */
const STUCK_SECONDS = 5;

/** These last as long as their callers want. */
const STREAMS = /(?:^|\/)sys\/(?:monitor|events\/|pprof\/|storage\/raft\/snapshot)/u;

/** A request that has not finished is in no metric and has no response in the audit log. */
export const oldestRequests = defineCheck({
  name: "vault.oldest-requests",
  summary: "Find requests that hang on the active node",
  input: z.strictObject({ mount: OptionalMount }),
  output: z.object({
    permitted: z.boolean().describe("False if the token may not read `sys/in-flight-req`."),
    mount: z.string().describe("The mount of the oldest request that hangs; empty if none does."),
    candidates: z
      .array(z.string())
      .describe(
        "If several namespaces have a mount of that name, these mounts: the server does not report a request's namespace. Otherwise empty.",
      ),
    stuck: z.int().describe(`How many requests to it have waited for ${STUCK_SECONDS} s or more.`),
    callers: z.int().describe("From how many different clients they come."),
    oldest: z.string().describe("The age of the oldest, such as `44s`; empty if none hangs."),
  }),
  sentence: ({ permitted, mount, candidates, stuck, callers, oldest }) => {
    if (!permitted) return "Requests were not read: the token may not read sys/in-flight-req.";
    if (stuck === 0) return "No request hangs.";
    const where = candidates.length === 0 ? mount : `one of ${shortList(candidates)}`;
    return `${formatCount(stuck, "request")} of ${formatCount(callers, "client")} at ${where}, the oldest waiting for ${oldest}.`;
  },
  policy: [{ path: sysInFlightReq.path, capabilities: ["read"], isOptional: true }, ...ALL_MOUNTS_POLICY],
  readWithinMs: ALL_MOUNTS_WITHIN_MS,
  read: async (context, { mount: typed }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const [requests, all] = await Promise.all([
      unlessFailed(context, async () => await active.read(sysInFlightReq, nodeRead(context)), ["denied"]),
      // A mount that is being enabled or disabled holds the lock of the table.
      unlessFailed(context, async () => await readAllMounts(context, active)),
    ]);
    // The newest request is ours, so this is the present by the node's own clock.
    const now = (requests ?? []).reduce((latest, { startedAtSeconds = 0 }) => Math.max(latest, startedAtSeconds), 0);
    const hanging = (requests ?? [])
      .map(({ path, clientId, startedAtSeconds = now }) => ({ path, clientId, seconds: now - startedAtSeconds }))
      .filter(({ path, seconds }) => seconds >= STUCK_SECONDS && !STREAMS.test(path))
      .flatMap((each) => locate(each.path, asPrefix(typed), all?.mounts ?? []).map((where) => ({ ...each, ...where })))
      .toSorted((left, right) => right.seconds - left.seconds);
    const [oldest] = hanging;
    const alike = hanging.filter(({ mount }) => mount === oldest?.mount);
    return {
      permitted: requests !== undefined,
      mount: oldest?.mount ?? "",
      candidates: oldest?.candidates ?? [],
      stuck: alike.length,
      callers: new Set(alike.map(({ clientId }) => clientId)).size,
      oldest: oldest === undefined ? "" : formatSeconds(oldest.seconds),
    };
  },
});

type Location = { readonly mount: string; readonly candidates: string[] };

/** Empty if the request cannot be one of the wanted mount. Its path lacks a namespace that came as a header. */
function locate(path: string, wanted: string, mounts: readonly MountInNamespace[]): readonly Location[] {
  const mountAt = (at: string): string => mountOf(mounts, at)?.path ?? /^(?:auth\/)?[^/]*\/?/u.exec(at)?.[0] ?? "";
  const fitting = mounts.filter((mount) => mayServe(mount, path)).map((mount) => mount.path);
  const candidates = fitting.length > 1 ? fitting : [];
  const mount = fitting.length === 1 ? fitting.join("") : mountAt(path);
  if (wanted === "" || mountAt(wanted) === mount) return [{ mount, candidates }];
  const listed = mountOf(mounts, wanted)?.path;
  const fits = listed === undefined ? `/${wanted}`.endsWith(`/${mountAt(path)}`) : fitting.includes(listed);
  return fits ? [{ mount: listed ?? wanted, candidates }] : [];
}

/** The header may have any leading part of the namespace. */
function mayServe({ path: mount, namespace }: MountInNamespace, path: string): boolean {
  return namespace.split("/").some((_, inHeader) => `${path}/`.startsWith(mount.split("/").slice(inHeader).join("/")));
}
