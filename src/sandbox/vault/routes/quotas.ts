import {
  RESPONSES,
  enveloped,
  errors,
  NO_CONTENT,
  type Route,
  type RouteContext,
  type SimulatedResponse,
} from "../route.ts";
import { isMounted } from "./leases.ts";

const QUOTAS = "sys/quotas/rate-limit";

export const QUOTA_ROUTES: readonly Route[] = [
  { method: "GET", path: `${QUOTAS}/`, needs: ["list"], onStandby: "read", handle: handleQuotas },
  { method: "GET", path: `${QUOTAS}/+`, needs: ["read"], onStandby: "read", handle: handleQuota },
  { method: "PUT", path: `${QUOTAS}/+`, needs: ["update"], onStandby: "forwarded", handle: handleWriteQuota },
  { method: "DELETE", path: `${QUOTAS}/+`, needs: ["delete"], onStandby: "forwarded", handle: handleDeleteQuota },
  { method: "GET", path: "sys/quotas/config", needs: ["read"], onStandby: "read", handle: handleQuotaConfig },
];

function handleQuotas({ state }: RouteContext): SimulatedResponse {
  const keys = [...state.system.quotas.keys()];
  return keys.length === 0 ? RESPONSES.nothing : enveloped({ keys });
}

function handleQuota({ state, path }: RouteContext): SimulatedResponse {
  const name = nameIn(path);
  const quota = state.system.quotas.get(name);
  if (quota === undefined) return RESPONSES.nothing;
  return enveloped({ block_interval: 0, inheritable: true, ...quota, name, role: "", type: "rate-limit" });
}

function handleWriteQuota({ state, path, body }: RouteContext): SimulatedResponse {
  const rate = Number(body["rate"]);
  if (!(rate > 0)) return errors(400, "'rate' is invalid");
  const { interval: text } = body;
  const interval = typeof text === "string" ? Number.parseInt(text, 10) : 1;
  const limited = typeof body["path"] === "string" ? body["path"] : "";
  if (limited !== "" && !isMounted(state, limited)) return errors(400, `invalid mount path ${JSON.stringify(limited)}`);
  const [taken] =
    [...state.system.quotas].find(([name, quota]) => name !== nameIn(path) && quota.path === limited) ?? [];
  if (taken !== undefined) return errors(400, `quota rule with similar properties exists under the name "${taken}"`);
  state.system.quotas.set(nameIn(path), { rate, interval, path: limited });
  return NO_CONTENT;
}

function handleDeleteQuota({ state, path }: RouteContext): SimulatedResponse {
  state.system.quotas.delete(nameIn(path));
  return NO_CONTENT;
}

function handleQuotaConfig(): SimulatedResponse {
  return enveloped({
    enable_rate_limit_audit_logging: false,
    enable_rate_limit_response_headers: false,
    rate_limit_exempt_paths: [
      "sys/generate-recovery-token/attempt",
      "sys/generate-recovery-token/update",
      "sys/generate-root/attempt",
      "sys/generate-root/update",
      "sys/health",
      "sys/seal-status",
      "sys/unseal",
    ],
  });
}

function nameIn(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
