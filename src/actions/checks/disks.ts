import { z } from "zod";
import { diskPercent, isDiskFull, isDiskLow } from "../../diagnosis/evaluation/shortages.ts";
import type { HostReading } from "../../diagnosis/observation/hosts.ts";
import { formatBytes } from "../../lib/bytes.ts";
import type { AlertThresholds } from "../../vocabulary/alert-thresholds.ts";
import { sysHostInfo } from "../../vault/endpoints/server.ts";
import { defineCheck } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { thresholdsFor } from "../shared/diagnosis.ts";
import { openHosts } from "../shared/host.ts";

const Disk = z.object({
  name: z.string().describe("Its name in the configuration."),
  address: z.string().describe("Its API address, for commands that operators type."),
  leads: z.boolean().describe("It says that it is active."),
  state: z
    .enum(["room", "full", "failing", "untold"])
    .describe(
      "`full`: it has the problem `disk-low` or `disk-full`, or is fuller than the input `percent`. `failing`: it is the active node, and the read fails or hangs, as when no audit device can write. `untold`: no figure for another reason.",
    ),
  critical: z.boolean().describe("That file system has the problem `disk-full`."),
  mountpoint: z
    .string()
    .describe("The file system that was asked for, or else a critical one, or else its fullest; empty if unknown."),
  percent: z.number().describe("How full that is, 0 to 100; 0 if unknown."),
  words: z.string().describe("The figures, or why there are none, as a sentence."),
});
type Disk = z.infer<typeof Disk>;

const Input = z.strictObject({
  mountpoint: z.string().default("").describe("The file system to read; empty means each node's fullest."),
  percent: z
    .int()
    .min(0)
    .max(99)
    .default(0)
    .describe("A file system that is fuller than this is `full`; 0 means the configured `thresholds`."),
});
type Input = z.infer<typeof Input>;

/**
 * A node with a full disk often cannot report its disk usage. The check returns that as a result, with the reason, and
 * never counts it as free space.
 */
export const disks = defineCheck({
  name: "vault.disks",
  summary: "Read how full one disk of every node is",
  input: Input,
  output: z.object({
    nodes: z.array(Disk).describe("One entry for each configured node."),
    full_names: z.array(z.string()).describe("Nodes whose disk is `full`, the fullest first."),
    untold_names: z.array(z.string()).describe("Nodes that gave no figure, `failing` ones too."),
    limit_percent: z.number().describe("Every file system above this is `full`: `percent`, or else `diskLowPercent`."),
    target_percent: z
      .number()
      .describe("No file system up to this is `full`. It is lower only if `diskFullPercent` is."),
  }),
  sentence: (result) =>
    `Read the disks of ${result.nodes.length - result.untold_names.length} of ${formatCount(result.nodes.length, "node")}.${labeledList("Full", result.full_names)}${labeledList("Unknown", result.untold_names)}`,
  policy: [{ path: sysHostInfo.path, capabilities: ["read"] }],
  read: async (context, input) => {
    const read = await openHosts(context);
    const thresholds = thresholdsFor(context);
    const nodes = (await read()).map((host) => toDisk(host, input, thresholds));
    const full = nodes.filter(({ state }) => state === "full").toSorted((left, right) => right.percent - left.percent);
    return {
      nodes,
      full_names: full.map(({ name }) => name),
      untold_names: nodes.filter(({ state }) => state === "failing" || state === "untold").map(({ name }) => name),
      limit_percent: input.percent || thresholds.diskLowPercent,
      target_percent: input.percent || Math.min(thresholds.diskLowPercent, thresholds.diskFullPercent),
    };
  },
});

function toDisk(host: HostReading, input: Input, thresholds: AlertThresholds): Disk {
  const {
    node: { name, address },
    isActive,
    info,
    why,
    failure,
  } = host;
  const node = { name, address, leads: isActive };
  const isFailing = isActive && (failure?.reason === "server-error" || failure?.reason === "timeout");
  const without = (reason = ""): Disk => ({
    ...node,
    state: isFailing ? "failing" : "untold",
    critical: false,
    mountpoint: input.mountpoint,
    percent: 0,
    words: `${node.name}: unknown (${reason}).`,
  });
  if (info === undefined) return without(why);
  const wanted = info.disks.filter(({ path }) => input.mountpoint === "" || path === input.mountpoint);
  const critical = wanted.find((each) => isDiskFull(each, thresholds));
  const disk = (input.percent === 0 ? critical : undefined) ?? wanted[0];
  if (disk === undefined) return without("it reports no such disk, as for a network file system or a tmpfs");
  const isFull =
    input.percent === 0 ? disk === critical || isDiskLow(disk, thresholds) : diskPercent(disk) > input.percent;
  const percent = Math.round(diskPercent(disk) * 10) / 10;
  const free = disk.free === undefined ? "" : `, ${formatBytes(disk.free)} free`;
  return {
    ...node,
    state: isFull ? "full" : "room",
    critical: disk === critical,
    mountpoint: disk.path,
    percent,
    words: `${node.name}: ${percent} % of ${disk.path} used${free}.`,
  };
}
