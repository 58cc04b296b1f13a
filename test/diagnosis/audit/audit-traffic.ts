import { hash } from "node:crypto";
import { ClusterActivity } from "../../../src/audit-log/activity/cluster-activity.ts";
import type { AuditEntry } from "../../../src/audit-log/audit-entry.ts";
import type { UsageSettings } from "../../../src/audit-log/events/usage-tracker.ts";
import { findAuditEvidence } from "../../../src/diagnosis/audit/find-evidence.ts";
import { NOW } from "../cluster-state.ts";

export const hashed = (value: string) => `hmac-sha256:${hash("sha256", value)}`;

/** A record without its time. The shapes are those that `test/system/outages/client-outages` sees on real servers. */
export type Call = Omit<AuditEntry, "time"> & { readonly node?: string };

const MOUNTS = {
  "secret/": "kv",
  "database/": "database",
  "sys/": "system",
  "identity/": "identity",
  "auth/approle/": "approle",
  "pki/": "pki",
  "auth/jwt/": "jwt",
  "auth/cert/": "cert",
  "auth/ldap/": "ldap",
  "auth/token/": "token",
};

export const tokenOf = (role: string, more = {}) => ({
  accessor: hashed(`accessor ${role}`),
  display_name: "approle",
  metadata: { role_name: role },
  policies: ["default", role],
  ...more,
});

export function call(role: string, operation: string, path: string, data?: Record<string, unknown>): Call {
  const [mount_point, mount_type] = Object.entries(MOUNTS).find(([mount]) => path.startsWith(mount)) ?? [];
  const client = { client_token: role ? hashed(role) : undefined, remote_address: "192.0.2.1", remote_port: 40_000 };
  const request = { operation, path, data, mount_point, mount_type, ...client };
  return { type: "response", auth: role ? tokenOf(role) : {}, request, response: { data: {} } };
}

export const read = (role: string, path = `secret/data/${role}/db`) => call(role, "read", path);
export const write = (path: string, data?: Record<string, unknown>) => call("operator", "update", path, data);

export function login(role: string, secretId = role): Call {
  const data = { role_id: hashed(`id ${role}`), secret_id: hashed(`secret ${secretId}`) };
  return { ...call("", "update", "auth/approle/login", data), auth: tokenOf(role), response: { auth: tokenOf(role) } };
}

export const userLogin = (user: string, password = user) =>
  call("", "update", `auth/ldap/login/${user}`, { password: hashed(password) });

export function jwtLogin(role: string, jwt: string): Call {
  const sent = call("", "update", "auth/jwt/login", { role: hashed(role), jwt: hashed(jwt) });
  return { ...sent, auth: tokenOf(role), response: { auth: tokenOf(role) } };
}

export function certLogin(role: string): Call {
  const sent = call("", "update", "auth/cert/login", { name: hashed(role) });
  return { ...sent, auth: tokenOf(role), response: { auth: tokenOf(role) } };
}

export const from = (address: string, base: Call): Call => ({
  ...base,
  request: { ...base.request, remote_address: address },
});

export const missing = ({ response: _response, ...base }: Call): Call => base;
export const failed = (base: Call, error = "invalid request", detail = error): Call => ({
  ...base,
  auth: base.request?.client_token ? (base.auth ?? {}) : {},
  error,
  response: { data: { error: hashed(detail) } },
});
export const denied = (base: Call) => failed(base, "1 error occurred:\n\t* permission denied\n\n");
export const invalidToken = (base: Call): Call => ({ ...denied(base), auth: {} });
export const lockedOut = (base: Call): Call => ({ ...base, auth: {}, error: "permission denied", response: {} });

/** An audit log with a clock of its own. */
export function createTraffic(settings?: UsageSettings) {
  let now = NOW;
  const stored = new Map<string, string>();
  const records = {
    get: async (key: string) => await Promise.resolve(stored.get(key)),
    put: async (key: string, text: string) => await Promise.resolve(stored.set(key, text)),
  };
  const open = () => new ClusterActivity({ cluster: "prod", clock: { now: () => now }, settings: () => settings });
  let activity = open();
  const log: (readonly [AuditEntry, string])[] = [];
  const add = (...calls: readonly Call[]) => {
    for (const { node = "vault-0", ...entry } of calls) {
      const record = { ...entry, time: new Date(++now).toISOString() };
      log.push([record, node]);
      activity.add(record, node);
    }
  };
  const source = () => ({ source: "file" as const, lastRecordAt: now, lagMs: 0, dropped: 0, droppedAt: undefined });
  const audit = () => ({ sources: new Map([["vault-0", source()]]), activity: activity.current() });
  const evidence = () => findAuditEvidence(audit(), { at: now, leader: "vault-0" });
  return {
    add,
    audit,
    source,
    evidence,
    stored,
    now: () => now,
    failures: () => evidence().failures,
    repeat: (times: number, calls: readonly Call[] | ((index: number) => readonly Call[]), everyMs = 1000) => {
      for (let index = 0; index < times; index++) {
        now += everyMs;
        add(...(typeof calls === "function" ? calls(index) : calls));
      }
    },
    /**
     * Simulates a restart. The new process reads the last `reread` records again, or only those that `isRead` selects.
     */
    restart: async (reread: number, isRead = (_index: number) => true) => {
      await activity.sync(records);
      activity = open();
      await activity.sync(records);
      for (const [entry, node] of log.slice(log.length - reread).filter((_, index) => isRead(index)))
        activity.add(entry, node);
    },
  };
}
