import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { revokeAllSessions } from "../../people/identity/sessions.ts";
import { replay } from "../engine/evolve.ts";
import { afterRestore } from "../engine/restored.ts";
import { summarize } from "../runner/timeline.ts";
import { RESTORED, type Store } from "./store.ts";

/** Voids the approvals and sessions of a restored store. After a crash, the next process to open the store does it. */
export async function settleRestore({ runs, records }: Store, at: Timestamp): Promise<void> {
  await records.put(RESTORED.key, RESTORED.value);
  for (const { id } of await runs.list({ open: true, limit: Number.MAX_SAFE_INTEGER })) {
    const stored = await runs.read(id).catch(skipCorrupt);
    const run = replay(stored.map(({ event }) => event));
    if (run.status !== "open") continue;
    const events = afterRestore(run, at);
    const after = replay(events, run);
    if (after.status !== "none") await runs.append(id, stored.length, events, summarize(after));
  }
  await revokeAllSessions(records, at);
  await records.put(RESTORED.key, "settled");
}

/** A run that cannot be read makes no call either. */
function skipCorrupt(error: unknown): readonly never[] {
  if (toFailure(error).reason === "invalid-answer") return [];
  throw error;
}
