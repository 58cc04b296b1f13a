import type { V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import { wait, type Clock, type Timers } from "../../../lib/clock.ts";
import { formatDuration } from "../../../lib/duration.ts";
import { refusal } from "../../../lib/failure.ts";
import { Secret } from "../../../lib/secret.ts";
import { parseVersionOutput, type ServerBinary } from "../scratch-server.ts";
import { parseSealFile } from "../seal-file.ts";
import { proveIsolation } from "./isolation.ts";
import { copyPod, witnessOf, witnessPod, witnessPolicy } from "./manifests.ts";
import { printSecrets, VERSION } from "./scripts.ts";
import type { DrillSite } from "./preflight.ts";
import { terminationReasonOf } from "./watch.ts";

export type StartOptions = {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
};

/** Limits the wait for a host and the image. An autoscaler may need minutes for a new host. */
const START_MS = 10 * 60_000;

const FATAL_REASONS = new Set([
  "ImagePullBackOff",
  "InvalidImageName",
  "ErrImageNeverPull",
  "CreateContainerConfigError",
]);

export async function createPods({ namespace, blueprint }: DrillSite, policy: V1NetworkPolicy, signal: AbortSignal) {
  await namespace.createPod(copyPod(blueprint, policy), { signal });
  await namespace.createPolicy(witnessPolicy(blueprint, policy), { signal });
  await namespace.createPod(witnessPod(blueprint, policy), { signal });
}

/** Returns when the copy's Pod runs and is proven to be isolated. No server runs in it yet. */
export async function awaitIsolatedPod(site: DrillSite, starting: StartOptions): Promise<ServerBinary> {
  const { namespace, blueprint } = site;
  const { name: copy, image } = blueprint;
  const { signal, progress } = starting;
  await waitUntilRunning(site, copy, starting);
  const { out, err } = await namespace.exec(copy, VERSION, signal);
  const program = parseVersionOutput(out);
  if (program === undefined)
    throw refusal(
      `the image ${image} has no \`vault\` or \`bao\` that runs ("${err.trim().slice(0, 200)}"); set restoreDrill.pod.image`,
    );
  const witness = await waitUntilRunning(site, witnessOf(copy), starting);
  progress("Proving that the NetworkPolicy holds");
  await proveIsolation({ ...starting, namespace, copy, witnessIp: witness.status?.podIP ?? "" });
  await namespace.deletePod(witnessOf(copy), signal);
  return program;
}

async function waitUntilRunning({ namespace }: DrillSite, name: string, starting: StartOptions): Promise<V1Pod> {
  const { clock, timers, signal } = starting;
  const deadline = clock.now() + START_MS;
  for (;;) {
    const pod = (await namespace.pods(signal)).find(({ metadata }) => metadata?.name === name);
    const ending = terminationReasonOf(pod);
    if (ending !== undefined) throw refusal(ending);
    if (pod?.status?.phase === "Running" && pod.status.podIP !== undefined) return pod;
    const { reason = "Pending", message } = blockerOf(pod) ?? {};
    const isLate = clock.now() > deadline;
    if (isLate || FATAL_REASONS.has(reason))
      throw refusal(
        `the Pod ${name} does not start${isLate ? ` within ${formatDuration(START_MS)}` : ""} ` +
          `("${[reason, message].filter(Boolean).join(": ").slice(0, 300)}"); check the image and the Secrets of ` +
          `restoreDrill.pod, and the events of namespace ${namespace.name}`,
      );
    await wait(500, timers, signal);
  }
}

function blockerOf({ status }: V1Pod = {}) {
  const unscheduled = status?.conditions?.find(
    ({ type, status: holds }) => type === "PodScheduled" && holds === "False",
  );
  return unscheduled ?? status?.containerStatuses?.[0]?.state?.waiting;
}

/**
 * Reads the seal's stanza and variables in the Pod: to refuse a stanza that would bring listeners or storage, and to
 * remove their values from whatever the server says.
 */
export async function readSeal({ namespace, blueprint: { name, settings } }: DrillSite, signal: AbortSignal) {
  const { seal, env } = settings;
  const variables = env.flatMap((variable) => (variable.secret === undefined ? [] : [variable.name]));
  const { code, out } = await namespace.exec(name, printSecrets(variables, seal !== undefined), signal);
  if (code !== 0) throw refusal("the scratch Pod cannot read its seal; check restoreDrill.pod.seal");
  const values = out.split("\0");
  const stanza = values.pop() ?? "";
  const file = seal && parseSealFile(stanza, `the key ${seal.key} of the Secret ${seal.name}`);
  const secrets = [...values.map((value) => new Secret(value.trim())), ...(file?.secrets ?? [])];
  return { sealTypes: file?.types ?? [], secrets };
}
