import { dataRolledBack } from "../../diagnosis/problems/data-rolled-back.ts";
import { oldData } from "../../diagnosis/problems/old-data.ts";
import { FailureError } from "../../lib/failure.ts";
import type { ActionContext } from "../action.ts";

/**
 * Throws while a member has old data, because such a cluster passes every other check. Polls only a cluster that is
 * known to have had a restore, a replaced node or a rollback.
 */
export async function requireCurrentData({ cluster, services, signal }: ActionContext): Promise<void> {
  const { fork, rollback, disks = [] } = (await services.lastLayout?.(cluster.name))?.raftHistory?.value ?? {};
  if (fork === undefined && rollback === undefined && disks.every(({ replacedAfter }) => replacedAfter === undefined))
    return;
  const { problems = [] } = (await services.diagnose?.(cluster, { signal })) ?? {};
  const found = problems.find(({ name }) => name === dataRolledBack.name || name === oldData.name);
  if (found !== undefined)
    throw new FailureError({ reason: "refused", retryable: false, message: `${found.says} ${found.helps}` });
}
