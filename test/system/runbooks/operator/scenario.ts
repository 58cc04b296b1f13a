import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { createDice, type Dice } from "../../../support/dice.ts";
import type { Outage } from "./outage.ts";
import { PUBLIC_OUTAGES } from "./public-outages.ts";
import { CONFIG_OUTAGES } from "./config-outages.ts";
import { SETUP_OUTAGES } from "./setup-outages.ts";

/** `break` is a `cut` that nobody can repair. The node keeps running, and is useless once it is powered off. */
export type FaultKind =
  "kill" | "restart" | "seal" | "freeze" | "empty" | "damage" | "remove" | "seal-kms" | "cut" | "break";

export type Fault = {
  readonly kind: FaultKind;
  /** 0 is the leader at the start, and the standbys follow by name. `bystander` is a standby that the task does not name. */
  readonly node: number | "bystander";
  /**
   * The number of the task that the fault interrupts. Only tasks that change something count, from 1. 0 is before the
   * run.
   */
  readonly task: number;
  /** `stopped` means as soon as the task has stopped a server. If the task stops none, it means after the task. */
  readonly moment: "before" | "stopped" | "after";
};

export type Scenario = {
  readonly name: string;
  readonly product: ServerProduct;
  readonly seal: "shamir" | "transit";
  readonly nodes: 1 | 3 | 5;
  readonly runbook: string;
  readonly faults: readonly Fault[];
  /** It happens before the run, and only a repair by hand ends it. */
  readonly outage?: Outage;
};

/** After these, the node's data is of no use to the cluster. */
export const DESTRUCTIVE: readonly FaultKind[] = ["empty", "damage", "remove"];

/** These begin with a working plan, which the faults interrupt. */
export const PLANNED: readonly string[] = ["upgrade", "rollback-upgrade", "reopen-after-seal"];

const INCIDENTS = [
  "sealed-node",
  "no-leader",
  "kms-unavailable",
  "lost-peer",
  "lost-member",
  "high-latency",
  "recover-cluster",
];

const AT_START = { task: 0, moment: "before" } as const;
const VAULT_WITH_TRANSIT = { product: "vault", seal: "transit", nodes: 3 } as const;

export const NAMED: readonly Scenario[] = [
  {
    name: "transit-outage",
    ...VAULT_WITH_TRANSIT,
    runbook: "sealed-node",
    faults: [
      { kind: "kill", node: 1, ...AT_START },
      { kind: "seal-kms", node: 0, ...AT_START },
      { kind: "restart", node: 2, ...AT_START },
    ],
  },
  {
    name: "death-in-upgrade",
    ...VAULT_WITH_TRANSIT,
    runbook: "upgrade",
    faults: [{ kind: "kill", node: "bystander", task: 1, moment: "stopped" }],
  },
  {
    name: "broken-machine",
    product: "openbao",
    seal: "shamir",
    nodes: 3,
    runbook: "recover-cluster",
    faults: [{ kind: "break", node: 1, ...AT_START }],
  },
];

const OUTAGES: readonly Scenario[] = Object.entries<Outage>({
  ...PUBLIC_OUTAGES,
  ...SETUP_OUTAGES,
  ...CONFIG_OUTAGES,
}).map(([name, outage]) => {
  const { product, seal = "shamir", nodes = 3 } = outage;
  return { name, product, seal, nodes, runbook: "recover-cluster", faults: [], outage };
});

/** Reads a list such as `3,10-12,transit-outage`. */
export function parseScenarios(list: string): readonly Scenario[] {
  return list.split(",").flatMap((item) => {
    const named = [...NAMED, ...OUTAGES].find(({ name }) => name === item.trim());
    if (named !== undefined) return named;
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/u.exec(item.trim()) ?? [];
    const length = Number(last) - Number(first) + 1;
    if (length > 0) return Array.from({ length }, (_, index) => scenarioOf(Number(first) + index));
    throw new Error(`"${item}" is no seed, no range, and none of ${NAMED.map(({ name }) => name).join(", ")}`);
  });
}

function scenarioOf(seed: number): Scenario {
  const dice = createDice(seed);
  const runbook = runbookOf(seed);
  const cluster = {
    product: dice.pick(["vault", "openbao"] as const),
    seal: dice.chance(0.4) || runbook === "kms-unavailable" ? "transit" : "shamir",
    nodes: dice.chance(0.2) && !PLANNED.includes(runbook) ? 5 : 3,
    runbook,
  } as const;
  for (;;) {
    const scenario = { name: String(seed), ...cluster, faults: pickFaults(dice, cluster) };
    if (isPossible(scenario)) return scenario;
  }
}

function runbookOf(seed: number): string {
  if (seed % 8 === 0) return "upgrade";
  if (seed % 20 === 13) return "rollback-upgrade";
  return seed % 20 === 19 ? "reopen-after-seal" : (INCIDENTS[seed % INCIDENTS.length] ?? "");
}

function pickFaults(dice: Dice, { seal, nodes, runbook }: Omit<Scenario, "name" | "faults">): readonly Fault[] {
  const kinds: FaultKind[] = ["kill", "kill", "restart", "seal", "freeze", "cut", ...DESTRUCTIVE];
  if (seal === "transit") kinds.push("seal-kms", "seal-kms");
  const isPlanned = PLANNED.includes(runbook);
  const lost = !isPlanned && dice.chance(0.12) ? (nodes + 1) / 2 : 0;
  const count = Math.max(lost, dice.between(2, 3));
  const atStart = isPlanned ? 0 : count - Number(dice.chance(0.65));
  return Array.from({ length: count }, (_, index): Fault => ({
    kind: dice.pick(index < lost ? (["empty", "damage"] as const) : kinds),
    node: dice.below(nodes),
    task: index < atStart ? 0 : dice.between(1, runbook === "upgrade" ? 3 : 2),
    moment: dice.pick(["before", "after"] as const),
  })).map((fault) =>
    // A cut after the last task would show only when the run is over.
    fault.kind === "cut" && runbook !== "upgrade"
      ? { ...fault, task: Math.min(fault.task, 1), moment: "before" }
      : fault,
  );
}

/**
 * A scenario is possible if one copy of the data survives, no two faults hit one target at once, and each fault can be
 * injected and has an effect.
 */
function isPossible({ faults, nodes, seal, product, runbook }: Scenario): boolean {
  const targets = new Set(faults.map(({ kind, node, task }) => (kind === "seal-kms" ? kind : `${node}@${task}`)));
  const hasEffect = ({ kind, node, task }: Fault, index: number): boolean => {
    const earlier = faults.slice(0, index);
    const isFirstOnNode = earlier.every((other) => other.node !== node);
    if (kind === "remove") return node !== 0 && index === 0;
    // Vault's standbys refuse the call.
    if (kind === "seal") return index === 0 && (node === 0 || product === "openbao");
    if (kind === "restart" && seal === "transit")
      return earlier.some((other) => other.kind === "seal-kms" && other.task === task);
    return kind !== "freeze" || isFirstOnNode;
  };
  return (
    targets.size === faults.length &&
    faults.every(hasEffect) &&
    faults.filter(({ kind }) => DESTRUCTIVE.includes(kind)).length < nodes &&
    (PLANNED.includes(runbook) || faults.some(({ kind, task }) => task === 0 && kind !== "seal-kms")) &&
    (runbook !== "kms-unavailable" || faults.some(({ kind, task }) => task === 0 && kind === "seal-kms"))
  );
}

export function describeScenario({ product, seal, nodes, runbook, faults, outage }: Scenario): string {
  return `${runbook} on ${product}, ${seal}, ${nodes} nodes: ${outage?.title ?? faults.map(describeFault).join(", ")}`;
}

function describeFault({ kind, node, task, moment }: Fault): string {
  const target = kind === "seal-kms" ? "" : ` ${node === 0 ? "leader" : `standby ${node}`}`;
  return `${kind}${target}${task === 0 ? "" : ` ${moment === "stopped" ? "in" : moment} task ${task}`}`;
}
