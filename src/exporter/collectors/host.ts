import { MAX_DISKS, readMachines, type Machine } from "../../diagnosis/facts/machines.ts";
import { sysHostInfo } from "../../vault/endpoints/server.ts";
import { gauge, withSamples, type Collector, type Sample } from "../collector.ts";

const NODE = ["vault_node"];
const DISK = ["vault_node", "mountpoint"];

const memoryTotal = gauge(
  "sealwatch_host_memory_bytes",
  "Memory of the node's machine. In a container this is the host's memory, not the container's limit.",
  NODE,
);
const memoryAvailable = gauge(
  "sealwatch_host_memory_available_bytes",
  "Memory that the node's machine can still give out without swapping. A container may reach its limit long before.",
  NODE,
);
const diskUsed = gauge(
  "sealwatch_host_disk_used_bytes",
  `Used space of a local file system that the node sees; the ${MAX_DISKS} fullest. Without network file systems, tmpfs, overlays, read-only images and boot partitions.`,
  DISK,
);
const diskAvailable = gauge(
  "sealwatch_host_disk_available_bytes",
  "Space of that file system that the node can still use, without what is reserved for root.",
  DISK,
);

/** Only the active node must respond. A standby that does not has no samples. */
export const host: Collector = {
  name: "host",
  help: "Memory and disks of the active node's machine, and of each standby that answers for itself. Off unless it is named in the configuration.",
  families: [memoryTotal, memoryAvailable, diskUsed, diskAvailable],
  policy: [{ path: sysHostInfo.path, capabilities: ["read"] }],
  async collect(context) {
    const { machines, failure } = await readMachines(context);
    if (failure !== undefined) context.note(failure);
    const samples = (read: (machine: Machine) => readonly Sample[]) => machines.flatMap(read);
    return [
      withSamples(memoryTotal, samples(ofMemory("totalBytes"))),
      withSamples(memoryAvailable, samples(ofMemory("availableBytes"))),
      withSamples(diskUsed, samples(ofDisks("used"))),
      withSamples(diskAvailable, samples(ofDisks("free"))),
    ];
  },
};

function ofMemory(field: "totalBytes" | "availableBytes") {
  return ({ node, memory }: Machine): readonly Sample[] =>
    memory === undefined ? [] : [{ labels: { vault_node: node }, value: memory[field] }];
}

function ofDisks(field: "used" | "free") {
  return ({ node, disks }: Machine): readonly Sample[] =>
    disks.flatMap(({ path, [field]: value }) =>
      value === undefined ? [] : [{ labels: { vault_node: node, mountpoint: path }, value }],
    );
}
