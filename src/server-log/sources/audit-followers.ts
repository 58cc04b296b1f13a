import { z } from "zod";
import type { ClusterActivity } from "../../audit-log/activity/cluster-activity.ts";
import { AuditSink } from "../../audit-log/audit-sink.ts";
import type { AuditSource, ClusterAudit } from "../../audit-log/cluster-audit.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { parseJson } from "../../lib/json.ts";
import type { ClusterLogs } from "../node-log.ts";
import { openAuditFile, readAuditFiles, type AuditFile, type ReadOptions } from "./audit-files.ts";
import { createAuditStream, type AuditStream } from "./audit-stream.ts";
import type { LogTarget, LogTargets } from "./log-followers.ts";

/** Files are read every second, so less than this is no lag. */
const MIN_LAG_MS = 2500;

/** How long other processes are told about dropped records. */
const SHARE_DROPS_MS = 3_600_000;

const Shared = z.object({
  lastRecordAt: z.number().optional(),
  lagMs: z.number(),
  isPushed: z.literal(true).optional(),
  dropped: z.number(),
  droppedAt: z.number().optional(),
});
type Shared = z.infer<typeof Shared>;
const StoredSources = z.array(z.tuple([z.string(), Shared]));

/** Feeds the audit logs of one cluster's nodes into its activity. It reads files; pods and shippers get a sink. */
export class AuditFollowers {
  readonly activity: ClusterActivity;
  readonly #clock: Clock;
  /** By path, because nodes on one host may write to the same file. */
  readonly #files = new Map<string, AuditFile>();
  readonly #streams = new Map<string, AuditStream>();
  #targets: LogTargets = new Map();
  #stored: ReadonlyMap<string, Shared> = new Map();
  #isReadOnly = false;
  #reading: Promise<void> | undefined;

  constructor(activity: ClusterActivity, clock: Clock) {
    this.activity = activity;
    this.#clock = clock;
  }

  /** Joins a read that is under way. Never throws. */
  async refresh(targets: LogTargets, options: Omit<ReadOptions, "clock">): Promise<void> {
    this.#targets = targets;
    for (const node of this.#streams.keys()) if (!targets.has(node)) this.#streams.delete(node);
    this.#reading ??= readAuditFiles(this.#openFiles(), { ...options, clock: this.#clock }).finally(() => {
      this.#reading = undefined;
    });
    await this.#reading;
  }

  /** Where a shipper's lines for this node go. Its file takes precedence over them, and they do over its pod. */
  sinkFor(node: string): AuditSink {
    const stream = this.#streamOf(node);
    stream.isPushed = true;
    return stream.sink;
  }

  podStreamFor(node: string): AuditStream | undefined {
    const stream = this.#targets.get(node)?.source === "pod" ? this.#streamOf(node) : undefined;
    return stream?.isPushed ? undefined : stream;
  }

  /** Undefined if no file is configured, and no record has arrived. A pod's errors are those of its server's log. */
  current(serverLogs?: ClusterLogs["nodes"]): ClusterAudit | undefined {
    const all = [...this.#targets].map(
      ([node, target]) => [node, this.#sourceOf(node, target, serverLogs?.get(node)?.error)] as const,
    );
    const hasArrived = all.some(([, each]) => (each.lastRecordAt ?? each.droppedAt) !== undefined);
    const sources = new Map(all.filter(([, { source }]) => hasArrived || source === "file"));
    return sources.size === 0 ? undefined : { sources, activity: this.activity.current() };
  }

  /** Takes in the stored state of the sources, and returns the text to store. */
  merge(text: string | undefined, isReadOnly: boolean): string {
    this.#stored = new Map(StoredSources.safeParse(parseJson(text ?? "")).data);
    this.#isReadOnly = isReadOnly;
    if (this.#targets.size === 0) return text ?? "[]";
    const all = [...this.#targets].map(
      ([node, target]) => [node, this.#withStored(node, this.#own(node, target))] as const,
    );
    return JSON.stringify(all.filter(([, each]) => (each.lastRecordAt ?? each.droppedAt) !== undefined));
  }

  /** The next `refresh` opens the files again, and goes on where this one ended. */
  async close(): Promise<void> {
    await this.#reading;
    await Promise.all([...this.#files.values()].map(async ({ file }) => await file.close()));
  }

  #streamOf(node: string): AuditStream {
    const stream =
      this.#streams.get(node) ??
      createAuditStream(this.#clock, (entry) => {
        if (this.#targets.get(node)?.source !== "file") this.activity.add(entry, node);
      });
    this.#streams.set(node, stream);
    return stream;
  }

  #openFiles(): readonly AuditFile[] {
    const unused = new Map(this.#files);
    for (const [node, target] of this.#targets) {
      if (target.source !== "file") continue;
      unused.delete(target.name);
      if (this.#files.has(target.name)) continue;
      const sink = new AuditSink(this.#clock, (entry, at) => this.activity.add(entry, node, at));
      this.#files.set(target.name, openAuditFile(target.name, sink));
    }
    for (const [path, { file }] of unused) {
      this.#files.delete(path);
      void file.close();
    }
    return [...this.#files.values()];
  }

  /** A command in a terminal also reports what the server has dropped. */
  #sourceOf(node: string, target: LogTarget, podError: string | undefined): AuditSource {
    const own = this.#own(node, target);
    const merged = this.#withStored(node, own);
    const { dropped } = this.#isReadOnly ? merged : own;
    const { lastRecordAt, lagMs, isPushed } = target.source === "file" ? own : merged;
    const state = { lastRecordAt, lagMs, dropped, droppedAt: merged.droppedAt };
    if (target.source === "file") {
      const { error, isMissing } = this.#files.get(target.name) ?? {};
      return { ...state, source: "file", error, ...(isMissing && { isMissing }) };
    }
    return target.source === "push" || isPushed
      ? { ...state, source: "push" }
      : { ...state, source: "pod", error: podError };
  }

  #own(node: string, target: LogTarget): Shared {
    const reader = target.source === "file" ? this.#files.get(target.name) : this.#streams.get(node);
    if (reader === undefined) return { lagMs: 0, dropped: 0 };
    const { lastRecordAt, dropped, droppedAt } = reader.sink;
    const lagMs = "file" in reader ? this.#clock.now() - (reader.readUpTo ?? Infinity) : reader.lagMs();
    return {
      lastRecordAt,
      lagMs: lagMs < MIN_LAG_MS ? 0 : lagMs,
      dropped,
      droppedAt,
      isPushed: this.#streams.get(node)?.isPushed,
    };
  }

  #withStored(node: string, own: Shared): Shared {
    const stored = this.#stored.get(node) ?? own;
    const { lastRecordAt, lagMs, isPushed } = isAfter(stored.lastRecordAt, own.lastRecordAt) ? stored : own;
    const recent = isAfter(stored.droppedAt, this.#clock.now() - SHARE_DROPS_MS) ? stored : own;
    const { droppedAt } = isAfter(recent.droppedAt, own.droppedAt) ? recent : own;
    return { lastRecordAt, lagMs, isPushed, dropped: Math.max(own.dropped, recent.dropped), droppedAt };
  }
}

function isAfter(one: Timestamp = 0, other: Timestamp = 0): boolean {
  return one > other;
}
