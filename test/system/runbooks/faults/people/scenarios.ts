import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { Call } from "../../../../../src/config/sections/calls.ts";
import type { Change } from "../../../../../src/runbook-test/change.ts";
import { ClusterSetting } from "../../../../../src/runbook-test/cluster-setting.ts";

/** A cluster, what happens to it, and the runbooks that people then carry out one after the other. */
export type BaseScenario = {
  readonly name: string;
  readonly runbooks: readonly string[];
  readonly cluster?: ClusterSetting;
  readonly faults?: readonly Change[];
  /** The effect of a task that prints no command for it, by the step's id. */
  readonly work?: Readonly<Record<string, Change>>;
  /** These replace `ANSWERS`. */
  readonly answers?: Readonly<Record<string, string>>;
  /** People deviate only at these prompts, because another scenario has the rest. */
  readonly only?: RegExp;
  /** Nodes that never start again with their data. */
  readonly lost?: readonly string[];
};

export const [OLD, NEW] = ["2.6.2", "2.7.2"];
const SNAPSHOT = "before.snap";

const SSH_EXAMPLE = parse(
  readFileSync(new URL("../../../../../docs/examples/hosts-ssh/sealwatch.yaml", import.meta.url), "utf8"),
);
export const CALLS = Call.array().parse(SSH_EXAMPLE.calls);
export const HOST_CALLS = SSH_EXAMPLE.clusters[0].calls;

/** What people enter when they start a runbook, unless `status` has filled it in. */
export const INPUTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "sealed-node": { node: "vault-2" },
  "emergency-seal": { reason: "root token leaked" },
  upgrade: { version: NEW, stable: "1s" },
  "rolling-restart": { stable: "1s" },
  "rollback-upgrade": { version: OLD, snapshot: SNAPSHOT, node: "vault-0" },
};

/** The runbooks that someone may start beside each runbook. */
export const RELATED: Readonly<Record<string, readonly string[]>> = {
  "sealed-node": ["no-leader", "emergency-seal"],
  "no-leader": ["recover-cluster"],
  "high-latency": ["no-leader"],
  "emergency-seal": ["reopen-after-seal"],
  "reopen-after-seal": ["emergency-seal", "sealed-node"],
  upgrade: ["rollback-upgrade", "recover-cluster"],
  "rolling-restart": ["upgrade", "recover-cluster"],
  "rollback-upgrade": ["upgrade"],
};

/** By the id of the question. Any other question is answered with yes. */
export const ANSWERS: Readonly<Record<string, string>> = {
  measure: "seal everything",
  which_list: "none",
  prefix: "none",
  loss: "everything since the snapshot is lost",
  replace: "replace",
  in_storage: "no",
  state: "works",
};

export const CLUSTER = ClusterSetting.parse({
  version: OLD,
  snapshots: [SNAPSHOT],
  leases: ["database/creds/readonly/a"],
  lists: [{ name: "leaked", tokens: 2, unresolved: 0 }],
});

const SEAL = ["emergency-seal", "reopen-after-seal"];
const upgraded = (name: string): readonly Change[] => [{ upgrade: { [name]: NEW } }, { unseal: [name] }];

export const SCENARIOS: readonly BaseScenario[] = [
  { name: "a sealed node", runbooks: ["sealed-node"], faults: [{ seal: ["vault-2"] }] },
  {
    name: "a sealed node with auto-unseal",
    runbooks: ["sealed-node"],
    cluster: { seal: "awskms" },
    faults: [{ seal: ["vault-2"] }],
  },
  { name: "a lost quorum", runbooks: ["no-leader"], faults: [{ stop: ["vault-1", "vault-2"] }] },
  {
    name: "two nodes lost for good",
    runbooks: ["no-leader"],
    faults: [{ stop: ["vault-1", "vault-2"] }],
    lost: ["vault-1", "vault-2"],
    answers: { way: "no" },
  },
  { name: "an overloaded leader", runbooks: ["no-leader"], faults: [{ cpuBusy: ["vault-0"] }] },
  {
    name: "a noisy client",
    runbooks: ["high-latency"],
    faults: [{ slow: "client" }, { caller: "floods" }],
    work: { limited: { slow: "none" }, repair_client: { slow: "none" } },
  },
  {
    name: "a slow disk",
    runbooks: ["high-latency"],
    faults: [{ slow: "disk" }],
    work: { step_down: { slow: "none" } },
  },
  {
    name: "a seal with key shares",
    runbooks: SEAL,
    answers: { which_list: "leaked", prefix: "database/creds/readonly" },
  },
  {
    name: "a seal of Vault with auto-unseal",
    runbooks: SEAL,
    cluster: { product: "vault", version: "1.21.4", seal: "awskms" },
    only: /at (?:seal_all|stop_open|silent|guard|start|open)$/u,
  },
  {
    name: "a seal on Kubernetes",
    only: /at (?:stop_healers|scale|guard|scale_up|restore_healers)$/u,
    runbooks: SEAL,
    cluster: { seal: "awskms", kubernetes: { selfHealing: ["argocd"] } },
    answers: { storage: "no" },
  },
  {
    name: "a leaked token",
    runbooks: ["emergency-seal"],
    answers: { measure: "one token", which_list: "leaked", enough: "it is over" },
  },
  { name: "an upgrade", runbooks: ["upgrade"] },
  { name: "a rollback of a standby", runbooks: ["rollback-upgrade"], faults: upgraded("vault-1") },
  { name: "a rollback with a restore", runbooks: ["rollback-upgrade"], cluster: { version: NEW } },
  {
    name: "an upgrade with the team's calls",
    runbooks: ["upgrade"],
    cluster: { seal: "awskms", calls: HOST_CALLS },
    only: /at (?:swap|stop_leader|swap_leader)$/u,
  },
  { name: "a rolling restart", runbooks: ["rolling-restart"], only: /^rolling-restart at /u },
];
