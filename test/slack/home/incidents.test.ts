import { expect, it } from "@jest/globals";
import type { Incident, Incidents } from "../../../src/incidents/incident.ts";
import { updateHome } from "../../../src/slack/home/update-home.ts";
import { T0 } from "../timeline.ts";
import { homeFixture, pageOf } from "./home-fixture.ts";

const RESOLVED: Incident = {
  id: "prod-1",
  cluster: "prod",
  startedAt: T0 - 3_600_000,
  endedAt: T0 - 3_180_000,
  state: "resolved",
  title: "vault-1 is down",
  worst: "Degraded",
  cause: "vault-1 logged `disk full <!channel>`",
  conditions: [],
  problems: [],
  alerts: [],
  runs: [],
};

async function homeWith(list: Incidents["list"]): Promise<string> {
  const { keeper, item, published } = homeFixture({
    incidents: { list, get: async () => undefined, conditions: async () => [] },
  });
  await updateHome(keeper, item());
  return pageOf(published[0]?.blocks);
}

it("shows an open incident first, however many have ended since, with duration and cause", async () => {
  const open: Incident = { ...RESOLVED, state: "open", endedAt: undefined, title: "prod has no leader" };
  const page = await homeWith(async () => [...Array.from({ length: 200 }, () => RESOLVED), open]);
  expect(page).toMatch(/prod has no leader.*Clusters.*\b7 ?m.*vault-1 is down.*disk full.*195 more/u);
  expect(page).not.toContain("<!channel>");
});

it("says that the incidents cannot be read, and shows the rest", async () => {
  expect(await homeWith(async () => await Promise.reject(new Error("down")))).toMatch(/cannot be read.*Clusters/u);
});
