import type { Process } from "../diagnosis/facts/processes.ts";
import type { Evaluation } from "../diagnosis/evaluation/evaluate.ts";
import { gauge, withSamples, type Family, type FamilyDeclaration } from "./collector.ts";

const NODE = ["vault_node"];

const READINGS: readonly (readonly [FamilyDeclaration, (process: Process) => number | undefined])[] = [
  [
    gauge("sealwatch_server_start_timestamp_seconds", "Unix time when the active node's process started.", NODE),
    ({ startedAt }) => Math.floor(startedAt / 1000),
  ],
  [
    gauge("sealwatch_server_resident_memory_bytes", "Resident memory of the active node's process.", NODE),
    ({ residentBytes }) => residentBytes,
  ],
  [
    gauge("sealwatch_server_open_fds", "File descriptors that the active node's process has open.", NODE),
    ({ openFiles }) => openFiles,
  ],
  [gauge("sealwatch_server_max_fds", "The limit of sealwatch_server_open_fds.", NODE), ({ maxFiles }) => maxFiles],
];

export const PROCESS_FAMILIES: readonly FamilyDeclaration[] = READINGS.map(([family]) => family);

export function processFamilies(reading: Evaluation["processes"]): readonly Family[] {
  const { leader = "", byNode = {} } = reading !== undefined && "value" in reading ? reading.value : {};
  const process = byNode[leader];
  return READINGS.map(([family, read]) => {
    const value = process && read(process);
    return withSamples(family, value === undefined ? [] : [{ labels: { vault_node: leader }, value }]);
  });
}
