import { z } from "zod";
import type { HostReading } from "../../diagnosis/observation/hosts.ts";
import { formatBytes } from "../../lib/bytes.ts";
import { sysHostInfo } from "../../vault/endpoints/server.ts";
import { defineCheck } from "../action.ts";
import { formatCount, labeledList } from "../sentence.ts";
import { openHosts } from "../shared/host.ts";

const Disk = z.object({
  name: z.string().describe("Its name in the configuration."),
  address: z.string().describe("Its API address, for commands that operators type."),
  leads: z.boolean().describe("It says that it is active."),
  state: z
    .enum(["room", "full", "failing", "untold"])
    .describe(
      "`failing`: it is the active node, and the read fails or hangs, as when no audit device can write. `untold`: no figure for another reason.",
    ),
  mountpoint: z.string().describe("The file system that was asked for, or else its fullest; empty if unknown."),
  percent: z.number().describe("How full that is, 0 to 100; 0 if unknown."),
  words: z.string().describe("The figures, or why there are none, as a sentence."),
});
type Disk = z.infer<typeof Disk>;

const Input = z.strictObject({
  mountpoint: z.string().default("").describe("The file system to read; empty means each node's fullest."),
  percent: z.int().min(1).max(99).default(85).describe("A file system that is fuller than this is `full`."),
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
  }),
  sentence: (result) =>
    `Read the disks of ${result.nodes.length - result.untold_names.length} of ${formatCount(result.nodes.length, "node")}.${labeledList("Full", result.full_names)}${labeledList("Unknown", result.untold_names)}`,
  policy: [{ path: sysHostInfo.path, capabilities: ["read"] }],
  read: async (context, input) => {
    const read = await openHosts(context);
    const nodes = (await read()).map((host) => toDisk(host, input));
    const full = nodes.filter(({ state }) => state === "full").toSorted((left, right) => right.percent - left.percent);
    return {
      nodes,
      full_names: full.map(({ name }) => name),
      untold_names: nodes.filter(({ state }) => state === "failing" || state === "untold").map(({ name }) => name),
    };
  },
});

function toDisk({ node: { name, address }, isActive, info, why, failure }: HostReading, input: Input): Disk {
  const node = { name, address, leads: isActive };
  const isFailing = isActive && (failure?.reason === "server-error" || failure?.reason === "timeout");
  const without = (reason = ""): Disk => ({
    ...node,
    state: isFailing ? "failing" : "untold",
    mountpoint: input.mountpoint,
    percent: 0,
    words: `${node.name}: unknown (${reason}).`,
  });
  if (info === undefined) return without(why);
  const disk = info.disks.find(({ path }) => input.mountpoint === "" || path === input.mountpoint);
  if (disk === undefined) return without("it reports no such disk, as for a network file system or a tmpfs");
  const percent = Math.round(disk.usedPercent * 10) / 10;
  const free = disk.free === undefined ? "" : `, ${formatBytes(disk.free)} free`;
  return {
    ...node,
    state: disk.usedPercent > input.percent ? "full" : "room",
    mountpoint: disk.path,
    percent,
    words: `${node.name}: ${percent} % of ${disk.path} used${free}.`,
  };
}
