import { z } from "zod";
import { trimTrailingSlashes } from "../../../lib/slashes.ts";
import { keyOf } from "../../../diagnosis/outcomes/counters.ts";
import { readMounts, type Mount } from "../../../vault/endpoints/mounts.ts";
import type { VaultNode } from "../../../vault/node.ts";
import type { ActionContext } from "../../action.ts";
import { readAllMounts } from "../all-mounts.ts";
import { nodeRead, unlessFailed } from "../calls.ts";

export const MountInput = z.string().describe("A mount, such as `database` or `auth/kubernetes/`, or a path below it.");

export const OptionalMount = z
  .string()
  .default("")
  .describe("Only this mount, or the mount of this path; default: all.");

/** `/v1/database/creds/app` becomes `database/creds/app/`. Empty stays empty. */
export function asPrefix(input: string): string {
  const path = trimTrailingSlashes(input.trim().replace(/^\/*(?:v1\/)?/u, ""));
  return path === "" ? "" : `${path}/`;
}

/**
 * The mount that serves a path. People also leave out the `auth/` of an auth method, and the metrics write a child
 * namespace's `team/kv/` as `team_kv`.
 */
export function mountOf(mounts: readonly Mount[], input: string): Mount | undefined {
  const wanted = asPrefix(input);
  return (
    mounts.find(({ path }) => wanted.startsWith(path)) ??
    mounts.find(({ path }) => `auth/${wanted}`.startsWith(path)) ??
    mounts.find(({ path }) => keyOf(path) === keyOf(wanted))
  );
}

/** Searches child namespaces only if the cluster's own has no such mount. `unread`: the token may not list mounts. */
export async function findMount(
  context: ActionContext,
  active: VaultNode,
  input: string,
): Promise<Mount | "none" | "unread"> {
  const own = await unlessFailed(context, async () => await readMounts(active, "", nodeRead(context)), ["denied"]);
  if (own === undefined) return "unread";
  const found = mountOf(own, input);
  if (found !== undefined) return found;
  const { mounts, unread } = await readAllMounts(context, active);
  const mayBeHidden =
    unread.length > 0 &&
    asPrefix(input)
      .replace(/^auth\//u, "")
      .split(/[/_]/u).length > 2;
  return mountOf(mounts, input) ?? (mayBeHidden ? "unread" : "none");
}
