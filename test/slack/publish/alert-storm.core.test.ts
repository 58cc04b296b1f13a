import { describe, expect, it } from "@jest/globals";
import type { AlertGroup } from "../../../src/runs/runner/ports.ts";
import { ALERT, alertGroup, gateOpened, started } from "../timeline.ts";
import { byKey } from "../fixture.ts";
import { mostWithin, openPublisherFixture } from "./publisher-fixture.ts";

const SEVERITIES = ["info", "warning", "critical", undefined] as const;

/** Five hundred groups of mixed severity, not sorted by it. */
function storm(): readonly AlertGroup[] {
  return Array.from({ length: 500 }, (_each, index) => {
    const severity = SEVERITIES[index % SEVERITIES.length];
    const { severity: _none, ...labels } = ALERT.labels;
    const named = { ...labels, alertname: `Storm${index}`, ...(severity === undefined ? {} : { severity }) };
    return alertGroup("firing", { key: `{}:{n="${index}"}`, alerts: [{ ...ALERT, labels: named }] });
  });
}

describe("five hundred alerts at once", () => {
  it("have one card each, those that wake people first, within Slack's rate limit, and a gate goes before all of them", async () => {
    await using fixture = await openPublisherFixture();
    const groups = storm();
    for (const group of groups) await fixture.alert(group);
    await fixture.time.pass(60_000);
    const requestedAt = fixture.time.clock.now();
    fixture.runs.append("R1", started("R1"), ...gateOpened());
    await fixture.idle();

    const cards = fixture.slack.messages().filter(({ text }) => text.startsWith("Firing"));
    expect(cards).toHaveLength(500);
    expect(new Set(cards.map(({ text }) => /Storm\d+/u.exec(text)?.[0])).size).toBe(500);
    const numbers = cards.map(({ text }) => Number(/Storm(\d+)/u.exec(text)?.[1]));
    const order = ["critical", "warning", undefined, "info"];
    const ranks = numbers.map((number) => order.indexOf(SEVERITIES[number % SEVERITIES.length]));
    // The first few went out before the others were stored.
    expect(ranks.slice(10)).toEqual(ranks.slice(10).toSorted((left, right) => left - right));
    expect(ranks.slice(0, 10).filter((rank) => rank > 0).length).toBeLessThanOrEqual(5);
    const critical = numbers.slice(10).filter((number) => number % 4 === 2);
    // Some are on their way at a time, and may overtake each other.
    const inOrder = critical.toSorted((left, right) => left - right);
    expect(critical.filter((number, index) => Math.abs(inOrder.indexOf(number) - index) > 2)).toEqual([]);

    expect(fixture.slack.calls().filter(({ error }) => error !== undefined)).toEqual([]);
    expect(mostWithin(fixture.calls, "post", 10_000)).toBeLessThanOrEqual(15);
    const question = fixture.calls.find(({ about }) => about.includes("/gate:"));
    expect((question?.at ?? Number.POSITIVE_INFINITY) - requestedAt).toBeLessThanOrEqual(2000);
    expect(fixture.slack.messages().filter(byKey("run:R1/gate:step_down.1"))).toHaveLength(1);
  }, 120_000);
});
