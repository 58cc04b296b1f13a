import { z } from "zod";
import { isRecent } from "../../diagnosis/problems/stale-backup.ts";
import { defineCheck } from "../action.ts";
import { formatSeconds } from "../sentence.ts";
import { requiredService } from "../services.ts";

/** Uses the latest listing of all the cluster's backup destinations. Does not call Vault. */
export const backupAge = defineCheck({
  name: "backup.age",
  summary: "Read the age of the newest backup",
  input: z.strictObject({
    destination: z.string().optional().describe("Only this destination counts, and it is listed again."),
  }),
  output: z.object({
    known: z.boolean().describe("A destination lists at least one finished backup, or reports one."),
    age_seconds: z.int().describe("The age of the newest backup in any destination; 0 if no backup is known."),
    destination: z.string().describe("The destination that holds the newest backup; empty if no backup is known."),
    recent: z.boolean().describe("The newest backup is not stale, by the interval of its destination."),
    job_on_time: z
      .boolean()
      .describe("A backup job has made a recent backup. Unlike for `recent`, no one-off snapshot counts."),
    reported: z.boolean().describe("The newest backup is only reported, as by a CronJob: no file was seen."),
    left_out: z
      .string()
      .describe(
        "What was ignored, as text: corrupt files, files with another suffix, folders, destinations that cannot be listed, jobs that failed or are suspended.",
      ),
  }),
  sentence: (result) =>
    result.known
      ? `The newest backup is ${formatSeconds(result.age_seconds)} old (${result.destination}${result.reported ? ", as reported" : ""}).`
      : "No backup is known.",
  policy: [],
  read: async ({ cluster, clock, services, signal }, { destination }) => {
    const backups = requiredService(services.backups, {
      task: `tell the age of ${cluster.name}'s backups`,
      lack: "sealwatch is not watching any backups",
      advice: "list them in clusters[].backups",
    });
    const { found, isJobOnTime, leftOut } = await backups.newest(cluster.name, { signal, destination });
    return {
      known: found !== undefined,
      age_seconds: found === undefined ? 0 : Math.max(0, Math.floor((clock.now() - found.at) / 1000)),
      destination: found?.destination ?? "",
      recent: isRecent(found?.at, found?.intervalMs ?? 0, clock.now()),
      job_on_time: isJobOnTime === true,
      reported: found?.isReported === true,
      left_out: leftOut.join("; "),
    };
  },
});
