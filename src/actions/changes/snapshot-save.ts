import { z } from "zod";
import type { SnapshotTarget } from "../../backup/snapshot-target.ts";
import { formatBytes } from "../../lib/bytes.ts";
import { FailureError } from "../../lib/failure.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { newFileCommand } from "../../vocabulary/node-command.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { requiredService } from "../services.ts";
import { orUnknown, unauditedRead, unlessFailed } from "../shared/calls.ts";
import {
  readActive,
  readActivePreconditions,
  readOnlyRefusal,
  readPermittedPrecondition,
} from "../shared/preconditions.ts";

const CALL = { path: "sys/storage/raft/snapshot", capabilities: ["read"] } as const satisfies PolicyRule;
const NAME = "vault.snapshot-save";

type Input = { readonly name: string; readonly destination?: string | undefined };

/**
 * Saves a raft snapshot completely or not at all. Vault returns 200 before it knows whether it can finish, so the
 * download is unpacked and its checksums are verified before the file gets its name.
 */
export const snapshotSave = defineAction({
  name: NAME,
  summary: "Save a checked raft snapshot",
  danger: "reversible",
  effect: "idempotent",
  isInterruptible: true,
  input: z.strictObject({
    name: z
      .string()
      .regex(/^[A-Za-z0-9][\w.-]{0,99}\.snap$/u, "a file name that ends in .snap, like before-upgrade.snap")
      .describe("The file name, which must end in `.snap` and be unused: `before-upgrade.snap`."),
    destination: z
      .string()
      .min(1)
      .optional()
      .describe("A name in the cluster's `backups`; default: the first that stores files."),
  }),
  output: z.object({
    name: z.string().describe("The name of the saved file, which `backup.snapshot` takes."),
    bytes: z.int().describe("The size of the file."),
    sha256: z.string().describe("The checksum of the whole file, in hex."),
    index: z.int().describe("The last raft index in the snapshot."),
    from: z.string().describe("The node that made the snapshot: the one that was active."),
  }),
  policy: [],
  grants: [CALL],
  explain: ({ name }) => ({
    call: `GET sys/storage/raft/snapshot on the active node, into ${name}`,
    cost: `The active node reads all of its storage twice. ${name} holds everything, encrypted, and the names of secrets in plain text: protect it like the cluster itself.`,
    proof: `${name} exists, unpacks completely, matches its checksums and has SHA256SUMS.sealed, which the server writes last.`,
  }),
  preconditions: async (context, input) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, input)),
  perform: async (context, { name, destination }) => {
    const { cluster, clock, signal } = context;
    const target = targetOf(context);
    const active = await readActive(context);
    const takenAt = clock.now();
    const { body } = await active.streamRaftSnapshot({ signal });
    try {
      const origin = { ...(await readOrigin(context, active)), takenAt, oneOff: context.isScheduled !== true };
      const options = { signal, destination, origin };
      const { bytes, sha256, index } = await target.save(cluster.name, name, withProgress(context, body), options);
      return { name, bytes, sha256, index, from: active.name };
    } catch (error) {
      await cancelBody(body);
      throw error;
    }
  },
  probe: async (context, input) => await orUnknown(context, async () => await probeFile(context, input)),
  probeTimeoutMs: 300_000,
  verifyWithinMs: 60_000,
  performWithinMs: 3_600_000,
});

async function readFacts(context: ActionContext, active: VaultNode, input: Input): Promise<readonly Precondition[]> {
  if (context.cluster.operator.kind === "read-only") {
    // Not `cliCommand`: on Kubernetes, that would save the file inside a pod.
    const program = (await context.cluster.product(unauditedRead(context))) === "openbao" ? "bao" : "vault";
    const command = `${newFileCommand(input.name)} && ${program} operator raft snapshot save -address=${shellWord(active.address)} ${shellWord(input.name)}`;
    return [readOnlyRefusal(context, `run \`${command}\` with your own login`)];
  }
  const [free, permitted] = await Promise.all([
    readNameUnusedFact(context, input),
    readPermittedPrecondition(context, active, [CALL], NAME),
  ]);
  return [targetFact(context, input), free, permitted];
}

function targetFact({ cluster, services }: ActionContext, { destination }: Input): Precondition {
  const where = services.snapshots?.describe(cluster.name, destination);
  const wanted = destination === undefined ? "a directory" : `a directory or a bucket called "${destination}"`;
  const text =
    where === undefined
      ? `nowhere to save it: give ${cluster.name} ${wanted} in clusters[].backups`
      : `it is saved in ${where}`;
  return { name: "target", ok: where !== undefined, value: where ?? null, text };
}

async function readNameUnusedFact(
  { cluster, services, signal }: ActionContext,
  { name, destination }: Input,
): Promise<Precondition> {
  const isConfigured = services.snapshots?.describe(cluster.name, destination) !== undefined;
  const held = isConfigured ? await services.snapshots?.find(cluster.name, name, { signal, destination }) : undefined;
  const text = held === undefined ? `there is no intact ${name} yet` : `${name} is there already: choose another name`;
  return { name: "free", ok: held === undefined, value: held === undefined, text };
}

/**
 * Reads where the snapshot comes from, after the stream has opened. The leader may have become a standby by then, and
 * an OpenBao standby also sends a snapshot, of its own data, which may be old.
 */
async function readOrigin(context: ActionContext, active: VaultNode) {
  const { cluster } = context;
  const health = await unlessFailed(context, async () => await active.health(unauditedRead(context)));
  if (health?.standby === true) {
    const message = `cannot take a snapshot from ${active.name}: it has just lost leadership; try again`;
    throw new FailureError({ reason: "standby", retryable: true, message });
  }
  const product = await cluster.product(unauditedRead(context));
  const clusterId = health?.clusterId ?? cluster.knownIdentity()?.clusterId;
  const { name: node, address } = active;
  return { cluster: cluster.name, clusterId, node, address, product, version: health?.version };
}

async function* withProgress(
  { clock, progress }: ActionContext,
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const startedAt = clock.now();
  let bytes = 0;
  for await (const piece of body) {
    bytes += piece.length;
    const seconds = (clock.now() - startedAt) / 1000;
    if (seconds >= 1) progress?.(`${formatBytes(bytes)} saved, ${formatBytes(bytes / seconds)}/s`);
    yield piece;
  }
}

/**
 * If the target fails before it reads the body, the server keeps sending. Starting to read and then breaking off closes
 * the request.
 */
async function cancelBody(body: AsyncIterable<Uint8Array>): Promise<void> {
  try {
    for await (const _ of body) break;
  } catch {
    // The stream has already failed, with the error that the caller throws.
  }
}

/**
 * The name was unused at approval, and only complete files get a name. So a file with this name comes from this call.
 */
async function probeFile(context: ActionContext, { name, destination }: Input): Promise<Probe> {
  const { cluster, signal } = context;
  const found = await targetOf(context).find(cluster.name, name, { signal, destination });
  if (found === undefined) return { verdict: "not-done", evidence: `there is no intact ${name}` };
  const { bytes, sha256, index } = found;
  return {
    verdict: "done",
    evidence: `${name} was read again: ${bytes} bytes, all checksums match, up to raft index ${index}, sha256:${sha256}`,
  };
}

function targetOf({ cluster, services }: ActionContext): SnapshotTarget {
  return requiredService(services.snapshots, {
    task: `save a snapshot of ${cluster.name}`,
    lack: "no destination is configured",
    advice: "give it a directory in clusters[].backups",
  });
}
