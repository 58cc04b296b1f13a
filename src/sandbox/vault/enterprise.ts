/* Vault Enterprise, for a version that ends in `+ent`. These answers have the shape of its documentation: no test holds them to a real server. */
import { ANSWERS, enveloped, type SimulatedAnswer } from "./answers.ts";
import type { NodeState } from "./cluster-state.ts";
import type { RouteContext } from "./route.ts";

const YEAR_MS = 365 * 86_400_000;

/** Whether a node runs Vault Enterprise. */
export function isEnterprise({ version }: NodeState): boolean {
  return version.includes("+ent");
}

/** The licence ends a year after the cluster began. */
export function licenseAnswer({ state, node }: RouteContext): SimulatedAnswer {
  if (!isEnterprise(node)) return ANSWERS.unsupported;
  const end = new Date(state.system.startedAt + YEAR_MS).toISOString();
  return enveloped({ autoloading_used: true, autoloaded: { expiration_time: end, termination_time: end } });
}

/** Nothing is replicated. */
export function replicationAnswer({ node }: RouteContext): SimulatedAnswer {
  const disabled = { mode: "disabled" };
  return enveloped(isEnterprise(node) ? { dr: disabled, performance: disabled } : disabled);
}
