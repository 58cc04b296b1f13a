import { z } from "zod";
import {
  findShortages,
  isNearShortage,
  type MachineLoad,
  type Shortages,
} from "../../diagnosis/evaluation/shortages.ts";
import { MACHINE } from "../../diagnosis/latency/causes.ts";
import { FailureError } from "../../lib/failure.ts";
import type { AlertThresholds } from "../../vocabulary/alert-thresholds.ts";
import { sysHostInfo } from "../../vault/endpoints/server.ts";
import { defineCheck } from "../action.ts";
import { labeledList } from "../sentence.ts";
import { pause } from "../shared/calls.ts";
import type { Host } from "../../diagnosis/observation/hosts.ts";
import { thresholdsFor } from "../shared/diagnosis.ts";
import { hostBetween, openHosts } from "../shared/host.ts";

const Names = z.array(z.string());
const SAMPLE_INTERVAL_MS = 2000;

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
    full_names: Names.describe("Nodes with the problem `disk-full`."),
    memory_names: Names.describe("Nodes with the problem `memory-low`."),
    busy_names: Names.describe(`Nodes whose processors are ${MACHINE.busy} % busy or more.`),
    waiting_names: Names.describe(
      `Nodes whose processors wait for a disk for ${MACHINE.ioWait} % of the time or more.`,
    ),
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
      return info === undefined || load === undefined ? [] : [{ ...info, ...load, name }];
    });
    return {
      nodes: loads.map(toHostUsage),
      untold_names: nodes.map(({ name }) => name).filter((name) => loads.every((each) => each.name !== name)),
      ...unknownOf(loads),
      ...shortagesOf(loads, thresholdsFor(context)),
      words: loads.map(describeLoad),
    };
  },
});

type Load = MachineLoad & { readonly name: string };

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

function shortagesOf(loads: readonly Load[], thresholds: AlertThresholds) {
  const shortOf = (...resources: readonly (keyof Shortages)[]): string[] =>
    loads.filter((load) => resources.some((each) => findShortages(load, thresholds)[each])).map(({ name }) => name);
  const odd = shortOf("disk", "memory", "cpu", "ioWait");
  const isAlone = loads.length > 1 && loads.filter((load) => isNearShortage(load, thresholds)).length === 1;
  return {
    full_names: shortOf("disk"),
    memory_names: shortOf("memory"),
    busy_names: shortOf("cpu"),
    waiting_names: shortOf("ioWait"),
    odd_names: odd,
    alone_name: isAlone ? (odd[0] ?? "") : "",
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
