import {
  ANSWERS,
  enveloped,
  errors,
  NO_CONTENT,
  type Route,
  type RouteContext,
  type SimulatedAnswer,
} from "../route.ts";
import { isMounted } from "./leases.ts";

const QUOTAS = "sys/quotas/rate-limit";

export const QUOTA_ROUTES: readonly Route[] = [
  { method: "GET", path: `${QUOTAS}/`, needs: ["list"], onStandby: "read", answer: quotasAnswer },
  { method: "GET", path: `${QUOTAS}/+`, needs: ["read"], onStandby: "read", answer: quotaAnswer },
  { method: "PUT", path: `${QUOTAS}/+`, needs: ["update"], onStandby: "forwarded", answer: writeQuotaAnswer },
  { method: "DELETE", path: `${QUOTAS}/+`, needs: ["delete"], onStandby: "forwarded", answer: deleteQuotaAnswer },
  { method: "GET", path: "sys/quotas/config", needs: ["read"], onStandby: "read", answer: quotaConfigAnswer },
];

function quotasAnswer({ state }: RouteContext): SimulatedAnswer {
  const keys = [...state.system.quotas.keys()];
  return keys.length === 0 ? ANSWERS.nothing : enveloped({ keys });
}

function quotaAnswer({ state, path }: RouteContext): SimulatedAnswer {
  const name = nameIn(path);
  const quota = state.system.quotas.get(name);
  if (quota === undefined) return ANSWERS.nothing;
  return enveloped({ block_interval: 0, inheritable: true, ...quota, name, role: "", type: "rate-limit" });
}

function writeQuotaAnswer({ state, path, body }: RouteContext): SimulatedAnswer {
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

function deleteQuotaAnswer({ state, path }: RouteContext): SimulatedAnswer {
  state.system.quotas.delete(nameIn(path));
  return NO_CONTENT;
}

function quotaConfigAnswer(): SimulatedAnswer {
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
