import { optionsOf } from "../check/blocks.ts";
import { checkView } from "../check/payload.ts";
import type { Delivery } from "../delivery/delivery.ts";
import { isJsonObject, listAt, type JsonObject } from "../json-object.ts";
import { wireView } from "../wire.ts";
import { changeView, clearViews, closeView, openOver, type StandInUser, type StandInView } from "../workspace.ts";
import { elementsOf, findView, wireActor, type FoundElement, type PeopleContext } from "./target.ts";
import { stateOf, suggest, suggestedFor, type InputValue } from "./use-element.ts";

/** Values for the input blocks of a modal, by block id. */
export type Values = Readonly<Record<string, string | readonly string[]>>;

/** The state of the modal after the app's response. */
export type Submission =
  | { readonly outcome: "closed" | "updated" | "pushed" | "cleared" | "dispatch_failed" }
  | { readonly outcome: "errors"; readonly errors: Readonly<Record<string, string>> };

export async function submit(
  context: PeopleContext,
  user: StandInUser,
  view: string,
  values: Values,
): Promise<Submission> {
  const { workspace, app, dispatcher, triggers } = context;
  const held = findView(context, user, view);
  const state = await stateValues(context, user, held, values);
  const delivery = await dispatcher.deliver("interactive", {
    type: "view_submission",
    ...wireActor(context, user),
    trigger_id: triggers.issue({ userId: user.id, viewId: held.id }),
    view: wireView(workspace, held, app, state),
    response_urls: [],
  });
  if (delivery.outcome === "dispatch_failed") return { outcome: "dispatch_failed" };
  return applyResponse(context, held, delivery.payload);
}

function applyResponse({ workspace }: PeopleContext, held: StandInView, payload: JsonObject): Submission {
  const now = workspace.views.find(({ id }) => id === held.id) ?? held;
  const errors = payload["errors"];
  switch (payload["response_action"]) {
    case "errors":
      return showErrors(workspace, now, isJsonObject(errors) ? (errors as Record<string, string>) : {});
    case "update":
      changeView(workspace, now, { view: goodView(workspace, payload), errors: {} });
      return { outcome: "updated" };
    case "push":
      openOver(workspace, held.userId, goodView(workspace, payload));
      return { outcome: "pushed" };
    case "clear":
      clearViews(workspace, held.userId);
      return { outcome: "cleared" };
    default:
      closeView(workspace, held);
      return { outcome: "closed" };
  }
}

type Workspace = PeopleContext["workspace"];

function goodView(workspace: Workspace, payload: JsonObject): JsonObject {
  const refused = checkView(payload["view"], "modal", workspace);
  if (refused === undefined) return payload["view"] as JsonObject;
  throw new Error(
    `the app answered a submission with a view that Slack refuses: ${refused.error} ${refused.details.join(", ")}`,
  );
}

function showErrors(workspace: Workspace, held: StandInView, errors: Readonly<Record<string, string>>): Submission {
  const inputs = inputsOf(held.view);
  const stray = Object.keys(errors).find((id) => !inputs.some(({ blockId }) => blockId === id));
  if (stray !== undefined)
    throw new Error(
      `the app put an error on block "${stray}", which is no input of the view: Slack would show nothing`,
    );
  changeView(workspace, held, { view: held.view, errors });
  return { outcome: "errors", errors };
}

function inputsOf(view: JsonObject): readonly FoundElement[] {
  return elementsOf(listAt(view, "blocks")).filter(({ block }) => block["type"] === "input");
}

/** Builds `view.state.values`. Throws for a value whose block is not in the view. */
async function stateValues(
  context: PeopleContext,
  user: StandInUser,
  held: StandInView,
  values: Values,
): Promise<JsonObject> {
  const inputs = inputsOf(held.view);
  const stray = Object.keys(values).find((id) => !inputs.some(({ blockId }) => blockId === id));
  if (stray !== undefined)
    throw new Error(`cannot fill "${stray}": the view has ${inputs.map(({ blockId }) => blockId).join(", ")}`);
  const all: Record<string, unknown> = { ...context.workspace.chosen.get(held.id) };
  for (const input of inputs) {
    const { element, blockId } = input;
    const given = values[blockId];
    const previous = isJsonObject(all[blockId]) && given === undefined ? all[blockId] : {};
    const options = await optionsFor(context, user, { held, input, given });
    all[blockId] = { [String(element["action_id"])]: stateOf(element, options, given), ...previous };
  }
  return all;
}

type FormInput = { readonly held: StandInView; readonly input: FoundElement; readonly given: InputValue };

/** For an external select, types the wanted value as a person would, so that the app suggests it. */
async function optionsFor(
  context: PeopleContext,
  user: StandInUser,
  { held, input: { element }, given }: FormInput,
): Promise<readonly JsonObject[]> {
  const own = optionsOf(element);
  if (given === undefined || element["type"] !== "external_select") return own;
  const actionId = String(element["action_id"]);
  const wanted = typeof given === "string" ? [given] : given;
  const offered = [...suggestedFor(context, user, actionId)];
  for (const value of wanted)
    if (!offered.some((option) => option["value"] === value))
      offered.push(...(await suggest(context, user, { target: held.id, actionId, typed: value })));
  return offered;
}

export async function closeModal(
  context: PeopleContext,
  user: StandInUser,
  view: string,
): Promise<Delivery | undefined> {
  const { workspace, app, dispatcher } = context;
  const held = findView(context, user, view);
  const wire = wireView(workspace, held, app);
  const clears = held.view["clear_on_close"] === true;
  if (clears) clearViews(workspace, user.id);
  else closeView(workspace, held);
  if (held.view["notify_on_close"] !== true) return undefined;
  return await dispatcher.deliver("interactive", {
    type: "view_closed",
    ...wireActor(context, user),
    view: wire,
    is_cleared: clears,
  });
}
