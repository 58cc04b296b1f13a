import type { types } from "@slack/bolt";
import { z } from "zod";
import { toFailure } from "../lib/failure.ts";
import type { Bot } from "./bot.ts";
import type { Identity } from "./outgoing.ts";

export type Admission = {
  readonly bot: Bot;
  /** The bot's own identity; undefined while Slack has not responded to `auth.test`. */
  readonly identity: () => Promise<Identity | undefined>;
};

export const OTHER_WORKSPACE =
  "sealwatch does not accept requests from another workspace, even in a shared channel. Ask someone in the workspace where it is installed.";

const NOT_KNOWN_YET =
  "Slack has not yet told sealwatch which workspace it is installed in, so nothing was done. Try again in a moment.";

export const ACCOUNT_NOT_READ =
  "Your account belongs to another workspace, and Slack did not confirm that it is part of this organisation, so nothing was done. Try again. If this keeps happening, ask an admin to run `sealwatch slack check`: the app needs the scope `users:read`.";

/** Returns a refusal unless the person is from our workspace or organisation. `body` is the payload from Slack. */
export async function workspaceRefusal({ bot, identity }: Admission, body: unknown): Promise<string | undefined> {
  const named = affiliationOfPayload(body, await identity());
  const from = typeof named === "string" ? named : await affiliationOfAccount(bot, named.memberId);
  if (from === "ours") return undefined;
  bot.logger.warn("refused something that is not known to come from sealwatch's workspace", { from });
  if (from === "unknown") return named === "unknown" ? NOT_KNOWN_YET : ACCOUNT_NOT_READ;
  bot.observer.refused("other_workspace");
  return OTHER_WORKSPACE;
}

async function affiliationOfAccount({ accountOf }: Bot, memberId: string): Promise<WorkspaceAffiliation> {
  const account = await accountOf?.(memberId);
  if (account?.ok !== true) return "unknown";
  return account.value.kind === "stranger" ? "foreign" : "ours";
}

/** `ours` means our workspace or our organisation. */
export type WorkspaceAffiliation = "ours" | "foreign" | "unknown";

/**
 * A person from another workspace: either a colleague in Enterprise Grid or a visitor. Only their account shows which.
 */
export type OtherWorkspaceMember = { readonly memberId: string };

const Id = z.string().nullish();

const Author = z.object({ user: Id.catch(undefined), user_team: Id, team: Id.catch(undefined) });

/** Slack names the workspace and the organisation in different fields, depending on the kind of payload. */
const Origin = z.object({
  team_id: Id,
  enterprise_id: Id,
  team: z.object({ id: Id, enterprise_id: Id }).nullish(),
  enterprise: z.object({ id: Id }).nullish(),
  authorizations: z.array(z.object({ enterprise_id: Id })).nullish(),
  user: z.object({ id: Id, team_id: Id }).nullish(),
  event: Author.extend({ message: Author.nullish() }).nullish(),
});
type Origin = z.infer<typeof Origin>;

/**
 * Decides from the payload alone, where possible. CAUTION: a click, a form or an event names the app's organisation
 * even when a visitor acts through Slack Connect. Only a slash command names where it was typed.
 */
export function affiliationOfPayload(
  body: unknown,
  self: Identity | undefined,
): WorkspaceAffiliation | OtherWorkspaceMember {
  const read = Origin.safeParse(body);
  if (self === undefined || !read.success) return "unknown";
  if (!isOurWorkspace(read.data, self)) return "foreign";
  const { memberId, teamId } = actorOf(read.data);
  // A slash command, or an event about the app itself.
  if (memberId === undefined) return "ours";
  if (teamId !== undefined && (teamId === self.teamId || teamId === self.enterpriseId)) return "ours";
  return self.enterpriseId === undefined ? "foreign" : { memberId };
}

function isOurWorkspace(origin: Origin, { teamId, enterpriseId }: Identity): boolean {
  const { team, enterprise, authorizations } = origin;
  const installed = (authorizations ?? []).map((each) => each.enterprise_id);
  const organisations = [origin.enterprise_id, enterprise?.id, team?.enterprise_id, ...installed];
  if (enterpriseId !== undefined && organisations.includes(enterpriseId)) return true;
  return firstOf(origin.team_id, team?.id, origin.user?.team_id) === teamId;
}

/** For an edit, the author is in the edited message. */
function actorOf({ user, event, team, team_id: teamId }: Origin): Record<"memberId" | "teamId", string | undefined> {
  const author = event?.message ?? event;
  return {
    memberId: firstOf(user?.id, author?.user),
    teamId: firstOf(user?.team_id, author?.user_team, author?.team, teamId, team?.id),
  };
}

function firstOf(...ids: readonly (string | null | undefined)[]): string | undefined {
  return ids.find((id) => typeof id === "string");
}

/** Thrown in place of acting on a duplicate delivery. */
export class ReplayedError extends Error {
  constructor() {
    super("this was taken before");
    this.name = "ReplayedError";
  }
}

/**
 * Claims a delivery under all of its ids. Returns false, and counts a refusal, if any replica has claimed one before.
 * If the store fails, the delivery counts as new: repeating a person's request does no harm, and an ignored click looks
 * like a broken bot.
 */
export async function claimDelivery(
  { inbox, clock, observer, logger }: Pick<Bot, "inbox" | "clock" | "observer" | "logger">,
  ids: readonly string[],
): Promise<boolean> {
  try {
    for (const id of ids) {
      if (await inbox.first(id, clock.now())) continue;
      observer.refused("replayed");
      logger.info("ignored a duplicate delivery from slack");
      return false;
    }
  } catch (error) {
    logger.warn("cannot tell whether slack delivered something before; acting on it", {
      why: toFailure(error).message,
    });
  }
  return true;
}

const Stamp = z.looseObject({ for: z.string().optional() });

/** Returns a bot that writes the person's id into every form that it opens or updates; `isFormFor` checks it. */
export function stampForms(bot: Bot, slackId: string): Bot {
  const stamped = (view: types.ModalView): types.ModalView => ({
    ...view,
    private_metadata: JSON.stringify({ ...readStamp(view.private_metadata), for: slackId }),
  });
  const { openView, updateView } = bot.outgoing;
  return {
    ...bot,
    outgoing: {
      ...bot.outgoing,
      openView: async (triggerId, view) => await openView(triggerId, stamped(view)),
      updateView: async (opened, view) => await updateView(opened, stamped(view)),
    },
  };
}

export function isFormFor(slackId: string, privateMetadata: string): boolean {
  return readStamp(privateMetadata).for === slackId;
}

function readStamp(privateMetadata: string | undefined): z.infer<typeof Stamp> {
  try {
    return Stamp.parse(JSON.parse(privateMetadata ?? "{}"));
  } catch {
    return {};
  }
}
