import { z } from "zod";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { parseJson } from "../../lib/json.ts";
import type { ClusterLogs, NodeLog } from "../node-log.ts";
import { LogSummary, mergeSummaries } from "../summary.ts";
import type { AuditStream } from "./audit-stream.ts";
import { followFile } from "./file-source.ts";
import { createLogSink, type LogSink, type LogSource } from "./log-source.ts";
import { followPod, type PodReader } from "./pod-source.ts";

/** Where one node's log comes from. `name` is the file's or the pod's. */
export type LogTarget =
  | { readonly source: "file"; readonly name: string }
  | { readonly source: "pod"; readonly name: string; readonly pods: PodReader }
  | { readonly source: "push" };

export type LogTargets = ReadonlyMap<string, LogTarget>;

type AuditOf = (node: string) => AuditStream | undefined;

type Follower = {
  readonly id: string;
  readonly sink: LogSink;
  readonly read: LogSource;
  readonly close?: () => Promise<void>;
  dueAt: Timestamp;
  reading?: Promise<void> | undefined;
  error?: string | undefined;
};

const EVERY_MS = { file: 1000, pod: 5000 } as const;

/** A missing right rarely appears soon, and each refusal goes into Kubernetes' audit log. */
const RETRY_DENIED_MS = 600_000;

/** A shipper may send the lines of one message in several requests. */
const PUSH_PAUSE_MS = 1000;

/** The summary of a node that has logged nothing for this long is deleted. */
const KEEP_MS = 7 * 86_400_000;
const MAX_NODES = 50;

const StoredSummaries = z.array(z.tuple([z.string(), LogSummary]));

/** The logs of one cluster's nodes: what this process reads and receives, merged with what others have stored. */
export class LogFollowers {
  readonly #clock: Clock;
  readonly #auditOf: AuditOf | undefined;
  readonly #followers = new Map<string, Follower>();
  readonly #pushed = new Map<string, { readonly sink: LogSink; at: Timestamp }>();
  #targets: LogTargets = new Map();
  #stored: ReadonlyMap<string, LogSummary> = new Map();

  /** `auditOf` says where the audit records in a pod's log go. */
  constructor(clock: Clock, auditOf?: AuditOf) {
    this.#auditOf = auditOf;
    this.#clock = clock;
  }

  /** Reads every source that is due. One that hangs holds up no other, and is not read twice at once. Never throws. */
  async refresh(targets: LogTargets, signal: AbortSignal, isHurried = false): Promise<void> {
    this.#targets = targets;
    const now = this.#clock.now();
    for (const [node, { sink, at }] of this.#pushed) {
      if (!targets.has(node)) this.#pushed.delete(node);
      else if (Math.abs(now - at) >= PUSH_PAUSE_MS) sink.flush(at);
    }
    for (const [node, follower] of this.#followers) {
      if (idOf(targets.get(node)) === follower.id) continue;
      this.#followers.delete(node);
      void release(follower);
    }
    await Promise.all([...targets].map(async ([node, target]) => await this.#read(node, target, signal, isHurried)));
  }

  /** Where a shipper's lines for this node go. */
  sinkFor(node: string): LogSink {
    const { sink = createLogSink(this.#clock) } = this.#pushed.get(node) ?? {};
    this.#pushed.set(node, { sink, at: this.#clock.now() });
    return sink;
  }

  nodes(): ClusterLogs["nodes"] {
    const logs = [...this.#targets].map(([node, { source }]): [string, NodeLog] => [
      node,
      { source, error: this.#followers.get(node)?.error, summary: this.#summaryOf(node) },
    ]);
    return new Map(logs);
  }

  /** Takes in the stored text, and returns the text to store. They are equal if this process knows nothing more. */
  merge(text: string | undefined): string {
    const known = new Map(this.#stored);
    for (const [node, summary] of StoredSummaries.safeParse(parseJson(text ?? "")).data ?? [])
      known.set(node, mergeSummaries(summary, known.get(node) ?? summary));
    this.#stored = known;
    const kept = [...new Set([...known.keys(), ...this.#targets.keys()])]
      .flatMap((node) => {
        const summary = this.#summaryOf(node);
        return summary !== undefined && summary.lastLineAt > this.#clock.now() - KEEP_MS ? { node, summary } : [];
      })
      .toSorted(
        (left, right) => right.summary.lastLineAt - left.summary.lastLineAt || (left.node < right.node ? -1 : 1),
      )
      .slice(0, MAX_NODES);
    this.#stored = new Map(kept.map(({ node, summary }) => [node, summary]));
    return JSON.stringify([...this.#stored]);
  }

  /** The next `refresh` opens the sources again, and reads on at once. */
  async close(): Promise<void> {
    const followers = [...this.#followers.values()];
    await Promise.all(followers.map(release));
  }

  #summaryOf(node: string): LogSummary | undefined {
    const own = [this.#followers, this.#pushed].flatMap((sinks) => sinks.get(node)?.sink.summary() ?? []);
    const [first, ...rest] = [...own, this.#stored.get(node) ?? []].flat().filter(({ lastLineAt }) => lastLineAt > 0);
    return first && rest.reduce(mergeSummaries, first);
  }

  async #read(node: string, target: LogTarget, signal: AbortSignal, isHurried: boolean): Promise<void> {
    if (target.source === "push") return;
    const follower = this.#followers.getOrInsertComputed(node, () => this.#open(node, target));
    const now = this.#clock.now();
    // A time that is further ahead is from before the clock was set back.
    if (follower.reading === undefined && now < follower.dueAt && follower.dueAt - now <= RETRY_DENIED_MS) return;
    follower.reading ??= follower
      .read(signal, isHurried)
      .then(() => undefined, toFailure)
      .then((failure) => {
        const pauseMs = failure?.reason === "denied" ? RETRY_DENIED_MS : EVERY_MS[target.source];
        Object.assign(follower, { error: failure?.message, dueAt: now + pauseMs, reading: undefined });
        return undefined;
      });
    await follower.reading;
  }

  #open(node: string, target: Exclude<LogTarget, { source: "push" }>): Follower {
    const sink = createLogSink(this.#clock);
    const source =
      target.source === "file"
        ? followFile(target.name, sink)
        : {
            read: followPod(
              target.name,
              target.pods,
              { server: sink, audit: () => this.#auditOf?.(node) },
              this.#clock,
            ),
          };
    return { id: idOf(target), sink, dueAt: 0, ...source };
  }
}

function idOf(target: LogTarget | undefined): string {
  return target === undefined || target.source === "push" ? "" : `${target.source} ${target.name}`;
}

async function release(follower: Follower): Promise<void> {
  await follower.reading;
  follower.dueAt = 0;
  await follower.close?.();
}
