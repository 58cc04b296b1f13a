import { isJsonObject } from "../../../../src/demo/slack/json-object.ts";
import type { StandInMessage } from "../../../../src/demo/slack/workspace.ts";
import { replay } from "../../../../src/runs/engine/evolve.ts";
import type { GateRecord } from "../../../../src/runs/engine/run.ts";
import type { Store } from "../../../../src/runs/store/store.ts";
import { isAwaitingApproval, outcomeHead } from "../../../../src/slack/render/gate.ts";
import { outcomeLine } from "../../../../src/slack/render/run-card.ts";
import { describeRunStatus, type AnyRun } from "../../../../src/slack/render/run-status.ts";
import { ACTIONS, KEYS, readTarget, writeValue } from "../../../../src/slack/ids.ts";
import { buttonsOf } from "./scripted-people.ts";

/** The buttons by which people answer a question. */
const ANSWER_ACTIONS: readonly string[] = [ACTIONS.approve, ACTIONS.confirmGate, ACTIONS.reject, ACTIONS.manualDone];

/** Loads a run as it is stored at this moment. */
export async function loadRun({ runs }: Store, runId: string): Promise<AnyRun> {
  const run = replay((await runs.read(runId)).map(({ event }) => event));
  if (run.status === "none") throw new Error(`there is no run ${runId}`);
  return run;
}

/** Describes where a run's Slack messages differ from the stored state; empty if they all match. */
export function findMismatches(run: AnyRun, messages: readonly StandInMessage[]): readonly string[] {
  const byKey = ofRun(run, messages);
  return [
    ...[...byKey].filter(([, found]) => found.length > 1).map(([key]) => `${key} was posted twice`),
    ...cardUntruths(run, byKey),
    ...run.gates.flatMap((record) => gateUntruths(run, record, byKey)),
    ...workUntruths(run, byKey),
    ...(run.status === "finished" && !byKey.has(KEYS.end(run.id)) ? [`${run.id} has no end`] : []),
  ];
}

type ByKey = ReadonlyMap<string, readonly StandInMessage[]>;

/** The messages of a run by the keys in their metadata. */
function ofRun(run: AnyRun, messages: readonly StandInMessage[]): ByKey {
  const byKey = new Map<string, StandInMessage[]>();
  for (const message of messages)
    for (const key of keysOf(message))
      if (key.startsWith(KEYS.run(run.id))) byKey.set(key, [...(byKey.get(key) ?? []), message]);
  return byKey;
}

function keysOf({ metadata }: StandInMessage): readonly string[] {
  const payload = metadata?.["event_payload"];
  if (!isJsonObject(payload)) return [];
  const all: unknown[] = Array.isArray(payload["keys"]) ? payload["keys"] : [payload];
  return all.flatMap((each) => (isJsonObject(each) && typeof each["key"] === "string" ? [each["key"]] : []));
}

function cardUntruths(run: AnyRun, byKey: ByKey): readonly string[] {
  const [card] = byKey.get(KEYS.runCard(run.id)) ?? [];
  const statusText = run.status === "finished" ? outcomeLine(run) : describeRunStatus(run);
  if (card === undefined) return [`${run.id} has no card: ${statusText}`];
  const isShown = saysText(card, statusText);
  const hasButtons = buttonsOf(card).some(
    ({ action }) => action !== ACTIONS.details && action !== ACTIONS.statusUpdate,
  );
  return [
    ...(isShown ? [] : [`the card of ${run.id} does not say "${statusText}"`]),
    ...(run.status === "finished" && hasButtons ? [`the card of ${run.id} has buttons although it ended`] : []),
  ];
}

function gateUntruths(run: AnyRun, record: GateRecord, byKey: ByKey): readonly string[] {
  const { gate } = record;
  const key = KEYS.gate(run.id, gate.id);
  const [message] = byKey.get(key) ?? [];
  if (message === undefined) return [`there is no message of ${key}`];
  const live = buttonsOf(message).filter(({ action }) => ANSWER_ACTIONS.includes(action));
  const isPending = isAwaitingApproval(run, record);
  // A gate that closed without passing gives its reason instead, because its votes count for nothing.
  const votes = isPending || record.outcome === "agreed" ? gate.votes : [];
  const unnamed = votes.filter(({ by }) => !saysText(message, by.name)).map(({ by }) => by.name);
  return [
    ...(isPending && !live.some(({ value }) => value === writeValue(run.id, gate.id)) ? [`${key} has no buttons`] : []),
    ...(!isPending && live.length > 0 ? [`${key} is ${record.outcome} and has live buttons`] : []),
    ...(!isPending && !saysText(message, outcomeHead(record)) ? [`${key} does not say ${outcomeHead(record)}`] : []),
    ...unnamed.map((name) => `${key} does not name ${name}`),
  ];
}

/** A manual task's message must have buttons while the run is at that task, and only then. */
function workUntruths(run: AnyRun, byKey: ByKey): readonly string[] {
  const at = run.status === "open" && run.phase.name === "manual" ? run.phase.step : undefined;
  const prompts = [...byKey].filter(([key]) => key.startsWith(`${KEYS.run(run.id)}manual:`));
  const live = prompts.flatMap(([key, found]) =>
    found.flatMap(buttonsOf).flatMap(({ action, value }) => (action === ACTIONS.manualDone ? [{ key, value }] : [])),
  );
  const stale = live.filter(({ value }) => at === undefined || readTarget(value).step !== writeValue(run.id, at));
  return [
    ...stale.map(({ key }) => `${key} is over and has live buttons`),
    ...(at !== undefined && live.length === stale.length ? [`${run.id} asks for ${at} and nobody can press`] : []),
  ];
}

function saysText(message: StandInMessage, text: string): boolean {
  return JSON.stringify(message.blocks).includes(JSON.stringify(text).slice(1, -1));
}
