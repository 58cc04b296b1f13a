import type { Log, LogQuery, Pod, Workload } from "../../kubernetes/workload.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import type { LogEntry } from "../entry-reader.ts";
import { MAX_LINE_BYTES } from "../envelope.ts";
import { hasStackFrames } from "../plain-line.ts";
import type { LogSink, LogSource } from "./log-source.ts";

export type PodReader = Pick<Workload, "pod" | "log">;

/** How far back the first read goes. */
const FIRST_SECONDS = 3600;

/** The kubelet's clock may be behind ours. */
const OVERLAP_SECONDS = 15;

/** How far a read goes back to the start of a stack dump. That is about the 4 MB that a response may have. */
const MAX_DUMP_LINES = 25_000;

/** A container can end without a line, so its status is also read while its log is quiet. */
const STATUS_EVERY_MS = 15_000;

/** The kubelet's reasons for an exit that the server cannot log. */
const SILENT_EXITS: ReadonlyMap<string, LogEntry["kind"]> = new Map([
  ["OOMKilled", "crash"],
  ["StartError", "exit"],
  ["ContainerCannotRun", "exit"],
]);

/** The kubelet's prefix. It has a fixed length, so two compare as texts. */
const TIME = /^\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}(?:Z|[+-][\d:]{5}) ?/u;

/** Follows the server's container in a pod. A restart between two reads loses nothing, because the previous one is read too. */
export function followPod(name: string, pods: PodReader, sink: LogSink, clock: Clock): LogSource {
  let known: Pod | undefined;
  let statusAt = 0;
  let [readAt, lastTime] = [undefined as Timestamp | undefined, ""];
  return async (signal) => {
    const beganAt = clock.now();
    const elapsed = readAt === undefined ? Infinity : Math.ceil((beganAt - readAt) / 1000);
    const sinceSeconds = Math.max(1, Math.min(FIRST_SECONDS, elapsed + OVERLAP_SECONDS));
    const readNew = async ({ container }: Pod, previous: boolean): Promise<readonly string[]> => {
      const log = await readLog(pods, { pod: name, container, sinceSeconds, previous, timestamps: true }, signal);
      const lines = log?.lines.filter((line) => timeOf(line) > lastTime) ?? [];
      if (log?.isCut === true && readAt !== undefined && lines.length === log.lines.length) sink.noteDropped();
      return lines;
    };
    const before = known;
    const pod = before ?? (await findPod(name, pods, signal));
    const current = await readNew(pod, false);
    const isStatusDue = current.length > 0 || Math.abs(beganAt - statusAt) >= STATUS_EVERY_MS;
    const latest = before !== undefined && isStatusDue ? await findPod(name, pods, signal) : pod;
    const previous = hasRestarted(latest, before) ? await readNew(latest, true) : [];
    // While a container waits for its restart, both logs are the same.
    const lines = [...previous.filter((line) => current.length === 0 || timeOf(line) < timeOf(current[0])), ...current];
    for (const line of lines) {
      const time = timeOf(line);
      sink.read(toLine(line.slice(time.length)), Date.parse(time.trim()));
      if (time > lastTime) lastTime = time;
    }
    sink.flush(clock.now());
    addSilentExit(sink, latest, before);
    [known, readAt] = [latest, beganAt];
    if (isStatusDue) statusAt = beganAt;
  };
}

async function readLog(pods: PodReader, query: LogQuery, signal: AbortSignal): Promise<Log | undefined> {
  const log = await pods.log(query, { signal });
  const beginsInDump = log?.isCut === true && log.lines.slice(0, 20).some(hasStackFrames);
  return beginsInDump ? await pods.log({ ...query, tailLines: MAX_DUMP_LINES }, { signal }) : log;
}

function hasRestarted(pod: Pod, before: Pod | undefined): boolean {
  return pod.restarts > (pod.uid === before?.uid ? before.restarts : 0);
}

function addSilentExit(sink: LogSink, { lastExit }: Pod, before: Pod | undefined): void {
  if (lastExit?.at === undefined || lastExit.at === before?.lastExit?.at) return;
  const { at, reason, code, message = `exit code ${code}` } = lastExit;
  const kind = SILENT_EXITS.get(reason);
  if (kind !== undefined) sink.add({ at, kind, module: "kubelet", text: `${reason}: ${message}` });
}

function toLine(text: string): { readonly bytes: Buffer; readonly cut: boolean } {
  const bytes = Buffer.from(text);
  return { bytes: bytes.subarray(0, MAX_LINE_BYTES), cut: bytes.length > MAX_LINE_BYTES };
}

function timeOf(line = ""): string {
  return TIME.exec(line)?.[0] ?? "";
}

async function findPod(name: string, pods: PodReader, signal: AbortSignal): Promise<Pod> {
  const pod = await pods.pod(name, { signal });
  if (pod !== undefined) return pod;
  const message = `cannot read the log of the pod ${name}: there is no such pod; check the StatefulSet, and nodes[].pod`;
  throw new FailureError({ reason: "not-found", retryable: true, message });
}
