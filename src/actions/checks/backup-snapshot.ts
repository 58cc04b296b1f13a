import { z } from "zod";
import { defineCheck } from "../action.ts";
import { requiredService } from "../services.ts";

/**
 * Reads a stored snapshot to its end and verifies its checksums, without calling Vault. Only a restore proves that it
 * can be decrypted, which takes the cluster's key shares or KMS. A file too large to read within the step's time limit
 * fails the step.
 */
export const backupSnapshot = defineCheck({
  name: "backup.snapshot",
  summary: "Verify a stored snapshot",
  input: z.strictObject({
    name: z.string().describe("The file name, without a folder."),
    destination: z
      .string()
      .min(1)
      .optional()
      .describe("A name in the cluster's `backups`; default: the first that stores files."),
  }),
  output: z.object({
    found: z.boolean().describe("The file exists and is complete."),
    place: z.string().describe("Where the cluster's snapshots are kept, as text."),
    bytes: z.int().describe("The size of the file; 0 if it is not found."),
    sha256: z.string().describe("The checksum of the whole file, in hex; empty if it is not found."),
    index: z.int().describe("The last raft index in the snapshot; 0 if it is not found."),
  }),
  sentence: (result, { name }) =>
    result.found
      ? `${name} is in ${result.place}, raft index ${result.index}.`
      : `There is no intact ${name} in ${result.place}.`,
  policy: [],
  read: async ({ cluster, services, signal }, { name, destination }) => {
    const snapshots = requiredService(services.snapshots, {
      task: `look for the snapshot ${name} of ${cluster.name}`,
      lack: "no destination for snapshots is configured",
      advice: "give the cluster a directory or a bucket in clusters[].backups",
    });
    const held = await snapshots.find(cluster.name, name, { signal, destination });
    return {
      found: held !== undefined,
      place: snapshots.describe(cluster.name, destination) ?? "",
      bytes: held?.bytes ?? 0,
      sha256: held?.sha256 ?? "",
      index: held?.index ?? 0,
    };
  },
});
