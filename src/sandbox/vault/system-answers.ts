import { ANSWERS, NO_CONTENT, enveloped, errors, raw } from "./answers.ts";
import type { SimulatedAnswer } from "./answers.ts";
import { licenseAnswer, replicationAnswer } from "./enterprise.ts";
import type { Route, RouteContext } from "./route.ts";
import { isMounted } from "./lease-answers.ts";
import { vaultOnly } from "./vault-only.ts";

const QUOTAS = "sys/quotas/rate-limit";

/** The paths of the audit devices, the keyring, the quotas and Vault's own of seal and replication. */
export const SYSTEM_ROUTES: readonly Route[] = [
  { method: "GET", path: "sys/audit", needs: ["read", "sudo"], onStandby: "read", answer: auditAnswer },
  { method: "GET", path: "sys/key-status", needs: ["read"], onStandby: "read", answer: keyStatusAnswer },
  { method: "PUT", path: "sys/rotate", needs: ["update", "sudo"], onStandby: "forwarded", answer: rotateAnswer },
  { method: "GET", path: `${QUOTAS}/`, needs: ["list"], onStandby: "read", answer: quotasAnswer },
  { method: "GET", path: `${QUOTAS}/+`, needs: ["read"], onStandby: "read", answer: quotaAnswer },
  { method: "PUT", path: `${QUOTAS}/+`, needs: ["update"], onStandby: "forwarded", answer: writeQuotaAnswer },
  { method: "DELETE", path: `${QUOTAS}/+`, needs: ["delete"], onStandby: "forwarded", answer: deleteQuotaAnswer },
  { method: "GET", path: "sys/quotas/config", needs: ["read"], onStandby: "read", answer: quotaConfigAnswer },
  ...vaultOnly({
    method: "GET",
    path: "sys/seal-backend-status",
    onStandby: "local",
    openbao: ANSWERS.badToken,
    answer: ({ state }) =>
      raw({ healthy: state.kmsAvailable, backends: [{ name: state.settings.sealType, healthy: state.kmsAvailable }] }),
  }),
  ...vaultOnly({
    method: "GET",
    path: "sys/replication/status",
    onStandby: "local",
    openbao: errors(404, "unsupported path"),
    answer: replicationAnswer,
  }),
  {
    product: "vault",
    method: "GET",
    path: "sys/license/status",
    needs: ["read"],
    onStandby: "forwarded",
    answer: licenseAnswer,
  },
];

function auditAnswer({ state }: RouteContext): SimulatedAnswer {
  const device = (path: string) => ({
    description: "",
    local: false,
    options: { file_path: `audit-${path.replace("/", "")}.log`, mode: state.system.auditMode },
    path,
    type: "file",
  });
  return doubled(Object.fromEntries(state.system.auditDevices.map((path) => [path, device(path)])));
}

function keyStatusAnswer({ state }: RouteContext): SimulatedAnswer {
  const { term, installedAt, encryptions } = state.system.keyring;
  return doubled({ encryptions, install_time: new Date(installedAt).toISOString(), term });
}

function rotateAnswer({ state, now }: RouteContext): SimulatedAnswer {
  state.system.keyring = { term: state.system.keyring.term + 1, installedAt: now, encryptions: 1 };
  return NO_CONTENT;
}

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

/** Vault repeats the content of `data` at the top of some answers. */
function doubled(data: Record<string, unknown>): SimulatedAnswer {
  const answer = enveloped(data);
  return { ...answer, body: { ...data, ...(answer.body as Record<string, unknown>) } };
}
