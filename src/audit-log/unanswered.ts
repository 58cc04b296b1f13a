import type { AuditEntry } from "./audit-entry.ts";

/**
 * The audit log has no response to these requests. For `sys/audit/`, only the device that is being disabled lacks it.
 */
export const UNANSWERED = "sys/(?:seal|step-down|audit/)";
const UNANSWERED_PATH = new RegExp(`^${UNANSWERED}`, "u");

/** Whether it is certain that no response follows this request. */
export function isUnanswered({ request, auth, error }: AuditEntry): boolean {
  const path = typeof request?.path === "string" ? request.path : "";
  // A refused change of a device does get a response. A new device's test message has no caller.
  return path.startsWith("sys/audit/") ? !error && auth?.display_name !== undefined : UNANSWERED_PATH.test(path);
}
