import { expect, it } from "@jest/globals";
import type { CheckRow } from "../../../src/cli/subcommands/slack-check.ts";
import { PEOPLE, startSlackFiles } from "../slack-files.ts";

const RELEASED_SCOPES = ["commands", "chat:write", "files:write", "channels:history", "users:read", "usergroups:read"];
const IDS = ["U0ALICE", "U0BOB", "U0DANA", "U0ERIN", "U0BOSS"];

async function check(members: readonly string[], scopes = [...RELEASED_SCOPES, "channels:read"], slack = {}) {
  await using files = await startSlackFiles({
    slack: { escalateTo: "U0BOSS", ...slack },
    cluster: { keyHolders: ["dana", "the safe"] },
    access: {
      people: [...PEOPLE, { name: "dana", slack: "U0DANA", role: "viewer" }],
      groups: [{ name: "dba", role: "approver", slackUserGroup: "S0APPROVERS" }],
    },
    standIn: {
      scopes,
      users: IDS.map((id) => ({ id, name: id })),
      userGroups: [{ id: "S0APPROVERS", handle: "dba", users: ["U0ERIN", "U0BOB"] }],
      channel: { id: "C0INCIDENTS", name: "ops", members },
    },
  });
  const { code, out } = await files.run("check", "--json");
  const rows = JSON.parse(out) as readonly CheckRow[];
  const faults = rows.filter(({ level }) => level !== "ok").length;
  return { code, faults, seen: rows.find((row) => row.check === "members")?.seen };
}

it("warns of approvers, key holders and escalateTo outside the channel, and names whom it cannot check", async () => {
  const { seen, ...result } = await check([]);
  expect(result).toEqual({ code: 0, faults: 1 });
  expect(seen).toMatch(/: bob \(approver\), U0ERIN .*dana \(key holder\), U0BOSS .*not checked.*the safe$/u);
  expect(seen).not.toContain("alice");
});

it("fails for people outside the channel if direct messages are off", async () => {
  const off = { directMessages: false };
  expect(await check([], undefined, off)).toMatchObject({ code: 1, faults: 1 });
  expect(await check(IDS, undefined, off)).toMatchObject({ code: 0, faults: 0 });
  expect(await check([], RELEASED_SCOPES, off)).toMatchObject({ code: 0, faults: 1 });
});

it("finds them on a large channel's last page", async () => {
  const crowd = Array.from({ length: 1200 }, (_, index) => `U${index}`);
  expect(await check([...crowd, ...IDS])).toMatchObject({ code: 0, faults: 0, seen: expect.stringMatching(/^no /u) });
});

it("warns once, and does not fail, without the scope to read the members", async () => {
  const seen = expect.stringMatching(/^not checked.*channels:read/u);
  expect(await check([], RELEASED_SCOPES)).toEqual({ code: 0, faults: 1, seen });
});

it.each([
  { account: "member", seen: /^shown/u },
  { account: "guest", seen: /^hidden/u },
] as const)("says whether a channel with a $account gets log text", async ({ account, seen }) => {
  await using files = await startSlackFiles({});
  files.workspace.changeUser("U0BOB", { account });

  const rows = JSON.parse((await files.run("check", "--json")).out) as readonly CheckRow[];

  expect(rows.find((row) => row.check === "log-text")?.seen).toMatch(seen);
});

it("does not call the members fine if Slack refuses to list them", async () => {
  await using files = await startSlackFiles({ env: { BOT: "xoxb-revoked" } });

  const rows = JSON.parse((await files.run("check", "--json")).out) as readonly CheckRow[];

  expect(rows.find((row) => row.check === "members")).toMatchObject({ level: "warning" });
});
