import { expect, it } from "@jest/globals";
import { alertActionSelector } from "../../../src/diagnosis/advice/alert-action.ts";
import type { ClusterStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { textOf as rendered } from "../render/render.ts";
import { alertGroup, attempted, manualBegun, started, T0 } from "../timeline.ts";
import { SEALED, WELL } from "../status-views.ts";
import { textOf, littleInsight } from "../fixture.ts";
import { openPublisherFixture } from "./publisher-fixture.ts";

it("re-renders the card when the cluster changes without an event of the run, and only then", async () => {
  await using fixture = await openPublisherFixture({ still: true });
  let condition: ClusterStatusView["condition"] = "Healthy";
  fixture.publisher = fixture.another({
    insight: { cluster: async () => ({ ...SEALED, condition, at: fixture.time.clock.now() }) },
  });
  fixture.publisher.start();
  fixture.runs.append("R1", started("R1"), ...manualBegun());
  await fixture.idle();
  await fixture.time.pass(30_000);
  expect(fixture.slack.messages()[0]?.edits).toBe(0);
  condition = "Down";
  await fixture.time.pass(12_000);
  await fixture.idle();
  expect(textOf(fixture.slack.messages()[0])).toContain("*Down*");
});

it("takes the command off an alert's card once it no longer applies, without a notification", async () => {
  await using fixture = await openPublisherFixture({ still: true });
  let view = SEALED;
  fixture.publisher = fixture.another({
    insight: {
      ...littleInsight,
      alertActionSelector,
      cluster: async () => ({ ...view, at: fixture.time.clock.now() }),
    },
  });
  fixture.publisher.start();
  await fixture.alerts.put(alertGroup());
  await fixture.idle();
  expect(textOf(fixture.slack.messages()[0])).toContain("operator unseal");
  view = WELL;
  await fixture.time.pass(12_000);
  await fixture.idle();
  expect(textOf(fixture.slack.messages()[0])).not.toContain("operator unseal");
});

it.each([
  { name: "after the call", at: 6000, now: 7000, says: "*Healthy*" },
  { name: "before the call ended", at: 4000, now: 7000, says: "*Unknown*" },
  { name: "minutes ago", at: 6000, now: 300_000, says: "*Unknown*" },
])("says $says for a healthy reading from $name", ({ at, now, says }) => {
  const ended = {
    type: "StepSucceeded",
    at: T0 + 5000,
    step: "step_down",
    result: {},
    text: "",
    by: undefined,
  } as const;
  const facts = { ...SEALED, condition: "Healthy" as const, at: T0 + at };
  expect(rendered("run:R1/card", [started("R1"), ...attempted(), ended], { facts, now: T0 + now })).toContain(says);
});
