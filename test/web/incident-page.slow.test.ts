import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { describeWith } from "../support/real.ts";
import { createScreenshots } from "../system/acceptance/screenshots.ts";
import { flawsOf, openPage, PHONE, startChromium } from "./browser.ts";
import { LONG_NAME, NOW, serveFleet } from "./fleet-fixture.ts";

jest.setTimeout(120_000);

const [MINUTE, DAY] = [60_000, 86_400_000];

/** Each list of states has shares of the whole time: `[0.5, "sealed"]` begins in the middle. */
function incidentOf(length, nodes) {
  const at = (share) => Math.round(NOW - length + share * length);
  const periods = (key, list) =>
    list.map(([share, value], index) => ({ from: at(share), to: at(list[index + 1]?.[0] ?? 1), [key]: value }));
  const conditions = periods("condition", [
    [0, "Healthy"],
    [0.1, "Degraded"],
    [0.4, "Down"],
    [0.4001, "Degraded"],
    [0.5, "Unknown"],
    [0.7, "Degraded"],
    [0.9, "Healthy"],
  ]);
  const names = Object.keys(nodes);
  return {
    id: "prod-x",
    cluster: "prod",
    startedAt: at(0.1),
    endedAt: at(0.9),
    state: "resolved",
    worst: "Down",
    title: `prod was Down: ${names[0]} was not listening because of a full disk.`,
    conditions,
    problems: [],
    runs: [],
    alerts: ["VaultNodeUnreachable", "VaultQuorumAtRisk", "VaultNoActiveNode", "VaultNodeSealed", "<b>Ours</b>"].map(
      (name, index) => ({
        name,
        node: names[0],
        from: at(0.12 + index / 10),
        to: at(0.3 + index / 8),
        isRelated: true,
      }),
    ),
    course: {
      from: at(0),
      to: NOW,
      conditions,
      nodes: names.map((name) => ({ name, periods: periods("state", nodes[name]) })),
    },
    notes: [{ at: at(0.3), by: "bob", text: "The disk was full of `audit.log`.\nI moved it." }],
    timeline: [
      { at: at(0.05), kind: "write", text: "`ci` wrote `sys/audit/file`." },
      ...[0.2, 0.21, 0.25, 0.3, 0.8].map((share) => ({
        at: at(share),
        kind: "note",
        by: "bob",
        text: "bob noted something.",
      })),
      { at: at(0.85), kind: "restart", node: names[0], text: `${names[0]} started.` },
    ],
  };
}

const FAILING = [
  [0, "active"],
  [0.1, "stopped"],
  [0.5, "unknown"],
  [0.7, "stopped"],
  [0.85, "sealed"],
  [0.9, "standby"],
];
const FLAPPING = Array.from({ length: 300 }, (_, index) => [index / 300, index % 2 === 0 ? "standby" : "timed-out"]);
const many = (statesOf) =>
  Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`vault-${index}`, statesOf(index)]));

const CASES = {
  "one-node": incidentOf(3 * MINUTE, { [LONG_NAME]: FAILING }),
  "fifty-nodes": incidentOf(
    3 * DAY,
    many(
      (index) =>
        ({
          0: FAILING,
          7: [
            [0, "standby"],
            [0.1, "active"],
          ],
          44: FLAPPING,
        })[index] ?? [[0, "standby"]],
    ),
  ),
  "fifty-failing": incidentOf(
    90 * MINUTE,
    many(() => FAILING),
  ),
};

/** The pairs of visible labels and marks in the lanes that cover each other, and the labels that leave the screen. */
const OVERLAPS = `[...document.querySelectorAll(".lane > svg")].flatMap((lane) => {
  const boxes = [...lane.querySelectorAll(":scope > g > text, circle")].map((each) => each.getBoundingClientRect()).filter(({ width }) => width > 0);
  return boxes.filter((box, index) => box.left < 0 || box.right > innerWidth || boxes.slice(0, index).some((other) => other.left < box.right && box.left < other.right));
}).length`;

describeWith(["chromium"], "an incident's page", () => {
  const { take } = createScreenshots("lanes");
  let browser;
  beforeAll(async () => void (browser = await startChromium()));
  afterAll(async () => await browser.close());

  it.each(Object.keys(CASES))("is readable on a phone and on a desktop: %s", async (name) => {
    await using web = await serveFleet({ prod: "Healthy" }, { incidents: { get: async () => CASES[name] } });
    const colorScheme = name === "fifty-failing" ? "dark" : "light";
    const { page, faults } = await openPage(browser, web.address, { ...PHONE, colorScheme });
    await page.goto(`${web.address}/incidents/prod-x`);
    await take(name, page);

    for (const width of [375, 1000, 1440]) {
      await page.setViewportSize({ width, height: 800 });
      expect(await flawsOf(page)).toEqual([]);
      expect(await page.evaluate(OVERLAPS)).toBe(0);
      expect(await page.locator(".times text").filter({ visible: true }).count()).toBeGreaterThan(1);
    }
    const shown = await page.locator(".lane b").filter({ visible: true }).allInnerTexts();
    const affected = CASES[name].course.nodes.filter(({ periods }) => periods.length > 1).slice(0, 7);
    expect(shown).toEqual(expect.arrayContaining(affected.map((node) => node.name)));
    expect(shown.length).toBeLessThan(16);
    await page.locator("a.person circle").filter({ visible: true }).last().click({ force: true });
    expect(await page.locator(":target").innerText()).toContain("bob noted");
    expect(faults).toEqual([]);
  });
});
