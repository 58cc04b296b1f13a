import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { once } from "node:events";
import { describe, expect, it } from "@jest/globals";
import { silentLogger } from "../../src/lib/logger.ts";
import { Secret } from "../../src/lib/secret.ts";
import { ClickBody } from "../../src/slack/payloads.ts";
import { createSlackDirectory } from "../../src/slack/user-groups.ts";

/** A Slack whose methods all give this one response. */
async function openDirectory(response: object) {
  const body = JSON.stringify({ ok: true, team_id: "T1", enterprise_id: null, ...response });
  const server = createServer((_request, reply) => reply.setHeader("connection", "close").end(body));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const apiUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const directory = createSlackDirectory({ apiUrl, botToken: new Secret("xoxb-made-up"), logger: silentLogger });
  return { ...directory, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() };
}

describe("fields that Slack leaves out or sends as null", () => {
  it.each([
    { user: { id: "U1", team_id: "T1" }, kind: "member", name: "U1" },
    { user: { team_id: "T1", name: "al", real_name: null, enterprise_user: null }, kind: "member", name: "al" },
    { user: { team_id: "T1", name: "al", deleted: true }, kind: "deactivated", name: "al" },
    { user: { team_id: "T1", name: "al", is_ultra_restricted: true }, kind: "guest", name: "al" },
    { user: { id: "U1", team_id: null }, kind: "stranger", name: "U1" },
    { user: { id: "U1" }, kind: "stranger", name: "U1" },
  ])("make $user a $kind", async ({ user, kind, name }) => {
    await using directory = await openDirectory({ user });

    expect(await directory.account("U1")).toEqual({ kind, name });
  });

  it("do not hide a user group beside one without a handle", async () => {
    const usergroups = [{ id: "S0OTHER" }, { id: "S0DBA111", handle: "dba", is_external: null }];
    await using directory = await openDirectory({ usergroups, users: ["U1"] });

    expect(await directory.members("@dba")).toEqual(["U1"]);
  });

  it("do not spoil a click", () => {
    const click = { user: { id: "U1" }, trigger_id: "1", actions: [{ action_id: "a" }] };

    expect(ClickBody.parse({ ...click, channel: null, response_url: null, view: null })).toEqual(
      ClickBody.parse(click),
    );
  });
});
