import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { formatIsoTime } from "../../lib/iso-time.ts";
import {
  kubernetesFailure,
  kubernetesStatusOf,
  openKubernetes,
  type KubernetesLogin,
} from "../../kubernetes/client.ts";
import type { BackupReport } from "../listing.ts";
import type { DestinationClient } from "../destination-client.ts";
import { listingOfReport } from "../report.ts";

type CronJobAddress = KubernetesLogin & { readonly namespace: string; readonly name: string };

/** The client has already turned times into dates. */
const Time = z.date().transform((date) => date.getTime());

const CronJob = z.object({
  kind: z.literal("CronJob"),
  spec: z.object({ suspend: z.boolean().optional() }),
  status: z
    .object({
      active: z.array(z.unknown()).optional(),
      lastScheduleTime: Time.optional(),
      /** When the last successful job finished. */
      lastSuccessfulTime: Time.optional(),
    })
    .default({}),
});
type CronJob = z.infer<typeof CronJob>;

/** A Kubernetes CronJob that makes backups. Its success only says that its containers exited with code 0. */
export function createCronJobDestination(name: string, address: CronJobAddress): DestinationClient {
  return { name, list: async (signal) => listingOfReport(reportOf(await getCronJob(address, signal), address)) };
}

async function getCronJob(address: CronJobAddress, signal: AbortSignal): Promise<CronJob> {
  const { namespace, name } = address;
  const task = `get the CronJob ${name} of namespace ${namespace}`;
  const { client, until } = await openKubernetes(address, "cronJob.kubeconfigFile");
  const api = new client.BatchV1Api(until(signal));
  const response = await api.readNamespacedCronJob({ namespace, name }).catch((error: unknown) => {
    if (kubernetesStatusOf(error) !== 404)
      throw kubernetesFailure({ task, needs: "`get` of `cronjobs` in the API group `batch`" }, error);
    throw failure(
      "not-found",
      task,
      "it does not exist (404); create it, or correct cronJob.namespace and cronJob.name",
    );
  });
  const parsed = CronJob.safeParse(response);
  if (parsed.success) return parsed.data;
  throw failure(
    "invalid-answer",
    task,
    "the response is not a CronJob; check whether a proxy answers instead of the API",
  );
}

function failure(reason: "not-found" | "invalid-answer", task: string, why: string): FailureError {
  return new FailureError({ reason, retryable: true, message: `cannot ${task} at the Kubernetes API: ${why}` });
}

function reportOf({ spec, status }: CronJob, { namespace, name }: CronJobAddress): BackupReport {
  const { active = [], lastScheduleTime, lastSuccessfulTime } = status;
  const lastSuccess = lastSuccessfulTime ?? "never";
  const cronJob = `the CronJob ${namespace}/${name}`;
  if (spec.suspend === true) return { lastSuccess, trouble: { reason: "suspended", text: `${cronJob} is suspended` } };
  // A CronJob records no failure. A job that was started, is over and left no success has failed, or was deleted.
  if (lastScheduleTime === undefined || active.length > 0 || lastScheduleTime <= (lastSuccessfulTime ?? 0))
    return { lastSuccess };
  const text = `the last job of ${cronJob}, due at ${formatIsoTime(lastScheduleTime)}, did not succeed`;
  return { lastSuccess, trouble: { reason: "failed", text } };
}
