import type { AuditEntry } from "../../../src/audit-log/audit-entry.ts";
import { AuditFollowers } from "../../../src/server-log/sources/audit-followers.ts";
import { T0 } from "../samples.ts";

type Sample = { at?: number; product?: string; type?: string; bytes?: number };

/** Vault sorts the keys; OpenBao begins with the time and the type. */
export function record(
  path: string,
  { at = T0, product = "vault", type = "response", bytes = 0 }: Sample = {},
): string {
  const head = { time: new Date(at).toISOString(), type };
  const response = type === "response" ? { data: { http_status_code: 404, keys: ["k".repeat(bytes)] } } : undefined;
  const body = { auth: { display_name: "app" }, request: { id: path, operation: "read", path }, response };
  return JSON.stringify(product === "vault" ? { ...body, ...head } : { ...head, ...body });
}

/** Followers whose activity only lists what it is given. */
export function createFollowers() {
  const state = { now: T0, onAdd: (_entry: AuditEntry) => {} };
  const added: { path: string; node: string; at: number }[] = [];
  const add = (entry: AuditEntry, node: string) => {
    added.push({ path: entry.request.path as string, node, at: Date.parse(entry.time as string) });
    state.onAdd(entry);
  };
  const clock = { now: () => state.now };
  const followers = new AuditFollowers({ add, current: () => ({}) } as never, clock);
  const source = (node: string) => followers.current()?.sources.get(node);
  return { state, clock, added, followers, source, paths: () => added.map(({ path }) => path) };
}
