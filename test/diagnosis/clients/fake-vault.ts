import { dependencies } from "../../../src/diagnosis/facts/dependencies.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { certificateWithDates, crlWithDates } from "../../../src/sandbox/vault/der.ts";
import { ALERT_THRESHOLDS } from "../../../src/vocabulary/alert-thresholds.ts";
import { evaluateSketch, NOW, buildClusterState } from "../cluster-state.ts";

export const HOUR = 3_600_000;
export const DAY = 24 * HOUR;

export const failure = (reason, message = reason, statusCode = 0) =>
  new FailureError({ reason, message, retryable: false }, { cause: { statusCode } });

/** The responses of a PKI mount by path. Times are from NOW. */
export function pki(mount, { ends = 365 * DAY, began = -365 * DAY, roles = {}, crl = [0, 72 * HOUR], ...more } = {}) {
  const certificate = certificateWithDates("example.org", NOW + began, NOW + ends);
  const issuer = { certificate, ca_chain: [certificate, ...(more.chain ?? [])] };
  return {
    [`${mount}issuers`]: { key_info: { one: { issuer_name: "root", is_default: true, key_id: "k" } } },
    [`${mount}issuer/one`]: { ...issuer, ...more.issuer },
    [`${mount}issuer/one/json`]: issuer,
    [`${mount}issuer/one/crl/der`]: crlWithDates("example.org", NOW + crl[0], NOW + crl[1]),
    [`${mount}roles`]: Object.keys(roles).length === 0 ? failure("not-found") : { keys: Object.keys(roles) },
    ...Object.fromEntries(Object.entries(roles).map(([name, role]) => [`${mount}roles/${name}`, role])),
    [`sys/mounts/${mount}tune`]: { default_lease_ttl: 7 * 86_400, max_lease_ttl: 100 * 86_400 },
    [`${mount}config/urls`]: { crl_distribution_points: more.published ? ["http://vault/crl"] : [] },
    [`${mount}config/crl`]: more.crlSettings ?? {},
  };
}

/** A leader that responds from a table and counts its requests, and a clock that each poll advances. */
export function watch(answers, { tokens = [] } = {}) {
  const vault = { answers, requests: [], at: NOW, foundBefore: {}, value: undefined };
  const mounts = () => Object.keys(vault.answers).flatMap((path) => /^.*\/(?=issuers$)/u.exec(path)?.[0] ?? []);
  const respond = (path) => {
    vault.requests.push(path);
    const table = Object.fromEntries(mounts().map((mount) => [mount, { type: "pki", accessor: mount }]));
    const usual = { "sys/mounts": table, "sys/auth": {} };
    const found =
      vault.answers[path] ?? usual[path] ?? (path.endsWith("-probe") ? failure("not-found", "", 404) : null);
    if (found === null) throw new Error(`nobody answers ${path}`);
    if (found instanceof Error) throw found;
    return found;
  };
  const node = {
    name: "vault-0",
    read: async (endpoint) => endpoint.response.parse({ data: respond(endpoint.path) }),
    stream: async ({ path }) => ({ body: [respond(path)] }),
  };
  /** Gives the problems as `name subject: detail`. */
  const poll = async (afterMs = 0) => {
    const at = (vault.at += afterMs);
    const reads = {
      thresholds: ALERT_THRESHOLDS,
      cluster: { clients: { tokens } },
      clock: { now: () => at },
      timeoutMs: 9000,
      observation: buildClusterState({ at }),
      foundBefore: vault.foundBefore,
      active: async () => node,
      native: async () => [{ name: "core_mount_table_num_entries", value: mounts().length }],
    };
    vault.value = await dependencies.read(reads, vault.value && { value: vault.value, at });
  };
  const evaluation = () => evaluateSketch({ at: vault.at, facts: { dependencies: vault.value } });
  return Object.assign(vault, {
    evaluation,
    /** Polls every `everyMs` for so long, or once. Gives the problems as `name subject: detail`. */
    after: async (totalMs = 0, everyMs = 15_000) => {
      if (totalMs === 0) await poll();
      for (let passed = 0; passed < totalMs; passed += everyMs) await poll(everyMs);
      return evaluation().problems.map(({ name, mount, node, detail }) => `${name} ${mount ?? node}: ${detail}`);
    },
  });
}
