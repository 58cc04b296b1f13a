import type { Example } from "../example.ts";

const LEADER = '{vault_cluster="prod",vault_node="vault-0"}';

/** Ten operations a second, which take 5 ms each, and 600 ms in the incident. */
function timer(alert: string, count: string, seconds: string): Example {
  return {
    alert,
    well: { [count + LEADER]: { perSecond: 10 }, [seconds + LEADER]: { perSecond: 0.05 } },
    ill: { [seconds + LEADER]: { perSecond: 6 } },
  };
}

export const examples: readonly Example[] = [
  timer("VaultRequestsSlow", "sealwatch_requests_total", "sealwatch_request_seconds_total"),
  timer("VaultRaftCommitsSlow", "sealwatch_raft_commits_total", "sealwatch_raft_commit_seconds_total"),
  timer("VaultAuditSlow", "sealwatch_audit_writes_total", "sealwatch_audit_write_seconds_total"),
];
