import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { sysHostInfo } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck } from "../action.ts";
import { labeledList } from "../sentence.ts";
import { pause } from "../shared/calls.ts";
import type { Host } from "../../diagnosis/observation/hosts.ts";
import { hostBetween, openHosts } from "../shared/host.ts";

const Names = z.array(z.string());
const SAMPLE_INTERVAL_MS = 2000;

/**
 * The percentages at which a resource is reported. `iowait` is time in which a processor had nothing to do but wait for
 * the disk.
 */
const LIMITS = { disk: 90, memory: 95, cpu: 90, iowait: 20 } as const;
const NEAR = 2 / 3;

/**
 * Reads disk and memory use of each unsealed node, and its CPU use over two seconds. OpenBao's standbys also respond
 * without a leader; Vault's do not. A node that does not respond is listed in `untold_names`. The check fails only if
 * no node responds and the token was denied.
 */
export const host = defineCheck({
  name: "vault.host",
  summary: "Read disk, memory and CPU of every node",
  input: z.strictObject({}),
  output: z.object({
    nodes: z
      .array(
        z.object({
          name: z.string().describe("Its name in the configuration."),
          disk_percent: z
            .number()
            .describe(
              "How full its fullest file system is, 0 to 100; 0 if unknown. Network file systems and boot partitions are not reported.",
            ),
          disk_path: z.string().describe("Where that file system is mounted; empty if the node reports none."),
          memory_percent: z.number().describe("The share of its memory that is not available, 0 to 100; 0 if unknown."),
          cpu_percent: z.number().describe("How busy all its processors were over 2 s, 0 to 100; 0 if unknown."),
          iowait_percent: z
            .number()
            .describe("The share of these 2 s in which they only waited for a disk, 0 to 100; 0 if unknown."),
        }),
      )
      .describe("One entry for each node that reported its machine's load."),
    untold_names: Names.describe(
      "Nodes that reported nothing: sealed, unreachable, redirecting, or with the leader's host name.",
    ),
    disk_unknown_names: Names.describe("Nodes in `nodes` that reported no file system."),
    memory_unknown_names: Names.describe("Nodes in `nodes` that did not report their memory."),
    cpu_unknown_names: Names.describe("Nodes in `nodes` whose `cpu_percent` and `iowait_percent` are unknown."),
    full_names: Names.describe("Nodes with a disk that is 90 % full or more."),
    memory_names: Names.describe("Nodes whose memory is 95 % used or more."),
    busy_names: Names.describe("Nodes whose processors are 90 % busy or more."),
    waiting_names: Names.describe("Nodes whose processors wait for a disk for 20 % of the time or more."),
    odd_names: Names.describe("Nodes in any of `full_names`, `memory_names`, `busy_names` and `waiting_names`."),
    alone_name: z
      .string()
      .describe(
        "The one node that is at a limit while no other reports two thirds of any limit; otherwise empty. What is unknown of the others does not count.",
      ),
    words: Names.describe("The numbers as text, one line per node."),
  }),
  sentence: (result) =>
    result.words.length === 0
      ? "No node reports its host's load."
      : `${result.words.join("; ")}.${labeledList("Unknown", result.untold_names)}`,
  policy: [{ path: sysHostInfo.path, capabilities: ["read"] }],
  read: async (context) => {
    const { nodes } = context.cluster;
    const read = await openHosts(context);
    const before = await read();
    const denied = before.find(({ failure }) => failure?.reason === "denied")?.failure;
    if (denied !== undefined && before.every(({ info }) => info === undefined)) throw new FailureError(denied);
    await pause(context, SAMPLE_INTERVAL_MS);
    const loads = (await read()).flatMap(({ node: { name }, info }, at): readonly Load[] => {
      const first = before[at]?.info;
      const load = first && info && hostBetween(first, info);
      return load === undefined ? [] : [{ ...load, name }];
    });
    return { ...evaluateHosts(loads.map(toHostUsage), nodes), ...unknownOf(loads), words: loads.map(describeLoad) };
  },
});

type Load = Host & { readonly name: string };
type HostUsage = ReturnType<typeof toHostUsage>;

function toHostUsage({ name, busyPercent, ioWaitPercent, availableMemoryPercent, fullestDisk }: Load) {
  return {
    name,
    disk_percent: round(fullestDisk?.usedPercent ?? 0),
    disk_path: fullestDisk?.path ?? "",
    memory_percent: round(100 - (availableMemoryPercent ?? 100)),
    cpu_percent: round(busyPercent ?? 0),
    iowait_percent: round(ioWaitPercent ?? 0),
  };
}

function evaluateHosts(numbers: readonly HostUsage[], nodes: readonly VaultNode[]) {
  const namesOf = (wanted: (each: HostUsage) => boolean): string[] => numbers.filter(wanted).map(({ name }) => name);
  const full = namesOf(({ disk_percent: disk }) => disk >= LIMITS.disk);
  const memory = namesOf(({ memory_percent: used }) => used >= LIMITS.memory);
  const busy = namesOf(({ cpu_percent: cpu }) => cpu >= LIMITS.cpu);
  const waiting = namesOf(({ iowait_percent: iowait }) => iowait >= LIMITS.iowait);
  const odd = [full, memory, busy, waiting].flat();
  return {
    nodes: [...numbers],
    untold_names: nodes.map(({ name }) => name).filter((name) => numbers.every((each) => each.name !== name)),
    full_names: full,
    memory_names: memory,
    busy_names: busy,
    waiting_names: waiting,
    odd_names: namesOf(({ name }) => odd.includes(name)),
    alone_name: aloneOf(numbers),
  };
}

function unknownOf(loads: readonly Load[]) {
  const without = (part: keyof Host): string[] =>
    loads.filter((load) => load[part] === undefined).map(({ name }) => name);
  return {
    disk_unknown_names: without("fullestDisk"),
    memory_unknown_names: without("availableMemoryPercent"),
    cpu_unknown_names: without("busyPercent"),
  };
}

function aloneOf(numbers: readonly HostUsage[]): string {
  const [first, ...others] = numbers.filter((each) => highestUsage(each) >= NEAR);
  return first !== undefined && others.length === 0 && numbers.length > 1 && highestUsage(first) >= 1 ? first.name : "";
}

/** The highest use of any resource, as a share of its limit: 1 is at the limit. */
function highestUsage(each: HostUsage): number {
  return Math.max(
    each.disk_percent / LIMITS.disk,
    each.memory_percent / LIMITS.memory,
    each.cpu_percent / LIMITS.cpu,
    each.iowait_percent / LIMITS.iowait,
  );
}

function describeLoad({
  name,
  busyPercent,
  ioWaitPercent,
  availableMemoryPercent: available,
  fullestDisk,
}: Load): string {
  const disk = fullestDisk === undefined ? "unknown" : `${share(fullestDisk.usedPercent)} of ${fullestDisk.path}`;
  const memory = share(available === undefined ? undefined : 100 - available);
  return `${name}: disk ${disk}, memory ${memory}, CPU ${share(busyPercent)}, waiting for the disk ${share(ioWaitPercent)}`;
}

function share(percent: number | undefined): string {
  return percent === undefined ? "unknown" : `${round(percent)} %`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
