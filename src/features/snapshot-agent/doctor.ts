import { withSnapshotLogin } from "../../app/snapshot-source.ts";
import type { Take } from "../../config/sections/backup/take.ts";
import { untilAborted } from "../../lib/deadline.ts";
import { formatDuration } from "../../lib/duration.ts";
import { isTimeout, toFailure } from "../../lib/failure.ts";
import { probeDirectory } from "../../lib/files/probe-directory.ts";
import { silentLogger } from "../../lib/logger.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import { renderPolicyRule } from "../../vocabulary/vault-policy.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { raftSnapshot } from "../../vault/endpoints/raft.ts";
import { ownCapabilities } from "../../vault/endpoints/tokens.ts";
import type { Env } from "../../cli/settings.ts";
import { notChecked, ok, problem, splitAdvice, warning, type Verdict } from "../../cli/verdict.ts";
import { valueOf, type ClusterExam } from "../../cli/doctor/examine.ts";
import { notTried } from "../../cli/doctor/rule.ts";

const CALL_MS = 3000;
const WRITE_MS = 10_000;

/**
 * For each destination with `take`, checks on the active node whether its login may take a snapshot, and whether its
 * directory takes a file. Takes no snapshot.
 */
export async function checkSnapshotLogins(
  { config, active, evaluation }: Pick<ClusterExam, "config" | "active" | "evaluation">,
  cluster: VaultCluster,
  env: Env,
): Promise<readonly Verdict[]> {
  const node = valueOf(active)?.name;
  const { path } = raftSnapshot;
  const checkLogin = async (name: string, take: Take): Promise<Verdict> => {
    if (node === undefined) return notTried(`${name}: its login`, { active, evaluation });
    try {
      const { [path]: held = [] } = await withSnapshotLogin(
        { config, login: take, cluster: () => cluster, env, logger: silentLogger },
        async (own) => await own.node(node).read(ownCapabilities([path], "root"), { timeoutMs: CALL_MS }),
      );
      if (held.includes("read") || held.includes("root"))
        return ok(`${name}: ${loginOf(take)} may take the snapshot that is due every ${formatDuration(take.every)}`);
      return problem(
        `${name}: ${loginOf(take)} may not read ${path}`,
        `add: ${renderPolicyRule({ path, capabilities: ["read"] })}`,
      );
    } catch (error) {
      if (isTimeout(toFailure(error))) return notChecked(`${name}: its login`, toFailure(error));
      const [seen, fix] = splitAdvice(toFailure(error).message, `check ${loginOf(take)}`);
      return problem(`${name}: cannot check ${loginOf(take)}: ${seen}`, fix);
    }
  };
  const verdicts = config.backups.flatMap(({ name, take, directory }) =>
    take === undefined ? [] : [checkLogin(name, take), checkDirectory(name, directory)],
  );
  return (await Promise.all(verdicts)).filter((verdict) => verdict !== undefined);
}

/** Only warns, because the server may run as another user or on another machine. */
async function checkDirectory(name: string, directory: string | undefined): Promise<Verdict | undefined> {
  if (directory === undefined) return undefined;
  try {
    await untilAborted(probeDirectory(directory), timeoutSignal(WRITE_MS), `cannot write a file in ${directory}`);
    return undefined;
  } catch (error) {
    const [seen, fix] = splitAdvice(toFailure(error).message, "check the volume");
    return warning(`${name}: no snapshot can be saved: ${seen}`, fix);
  }
}

function loginOf({ token, auth }: Take): string {
  if (token !== undefined) return "take.token";
  return auth === undefined ? "the cluster's read token" : "take.auth";
}
