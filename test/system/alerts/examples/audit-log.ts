import { AUDIT_EVENT_ALERTS } from "../../../../src/vocabulary/audit-events.ts";
import type { Example } from "../example.ts";

const { denials, ...timed } = AUDIT_EVENT_ALERTS;
const DENIALS = 'sealwatch_audit_log_recent_denials{vault_cluster="prod"}';
const NODE = '{vault_cluster="prod",vault_node="vault-0"}';

export const examples: readonly Example[] = [
  ...Object.entries(timed).map(([event, alert]) => {
    const series = `sealwatch_audit_log_event_timestamp_seconds{vault_cluster="prod",event="${event}"}`;
    return { alert, well: { [series]: 0 }, ill: { [series]: { fromNow: -5 } } };
  }),
  { alert: denials, well: { [DENIALS]: 30 }, ill: { [DENIALS]: 300 } },
  {
    alert: "SealwatchAuditLogIncomplete",
    well: {
      'sealwatch_cluster_active_nodes{vault_cluster="prod"}': 1,
      'sealwatch_audit_log_current{vault_cluster="prod"}': 1,
      [`sealwatch_node_up${NODE}`]: 1,
      [`sealwatch_audit_log_readable${NODE}`]: 1,
      [`sealwatch_audit_log_lag_seconds${NODE}`]: 1,
      [`sealwatch_audit_log_dropped_records_total${NODE}`]: 0,
    },
    ill: { [`sealwatch_audit_log_readable${NODE}`]: 0 },
  },
];
