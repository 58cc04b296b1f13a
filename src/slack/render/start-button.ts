import { ACTIONS } from "../ids.ts";
import { section, type Block } from "./content.ts";

/** The values that a button prefills in a runbook's form. The person can change them, and they are checked on submission. */
export type Prefill = {
  readonly id: string;
  readonly inputs?: Readonly<Record<string, string>>;
  readonly how?: { readonly dryRun: boolean; readonly drill: boolean };
};

/** Slack allows 2,000 characters in a button's value. */
const LONGEST_INPUTS = 1700;

/** The value for `ACTIONS.pickRunbook`: `sealed-node`, or `sealed-node?cluster=prod&--drill`. */
export function writePrefill({ id, inputs = {}, how }: Prefill): string {
  const given = new URLSearchParams(inputs).toString();
  const query = [
    ...(given === "" || given.length > LONGEST_INPUTS ? [] : [given]),
    ...(how?.dryRun === true ? ["--dry-run"] : []),
    ...(how?.drill === true ? ["--drill"] : []),
  ];
  return query.length === 0 ? id : `${id}?${query.join("&")}`;
}

export function readPrefill(value: string): Required<Prefill> {
  const [id = "", query] = value.split("?");
  const { "--dry-run": dryRun, "--drill": drill, ...inputs } = Object.fromEntries(new URLSearchParams(query));
  return { id, inputs, how: { dryRun: dryRun !== undefined, drill: drill !== undefined } };
}

/** A text (mrkdwn) with a button that opens a runbook's form. */
export function startRow(text: string, prefill: Prefill, label = "Start…"): Block {
  const accessory = {
    type: "button",
    action_id: ACTIONS.pickRunbook,
    text: { type: "plain_text", text: label },
    value: writePrefill(prefill),
  };
  return { ...section(text), accessory } as Block;
}
