import { textAt, type JsonObject } from "../json-object.ts";
import type { StandInApp, StandInUser, StandInUserGroup } from "../workspace.ts";
import { isErrorResponse, ok, refuse, type Method, type MethodContext, type ErrorResponse } from "./method.ts";

export const userInfo: Method = ({ workspace, app }, args) => {
  const own: StandInUser = { id: app.userId, name: "sealwatch", account: "bot" };
  const user = [...workspace.users, own].find((held) => held.id === textAt(args, "user"));
  if (user === undefined) return refuse("user_not_found");
  return ok({ user: wireAccount(user, app) });
};

/** Slack omits the guest flags for a deactivated account, and may omit `deleted` for any other. */
function wireAccount(user: StandInUser, app: StandInApp): JsonObject {
  const enterpriseId = user.teamId === undefined ? app.enterpriseId : user.enterpriseId;
  const base = {
    id: user.id,
    team_id: user.teamId ?? app.teamId,
    name: user.name,
    real_name: user.name,
    is_bot: user.account === "bot",
    ...(enterpriseId === undefined ? {} : { enterprise_user: { enterprise_id: enterpriseId } }),
  };
  if (user.account === "deactivated") return { ...base, deleted: true };
  return {
    ...base,
    is_restricted: user.account === "guest",
    is_ultra_restricted: false,
    // Slack sets this only for people with whom the workspace shares no channel.
    ...(user.account === "stranger" ? { is_stranger: true } : {}),
  };
}

/** A workspace on the free plan has no user groups. */
export const listUserGroups: Method = (context, args) => {
  const { workspace, app } = context;
  const groups = groupsOf(context, args);
  if (isErrorResponse(groups)) return groups;
  const withDisabled = textAt(args, "include_disabled") === "true";
  const shown = groups.filter((group) => withDisabled || group.disabled !== true);
  return ok({
    usergroups: shown.map((group) => ({
      id: group.id,
      team_id: group.teamId ?? app.teamId,
      is_usergroup: true,
      is_subteam: true,
      name: group.handle,
      handle: group.handle,
      is_external: group.external === true,
      date_delete: group.disabled === true ? Math.floor(workspace.clock.now() / 1000) : 0,
      user_count: group.users.length,
    })),
  });
};

/** Includes deactivated accounts. */
export const listUsersOfGroup: Method = (context, args) => {
  const groups = groupsOf(context, args);
  if (isErrorResponse(groups)) return groups;
  const found = groups.find(({ id }) => id === textAt(args, "usergroup"));
  if (found === undefined) return refuse("no_such_subteam");
  if (found.disabled === true && textAt(args, "include_disabled") !== "true") return refuse("no_such_subteam");
  return ok({ users: [...found.users] });
};

/** An organisation-wide token must name a workspace; for any other token Slack ignores `team_id`. */
function groupsOf({ workspace, app }: MethodContext, args: JsonObject): readonly StandInUserGroup[] | ErrorResponse {
  if (workspace.plan === "free") return refuse("plan_upgrade_required");
  const team = app.orgTeams === undefined ? app.teamId : textAt(args, "team_id");
  if (team === undefined) return refuse("missing_argument");
  if (app.orgTeams?.includes(team) === false) return refuse("team_access_not_granted");
  return workspace.userGroups.filter(({ teamId = app.teamId }) => teamId === team);
}
