import type { BackupWatch } from "../backup/watch.ts";
import type { Diagnosis } from "../diagnosis/diagnosis.ts";

/** Has a diagnosis look at backups too. `of` gives the watches of a cluster, and undefined where this program does not list them. */
export function withBackups(
  diagnosis: Diagnosis,
  of: (cluster: string) => readonly BackupWatch[] | undefined,
): Diagnosis {
  return {
    ...diagnosis,
    look: async (reads) => {
      const watches = of(reads.cluster.name);
      return await diagnosis.look(watches === undefined ? reads : { ...reads, backups: () => watches });
    },
  };
}
