import type { z } from "zod";
import type { Action, Check, Values } from "../../../src/actions/action.ts";
import type { Registered } from "../../../src/actions/registry.ts";

/** The node that examples are about: the last of the three that contract suites make. */
export const TARGET = "vault-2";

type Inputs = { readonly [Each in Registered as Each["name"]]: z.input<Each["input"]> };
type WithRequiredInput = { [Name in keyof Inputs]: {} extends Inputs[Name] ? never : Name }[keyof Inputs];

/**
 * The example inputs for the contract suites. The type requires an entry for each check or action that has a required
 * input.
 */
const EXAMPLES: Partial<Inputs> & Pick<Inputs, WithRequiredInput> = {
  "backup.last-drill": { destination: "nightly" },
  "backup.restore-drill": { destination: "nightly" },
  "backup.snapshot": { name: "before-upgrade.snap" },
  "cluster.busiest-caller": { of: "requests" },
  "cluster.client-recovery": { ids: ["0a1b2c"] },
  "cluster.problems": { node: TARGET },
  "cluster.next-step": { node: TARGET },
  "cluster.remedy": { kind: "restart", nodes: [TARGET] },
  "exec.run": { name: "restart-vault", node: TARGET },
  "http.probe": { target: "website" },
  "investigation.list": { list: "leaked-ci" },
  "kubernetes.delete-volume": { node: TARGET, uid: "claim-6" },
  "kubernetes.disruption-budget": { node: TARGET },
  "kubernetes.events": { node: TARGET },
  "kubernetes.host": { node: TARGET },
  "kubernetes.logs": { node: TARGET },
  "kubernetes.pod": { node: TARGET },
  "kubernetes.restart-pod": { node: TARGET, uid: "pod-3" },
  "kubernetes.scale-up": { replicas: 5 },
  "kubernetes.volumes": { node: TARGET },
  "prometheus.query": { query: "up" },
  "prometheus.query-range": { query: "up", window: "30m" },
  "run.superseded": { by: "reopening" },
  "run.latest": { runbook: "emergency-seal", called: "vault.seal-cluster" },
  "vault.audit-disable": { device: "file/" },
  "vault.auth-method": { path: "userpass" },
  "vault.capabilities": { paths: "sys/metrics, sys/seal", capability: "update" },
  "vault.caught-up": { node: TARGET },
  "vault.database-connection": { connection: "orders", mount: "database" },
  "vault.database-reconnect": { connection: "orders", mount: "database" },
  "vault.database-rotate-root": { connection: "orders", mount: "database", user: "vault" },
  "vault.health": { node: TARGET },
  "vault.key-status": { node: TARGET },
  "vault.mount-status": { mount: "database" },
  "vault.server-log": { mount: "database", seconds: 2 },
  "vault.lease": { lease_id: "database/creds/readonly/1a2b3c4d" },
  "vault.lease-prefix": { prefix: "auth/userpass/login/alice" },
  "vault.leases": { prefix: "auth/userpass/login/alice/" },
  "vault.metric": { name: "vault_expire_num_leases" },
  "vault.quota": { name: "everybody" },
  "vault.raft-peers": { node: TARGET },
  "vault.raft-remove-peer": { node: TARGET },
  "vault.rate-limit-quota-clear": { name: "everybody" },
  "vault.rate-limit-quota-set": { name: "everybody", path: "database/creds", rate: 50, interval_seconds: 10 },
  "vault.other-nodes": { node: TARGET },
  "vault.removed-features": { target: "2.7.2" },
  "vault.restarted": { node: TARGET },
  "vault.restore-target": { node: TARGET },
  "vault.revoke-accessor": { accessor: "kq7uJ2mB" },
  "vault.revoke-irrevocable": { mount: "database/" },
  "vault.revoke-list": { list: "leaked-ci" },
  "vault.revoke-prefix": { prefix: "auth/userpass/login/alice/" },
  "vault.rotate-keyring": { term: 3 },
  "vault.seal-cluster": { cluster: "prod" },
  "vault.seal-migration": { to: "auto-unseal", node: TARGET },
  "vault.seal-node": { node: TARGET },
  "vault.seal-status": { node: TARGET },
  "vault.snapshot-save": { name: "before-upgrade.snap" },
  "vault.step-down": { node: TARGET },
  "vault.token": { accessor: "kq7uJ2mB" },
  "vault.upgrade-order": { target: "2.7.2", node: TARGET },
  "vault.versions": { target: "2.7.2" },
};

/** Gives an example of a valid input. */
export function exampleOf({ name }: Pick<Check | Action, "name">): Values {
  return (EXAMPLES as Readonly<Record<string, Values>>)[name] ?? {};
}

/**
 * The text that an action's explanation must contain to name its target: the example's node, or else its first value.
 */
export function targetOf(action: Pick<Action, "name">): string {
  const example = exampleOf(action);
  const target = (example["node"] ?? Object.values(example)[0] ?? "") as string | number;
  // An accessor is never shown in full.
  return "accessor" in example ? `${String(target).slice(0, 6)}…` : String(target).replace(/\/$/u, "");
}
