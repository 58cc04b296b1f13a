import { optionsOf } from "../check/blocks.ts";
import { checkOptionsResponse } from "../check/payload.ts";
import type { Delivery } from "../delivery/delivery.ts";
import { isJsonObject, listAt, textAt, type JsonObject } from "../json-object.ts";
import type { StandInUser } from "../workspace.ts";
import {
  blocksOf,
  findElement,
  findTarget,
  keyOf,
  wireActor,
  wireTarget,
  type FoundElement,
  type MessageTarget,
  type PeopleContext,
  type Target,
} from "./target.ts";

type ElementAction = { readonly target: MessageTarget; readonly actionId: string } & (
  | { readonly kind: "click"; readonly value: string | undefined }
  | { readonly kind: "select"; readonly value: string | readonly string[] }
);

/** Clicks or chooses in a message, a modal or a Home (`block_actions`). */
export async function act(context: PeopleContext, user: StandInUser, done: ElementAction): Promise<Delivery> {
  const { workspace, triggers, responseUrls, dispatcher } = context;
  const target = findTarget(context, user, done.target);
  const used = done.kind === "click" ? press(target, done) : choose(context, user, target, done);
  const { message } = target.kind === "view" ? { message: undefined } : target;
  const response =
    message === undefined
      ? {}
      : {
          response_url: responseUrls.issue({
            userId: user.id,
            channel: message.channel,
            messageTs: message.ts,
            threadTs: message.threadTs,
          }),
        };
  const viewId = target.kind === "view" ? { viewId: target.view.id } : {};
  return await dispatcher.deliver("interactive", {
    type: "block_actions",
    ...wireActor(context, user),
    ...wireTarget(context, target),
    trigger_id: triggers.issue({ userId: user.id, ...viewId }),
    ...response,
    actions: [{ ...used, action_ts: workspace.nextTs() }],
  });
}

function press(target: Target, { actionId, value }: { actionId: string; value: string | undefined }): JsonObject {
  const found = findElement(blocksOf(target), actionId, (type) => type === "button", value);
  if (found === undefined) throw new Error(`cannot click "${actionId}": ${nameOf(target)} has no such button`);
  return { ...found.element, block_id: found.blockId };
}

function choose(
  context: PeopleContext,
  user: StandInUser,
  target: Target,
  { actionId, value }: { actionId: string; value: string | readonly string[] },
): JsonObject {
  const found = findElement(blocksOf(target), actionId, isChoice);
  if (found === undefined) throw new Error(`cannot choose in "${actionId}": ${nameOf(target)} has no such select`);
  const { element, blockId } = found;
  const options = [...optionsOf(element), ...suggestedFor(context, user, actionId)];
  const state = stateOf(element, options, value);
  remember(context, target, found, state);
  return { action_id: actionId, block_id: blockId, ...state };
}

/** Slack keeps the choice for `state.values` as long as the message or view exists. */
function remember(context: PeopleContext, target: Target, { element, blockId }: FoundElement, state: JsonObject): void {
  const { chosen } = context.workspace;
  const all = chosen.get(keyOf(target)) ?? {};
  const block = isJsonObject(all[blockId]) ? all[blockId] : {};
  chosen.set(keyOf(target), { ...all, [blockId]: { ...block, [String(element["action_id"])]: state } });
}

function nameOf(target: Target): string {
  if (target.kind !== "view") return `message ${target.message.ts}`;
  return `view ${textAt(target.view.view, "callback_id") ?? target.view.id}`;
}

type SearchInput = { readonly target: MessageTarget; readonly actionId: string; readonly typed: string };

/** Slack's default for `min_query_length`. */
const MIN_QUERY = 3;

export async function suggest(
  context: PeopleContext,
  user: StandInUser,
  typing: SearchInput,
): Promise<readonly JsonObject[]> {
  const { dispatcher, workspace } = context;
  const { actionId, typed } = typing;
  const target = findTarget(context, user, typing.target);
  const found = findElement(blocksOf(target), actionId, (type) => type === "external_select");
  if (found === undefined) throw new Error(`cannot type into "${actionId}": there is no such external select`);
  const least = Number(textAt(found.element, "min_query_length") ?? MIN_QUERY);
  if (typed.length < least)
    throw new Error(`cannot ask for options of "${actionId}": slack asks the app after ${least} characters`);
  const delivery = await dispatcher.deliver("interactive", {
    type: "block_suggestion",
    ...wireActor(context, user),
    ...wireTarget(context, target),
    action_id: actionId,
    block_id: found.blockId,
    value: typed,
  });
  if (delivery.outcome !== "acked") throw new Error(`no options for "${actionId}": the app did not answer in time`);
  const problems = checkOptionsResponse(delivery.payload);
  if (problems.length > 0) throw new Error(`the app answered with options that Slack refuses: ${problems.join(", ")}`);
  const options = optionsOf(delivery.payload);
  workspace.suggested.set(`${user.id} ${actionId}`, options);
  return options;
}

export function suggestedFor({ workspace }: PeopleContext, user: StandInUser, actionId: string): readonly JsonObject[] {
  return workspace.suggested.get(`${user.id} ${actionId}`) ?? [];
}

/** A person's input: a text, an option's value, or the values of several checkboxes. */
export type InputValue = string | readonly string[] | undefined;

function isChoice(type: string): boolean {
  return type === "static_select" || type === "external_select" || type === "checkboxes";
}

/** Builds an element's state as Slack sends it. Throws for a value that is not among `options`. */
export function stateOf(element: JsonObject, options: readonly JsonObject[], given: InputValue): JsonObject {
  const type = textAt(element, "type") ?? "";
  if (type === "multi_users_select") return { type, selected_users: [given ?? []].flat() };
  if (type === "checkboxes") return { type, selected_options: severalOf(element, options, given) };
  if (isChoice(type))
    return {
      type,
      selected_option: given === undefined ? (element["initial_option"] ?? null) : optionNamed(options, given),
    };
  return { type, value: given ?? element["initial_value"] ?? null };
}

function severalOf(element: JsonObject, options: readonly JsonObject[], given: InputValue): readonly JsonObject[] {
  if (given === undefined) return listAt(element, "initial_options");
  const values = typeof given === "string" ? [given] : given;
  return values.map((value) => optionNamed(options, value));
}

function optionNamed(options: readonly JsonObject[], given: InputValue): JsonObject {
  const found = options.find((option) => option["value"] === given);
  if (found !== undefined) return found;
  const known = options.map((option) => String(option["value"])).join(", ");
  throw new Error(`cannot choose "${String(given)}": the select has ${known}`);
}
