import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it, jest } from "@jest/globals";
import { readOnCall } from "../../src/people/identity/schedules.ts";
import { ACTIONS } from "../../src/slack/ids.ts";
import { holds } from "../support/slack-actions.ts";
import { PEOPLE } from "../support/slack-people.ts";
import { LISTED, pageAt, startSignInFixture, startToGate, type SignInFixture } from "../web/sign-in-fixture.ts";

jest.setTimeout(60_000);

const KEY = "canary-key-of-the-schedule";
const onCall = (email: string, id: string) => ({
  escalation_level: 1,
  user: { type: "user", email },
  schedule: { id },
});

/** By `Authorization` and path. The shapes are those of the services' API references. */
const RESPONSES: Record<string, object> = {
  [`Token token=${KEY} /oncalls?schedule_ids[]=PI7DH85&include[]=users&limit=25`]: {
    oncalls: [onCall("Dave@Example.com", "PI7DH85"), onCall("alice@example.com", "POTHER1")],
    more: false,
  },
  [`GenieKey ${KEY} /v2/schedules/Vault%20team/on-calls?flat=true&scheduleIdentifierType=name`]: {
    data: { _parent: { name: "Vault team", enabled: true }, onCallRecipients: ["dave@example.com"] },
  },
  [`GenieKey ${KEY} /v2/schedules/odd/on-calls?flat=true&scheduleIdentifierType=name`]: { message: "hello" },
};

const server = createServer(({ headers, url }, response) => {
  const body = RESPONSES[`${headers.authorization} ${url}`];
  response.writeHead(body === undefined ? 401 : 200).end(JSON.stringify(body ?? {}));
});
let url: string;
beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(async () => await server[Symbol.asyncDispose]());

describe("a schedule", () => {
  const read = async (service: "pagerduty" | "opsgenie", schedule: string, key = KEY) =>
    await readOnCall({ service, schedule, url, token: { env: "KEY" } }, { KEY: key });

  it.each([
    ["pagerduty", "PI7DH85"],
    ["opsgenie", "Vault team"],
  ] as const)("of %s names the people on call, and none of another schedule", async (service, schedule) => {
    expect(await read(service, schedule)).toEqual(new Set(["dave@example.com"]));
  });

  it("that cannot be read is an error, not an empty one", async () => {
    await expect(read("pagerduty", "PI7DH85", "wrong")).rejects.toThrow(/PI7DH85 from PagerDuty.*401/u);
    await expect(read("opsgenie", "odd")).rejects.toThrow("not what Opsgenie sends");
  });
});

describe("a gate", () => {
  const accessWith = (schedule: string) => ({
    people: LISTED.map((person) => ({ ...person, email: `${person.name}@example.com` })),
    groups: [
      { name: "on-call", role: "approver", onCall: { service: "pagerduty", schedule, url, token: { env: "ON_CALL" } } },
    ],
  });
  const gateIn = async ({ slack }: SignInFixture) =>
    await slack.waitForMessage((message) => holds(message, ACTIONS.approve), 20_000);

  it("asks only the person on call at first, who is an approver for that time", async () => {
    await using fixture = await startSignInFixture({ access: accessWith("PI7DH85") });

    const { path } = await startToGate(fixture);

    const gate = await gateIn(fixture);
    expect([PEOPLE.dave, PEOPLE.bob].map((id) => holds(gate, `<@${id}>`))).toEqual([true, false]);
    expect(await pageAt(fixture, path, fixture.as("dave"))).toMatch(
      />Approve<[^]*On call, and may approve.{1,20}dave/u,
    );
  });

  it("asks a Slack user group first if so configured", async () => {
    const groups = [{ name: "on-call", role: "approver", slackUserGroup: "S0ONCALL", askFirst: true }];
    await using fixture = await startSignInFixture({ access: { people: LISTED, groups } }, [
      { id: "S0ONCALL", handle: "on-call", users: [PEOPLE.dave] },
    ]);

    await startToGate(fixture);

    const gate = await gateIn(fixture);
    expect([PEOPLE.dave, PEOPLE.bob].map((id) => holds(gate, `<@${id}>`))).toEqual([true, false]);
  });

  it("asks the other approvers if the schedule cannot be read, and gives no role by it", async () => {
    await using fixture = await startSignInFixture({ access: accessWith("PUNKNOWN") });

    const { path } = await startToGate(fixture);

    const gate = await gateIn(fixture);
    expect([PEOPLE.dave, PEOPLE.bob].map((id) => holds(gate, `<@${id}>`))).toEqual([false, true]);
    expect(await pageAt(fixture, path, fixture.as("dave"))).toMatch(/dave may not approve[^<]*not known/u);
    expect(fixture.log()).not.toContain(KEY);
  });
});
