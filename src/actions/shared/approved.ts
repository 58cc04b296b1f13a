import { isRecord } from "../../lib/json.ts";
import type { ActionContext, Precondition } from "../action.ts";
import { refusedCall } from "./calls.ts";

/** Where the preconditions hold what a name was resolved to: the value of a fact, or one field of it. */
type FactReference = { readonly fact: string; readonly field?: string };

export function approvedValue(facts: readonly Precondition[] | undefined, { fact, field }: FactReference): unknown {
  const value = facts?.find(({ name }) => name === fact)?.value;
  return field !== undefined && isRecord(value) ? value[field] : value;
}

/** SAFETY: for a call that looks its target up again. Throws `refused` unless that is the one that the guard saw. */
export function requireApproved(
  { approved }: ActionContext,
  resolved: FactReference,
  found: string,
  what: string,
): void {
  if (approved !== undefined && approvedValue(approved, resolved) !== found)
    throw refusedCall(`cannot use ${what}: it is not the one that was approved; retry the step`);
}
