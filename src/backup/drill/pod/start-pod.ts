import type { V1NetworkPolicy, V1Pod } from "@kubernetes/client-node";
import { wait, type Clock, type Timers } from "../../../lib/clock.ts";
import { formatDuration } from "../../../lib/duration.ts";
import { refusal } from "../../../lib/failure.ts";
import { Secret } from "../../../lib/secret.ts";
import { programOf, type ServerProgram } from "../scratch-server.ts";
import { parseSealFile } from "../seal-file.ts";
import { proveIsolation } from "./isolation.ts";
import { copyPod, witnessOf, witnessPod, witnessPolicy } from "./manifests.ts";
import { printSecrets, VERSION } from "./scripts.ts";
import type { Site } from "./survey.ts";
import { endingOf } from "./watch.ts";

export type Starting = {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
};

/** Limits the wait for a host and the image. An autoscaler may need minutes for a new host. */
const START_MS = 10 * 60_000;

const HOPELESS = new Set(["ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "CreateContainerConfigError"]);

export async function createPods({ namespace, blueprint }: Site, policy: V1NetworkPolicy, signal: AbortSignal) {
  await namespace.createPod(copyPod(blueprint, policy), { signal });
  await namespace.createPolicy(witnessPolicy(blueprint, policy), { signal });
  await namespace.createPod(witnessPod(blueprint, policy), { signal });
}

/** Returns when the copy's Pod runs and is proven to be isolated. No server runs in it yet. */
export async function awaitIsolatedPod(site: Site, starting: Starting): Promise<ServerProgram> {
  const { namespace, blueprint } = site;
  const { name: copy, image } = blueprint;
  const { signal, progress } = starting;
  await untilRunning(site, copy, starting);
  const { out, err } = await namespace.exec(copy, VERSION, signal);
  const program = programOf(out);
  if (program === undefined)
    throw refusal(
      `the image ${image} has no \`vault\` or \`bao\` that runs ("${err.trim().slice(0, 200)}"); set restoreDrill.pod.image`,
    );
  const witness = await untilRunning(site, witnessOf(copy), starting);
  progress("Proving that the NetworkPolicy holds");
  await proveIsolation({ ...starting, namespace, copy, witnessIp: witness.status?.podIP ?? "" });
  await namespace.deletePod(witnessOf(copy), signal);
  return program;
}

async function untilRunning({ namespace }: Site, name: string, starting: Starting): Promise<V1Pod> {
  const { clock, timers, signal } = starting;
  const deadline = clock.now() + START_MS;
  for (;;) {
    const pod = (await namespace.pods(signal)).find(({ metadata }) => metadata?.name === name);
    const ending = endingOf(pod);
    if (ending !== undefined) throw refusal(ending);
    if (pod?.status?.phase === "Running" && pod.status.podIP !== undefined) return pod;
    const { reason = "Pending", message } = hindranceOf(pod) ?? {};
    const isLate = clock.now() > deadline;
    if (isLate || HOPELESS.has(reason))
      throw refusal(
        `the Pod ${name} does not start${isLate ? ` within ${formatDuration(START_MS)}` : ""} ` +
          `("${[reason, message].filter(Boolean).join(": ").slice(0, 300)}"); check the image and the Secrets of ` +
          `restoreDrill.pod, and the events of namespace ${namespace.name}`,
      );
    await wait(500, timers, signal);
  }
}

function hindranceOf({ status }: V1Pod = {}) {
  const unscheduled = status?.conditions?.find(
    ({ type, status: holds }) => type === "PodScheduled" && holds === "False",
  );
  return unscheduled ?? status?.containerStatuses?.[0]?.state?.waiting;
}

/**
 * Reads the seal's stanza and variables in the Pod: to refuse a stanza that would bring listeners or storage, and to
 * remove their values from whatever the server says.
 */
export async function readSeal({ namespace, blueprint: { name, settings } }: Site, signal: AbortSignal) {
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
