import type { Pod, Workload } from "../../kubernetes/workload.ts";
import type { Clock } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import type { LogEntry } from "../entry-reader.ts";
import type { LogSink, LogSource } from "./log-source.ts";
import { PodLines, type PodSinks } from "./pod-lines.ts";

export type PodReader = Pick<Workload, "pod" | "log">;

/** A container can end without a line, so its status is also read while its log is quiet. */
const STATUS_EVERY_MS = 15_000;

/** The kubelet's reasons for an exit that the server cannot log. */
const SILENT_EXITS: ReadonlyMap<string, LogEntry["kind"]> = new Map([
  ["OOMKilled", "crash"],
  ["StartError", "exit"],
  ["ContainerCannotRun", "exit"],
]);

/** Follows the server's container in a pod. A restart between two reads loses nothing, because the previous one is read too. */
export function followPod(name: string, pods: PodReader, sinks: PodSinks, clock: Clock): LogSource {
  let known: Pod | undefined;
  let [statusAt, lastRead] = [0, ""];
  const lines = new PodLines(pods, sinks);
  return async (signal, isHurried = false) => {
    const beganAt = clock.now();
    const firstPage = async ({ container }: Pod, previous: boolean) =>
      await lines.firstPage({ pod: name, container, previous }, signal, isHurried);
    const before = known;
    const pod = before ?? (await findPod(name, pods, signal));
    const current = await firstPage(pod, false);
    const isStatusDue = current.lines.length > 0 || Math.abs(beganAt - statusAt) >= STATUS_EVERY_MS;
    const latest = before !== undefined && isStatusDue ? await findPod(name, pods, signal) : pod;
    // While a container waits for its restart, both logs are the same.
    if (hasRestarted(latest, before)) await lines.readFrom(await firstPage(latest, true), signal, current.lines[0]);
    // A new container's log does not have the last line either, although nothing is missing.
    const instance = `${latest.uid} ${latest.restarts}`;
    await lines.readFrom(
      { ...current, followsGap: current.followsGap && (current.isCut || instance === lastRead) },
      signal,
    );
    if (current.lines.length > 0) lastRead = instance;
    sinks.server.flush(clock.now());
    addSilentExit(sinks.server, latest, before);
    known = latest;
    if (isStatusDue) statusAt = beganAt;
  };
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

async function findPod(name: string, pods: PodReader, signal: AbortSignal): Promise<Pod> {
  const pod = await pods.pod(name, { signal });
  if (pod !== undefined) return pod;
  const message = `cannot read the log of the pod ${name}: there is no such pod; check the StatefulSet, and nodes[].pod`;
  throw new FailureError({ reason: "not-found", retryable: true, message });
}
