import { describe, expect, it } from "@jest/globals";
import { monotonicClock, systemClock } from "../../../src/app/system.ts";
import { Access } from "../../../src/config/sections/access.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { readOnCall } from "../../../src/people/identity/schedules.ts";
import { identify } from "../../../src/people/lookup/identify.ts";
import { createOnCall } from "../../../src/people/lookup/on-call.ts";
import { json, startRawServer } from "../../vault/raw-server.ts";

const env = { KEY: "canary" };
const scheduleAt = (url: string) => ({ service: "pagerduty", schedule: "P1", url, token: { env: "KEY" } }) as const;

async function startPagerDuty(entries: number) {
  const all = Array.from({ length: entries }, (_, at) => ({
    user: { email: `${at}@example.com` },
    schedule: { id: "P1" },
  }));
  return await startRawServer((response, request) => {
    const query = new URLSearchParams(request.url.split("?")[1]);
    const offset = Number(query.get("offset"));
    const end = offset + Math.min(100, Number(query.get("limit")));
    json(200, { oncalls: all.slice(offset, end), more: end < entries })(response, request);
  });
}

describe("a PagerDuty schedule", () => {
  it.each([0, 25, 26, 300])("with %d entries is read whole", async (entries) => {
    await using server = await startPagerDuty(entries);
    expect((await readOnCall(scheduleAt(server.address), env)).size).toBe(entries);
  });

  it("is not taken in part if its pages do not end", async () => {
    await using server = await startRawServer(json(200, { oncalls: [], more: true }));
    await expect(readOnCall(scheduleAt(server.address), env)).rejects.toThrow("more than 10 pages");
  });

  it.each([
    { entries: 0, notes: [expect.stringMatching(/P1 has nobody on call.*escalation policy/u)] },
    { entries: 1, notes: [] },
  ])("with $entries others on call takes the role away, and explains an empty one", async ({ entries, notes }) => {
    await using server = await startPagerDuty(entries);
    const access = Access.parse({
      people: [{ name: "bob", cli: "bob", email: "bob@example.com", role: "responder" }],
      groups: [{ name: "on-call", role: "approver", onCall: scheduleAt(server.address) }],
    });
    const sources = {
      access: () => access,
      slack: undefined,
      onCall: createOnCall({ env, clock: systemClock, steady: monotonicClock, logger: silentLogger }),
      keepsUnreadGroups: true,
    };
    const bob = await identify(sources, { id: "bob", name: "bob" }, { account: "cli:bob", groups: ["on-call"] });
    expect(bob).toMatchObject({ role: "responder", groups: [], standing: { untold: notes } });
  });
});
