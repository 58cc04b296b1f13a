import { checkView } from "../check/payload.ts";
import { LIMITS } from "../limits.ts";
import { textAt, type JsonObject } from "../json-object.ts";
import { wireView } from "../wire.ts";
import { changeView, openOver, viewsOf } from "../workspace.ts";
import { ok, refuse, refuseWith, type Method, type MethodContext } from "./method.ts";

/** Opens a modal for the person to whom the trigger was issued. */
export const openView: Method = (context, args) => showModal(context, args, "open");

/** Stacks a modal on the one in which the trigger was issued. */
export const pushView: Method = (context, args) => showModal(context, args, "push");

function showModal({ workspace, triggers, app }: MethodContext, args: JsonObject, how: "open" | "push"): JsonObject {
  const refused = checkView(args["view"], "modal", workspace);
  if (refused !== undefined) return refuseWith(refused);
  const redeemed = triggers.redeem(textAt(args, "trigger_id") ?? "");
  if ("error" in redeemed) return refuse(redeemed.error);
  const open = viewsOf(workspace, redeemed.userId);
  if (how === "push" && !open.some(({ id }) => id === redeemed.viewId)) return refuse("not_found");
  if (open.length >= LIMITS.modalStack) return refuse("push_limit_reached");
  return ok({ view: wireView(workspace, openOver(workspace, redeemed.userId, args["view"] as JsonObject), app) });
}

export const updateView: Method = ({ workspace, app }, args) => {
  const refused = checkView(args["view"], "modal", workspace);
  if (refused !== undefined) return refuseWith(refused);
  const viewId = textAt(args, "view_id");
  const externalId = textAt(args, "external_id");
  const held = workspace.views.find(
    ({ id, view }) => id === viewId || (externalId !== undefined && view["external_id"] === externalId),
  );
  if (held === undefined) return refuse("not_found");
  const hash = textAt(args, "hash");
  if (hash !== undefined && hash !== held.hash) return refuse("hash_conflict");
  const changed = changeView(workspace, held, { view: args["view"] as JsonObject, errors: {} });
  return ok({ view: wireView(workspace, changed, app) });
};

export const publishView: Method = ({ workspace, app }, args) => {
  const refused = checkView(args["view"], "home", workspace);
  if (refused !== undefined) return refuseWith(refused);
  const userId = textAt(args, "user_id") ?? "";
  if (!workspace.users.some((user) => user.id === userId)) return refuse("user_not_found");
  const held = workspace.homes.get(userId);
  const hash = textAt(args, "hash");
  if (hash !== undefined && held !== undefined && hash !== held.hash) return refuse("hash_conflict");
  const next = {
    id: held?.id ?? workspace.nextId("VH"),
    userId,
    hash: workspace.nextId("h"),
    view: args["view"] as JsonObject,
    errors: {},
  };
  workspace.homes.set(userId, next);
  workspace.changed();
  return ok({ view: wireView(workspace, next, app) });
};
