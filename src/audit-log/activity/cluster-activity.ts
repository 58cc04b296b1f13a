import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { AuditEntry } from "../audit-entry.ts";
import type { Change } from "./change.ts";

export type Activity = {
  /** The newest first. */
  readonly changes: readonly Change[];
  /** The oldest record that was read; undefined if there was none. */
  readonly since: Timestamp | undefined;
};

export type ActivityRecords = {
  readonly get: (key: string) => Promise<string | undefined>;
  readonly put?: (key: string, text: string) => Promise<unknown>;
};

export type ActivityOptions = { readonly cluster: string; readonly clock: Clock };

export class ClusterActivity {
  constructor(_options: ActivityOptions) {}
  add(_entry: AuditEntry, _node: string): void {}
  async sync(_records: ActivityRecords): Promise<void> {}
  current(): Activity {
    return { changes: [], since: undefined };
  }
}
