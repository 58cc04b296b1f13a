import type { Dispatcher, EventFeed } from "../delivery/dispatcher.ts";
import { isJsonObject, listAt, textAt, type JsonObject } from "../json-object.ts";
import type { ResponseUrls } from "../response-urls.ts";
import type { Triggers } from "../triggers.ts";
import { wireMessage, wireView, withIds } from "../wire.ts";
import {
  viewsOf,
  type StandInApp,
  type StandInEphemeral,
  type StandInMessage,
  type StandInUser,
  type StandInView,
  type Workspace,
} from "../workspace.ts";

export type PeopleContext = {
  readonly workspace: Workspace;
  readonly app: StandInApp;
  readonly triggers: Triggers;
  readonly responseUrls: ResponseUrls;
  readonly dispatcher: Dispatcher;
  readonly events: EventFeed;
  readonly scopes: ReadonlySet<string>;
};

/**
 * Where a person acts. A message: by its ts, by a predicate (the newest match), or a copy kept from earlier, as on a
 * screen that is out of date. An ephemeral message: by its ts. An open modal: by its id or `callback_id`. Their Home:
 * "home".
 */
export type MessageTarget = string | StandInMessage | ((message: StandInMessage) => boolean);

export type Target =
  | { readonly kind: "message"; readonly message: StandInMessage }
  | { readonly kind: "ephemeral"; readonly message: StandInEphemeral }
  | { readonly kind: "view"; readonly view: StandInView };

/** Throws if the person cannot see the target. */
export function findTarget({ workspace }: PeopleContext, user: StandInUser, target: MessageTarget): Target {
  if (typeof target === "object") return { kind: "message", message: target };
  const fits = typeof target === "string" ? (message: StandInMessage): boolean => message.ts === target : target;
  const message = workspace.messages.findLast(fits);
  if (message !== undefined) return { kind: "message", message };
  const ephemeral = workspace.ephemerals.find(({ ts, userId }) => ts === target && userId === user.id);
  if (ephemeral !== undefined) return { kind: "ephemeral", message: ephemeral };
  const view = target === "home" ? workspace.homes.get(user.id) : viewNamed(viewsOf(workspace, user.id), target);
  if (view !== undefined) return { kind: "view", view };
  throw new Error("cannot click: no message fits");
}

export function findView({ workspace }: PeopleContext, user: StandInUser, idOrCallback: string): StandInView {
  const found = viewNamed(viewsOf(workspace, user.id), idOrCallback);
  if (found === undefined) throw new Error(`cannot find view "${idOrCallback}" among the open modals of ${user.name}`);
  return found;
}

function viewNamed(views: readonly StandInView[], name: unknown): StandInView | undefined {
  return views.findLast(({ id, view }) => id === name || view["callback_id"] === name);
}

/** The key in `Workspace.chosen`. */
export function keyOf(target: Target): string {
  return target.kind === "view" ? target.view.id : target.message.ts;
}

export function blocksOf(target: Target): readonly JsonObject[] {
  return target.kind === "view" ? listAt(target.view.view, "blocks") : target.message.blocks;
}

/** The fields of an interaction's payload that say where it happened. */
export function wireTarget({ workspace, app }: PeopleContext, target: Target): JsonObject {
  if (target.kind === "view")
    return { container: { type: "view", view_id: target.view.id }, view: wireView(workspace, target.view, app) };
  const { channel, ts, threadTs } = target.message;
  const found = workspace.channels.find(({ id }) => id === channel);
  const container = {
    type: "message",
    message_ts: ts,
    channel_id: channel,
    is_ephemeral: target.kind === "ephemeral",
    ...(threadTs === undefined ? {} : { thread_ts: threadTs }),
  };
  return {
    container,
    channel: { id: channel, name: found?.im === undefined ? found?.name : "directmessage" },
    // Slack keeps no copy of an ephemeral message, so the payload lacks it.
    ...(target.kind === "message" ? { message: wireMessage(workspace, target.message, app, true) } : {}),
    state: { values: workspace.chosen.get(ts) ?? {} },
  };
}

/** An interactive element and its block. */
export type FoundElement = { readonly element: JsonObject; readonly blockId: string; readonly block: JsonObject };

export function elementsOf(blocks: readonly JsonObject[]): readonly FoundElement[] {
  return withIds(blocks).flatMap((block) => {
    const elements = [...listAt(block, "elements"), block["accessory"], block["element"]].filter(isJsonObject);
    return elements.map((element) => ({ element, block, blockId: textAt(block, "block_id") ?? "" }));
  });
}

/** `value` distinguishes buttons with the same `action_id`. */
export function findElement(
  blocks: readonly JsonObject[],
  actionId: string,
  isKind: (type: string) => boolean,
  value?: string,
): FoundElement | undefined {
  return elementsOf(blocks).find(
    ({ element }) =>
      element["action_id"] === actionId &&
      (value === undefined || element["value"] === value) &&
      isKind(textAt(element, "type") ?? ""),
  );
}

/**
 * The fields that every interaction's payload has: who acted, in which workspace, for which app. `team` and
 * `enterprise` are the app's, even when a visitor acts.
 */
export function wireActor({ app }: PeopleContext, user: StandInUser): JsonObject {
  return {
    user: { id: user.id, username: user.name, name: user.name, team_id: user.teamId ?? app.teamId },
    team: app.orgTeams === undefined ? { id: app.teamId, domain: "stand-in", ...enterpriseOf(app.enterpriseId) } : null,
    enterprise: app.enterpriseId === undefined ? null : { id: app.enterpriseId, name: "Stand-in organisation" },
    api_app_id: app.appId,
    token: "stand-in-verification-token",
    is_enterprise_install: app.orgTeams !== undefined,
  };
}

function enterpriseOf(id: string | undefined): JsonObject {
  return id === undefined ? {} : { enterprise_id: id, enterprise_name: "Stand-in organisation" };
}
