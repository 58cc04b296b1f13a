import { writeFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { openPage, PHONE, startChromium } from "../../../web/browser.ts";
import { startScenarioFixture, type ScenarioFixture } from "../slack-scenarios-fixture.ts";
import { FIVE, OF_CLIENTS, WITH_AUTO_UNSEAL, type Figures, type Machines } from "./five.ts";
import { browserHands, protocolHands } from "./hands.ts";
import { measureThread } from "./measure.ts";

/**
 * If set, people click in Chromium at a width of 375 px, and this directory gets each thread's screenshots, text and
 * figures.
 */
const SCREENS = process.env["THREAD_SCREENS"];

function machinesOf({ cluster }: ScenarioFixture): Machines {
  return {
    ...cluster,
    leader: "vault-0",
    standby: "vault-2",
    target: "2.7.3",
    install: (node) => cluster.setVersion(node, "2.7.3"),
    slowDisk: (isSlow) => cluster.setSlowness(isSlow ? "disk" : "none"),
    unsealed: async () => {
      const responses = await Promise.all(
        cluster.nodes.map(async ({ address }) => await fetch(`${address}/v1/sys/health`, { method: "HEAD" })),
      );
      return cluster.nodes.filter((_node, index) => responses[index]?.status !== 503).map(({ name }) => name);
    },
  };
}

it.concurrent.each(
  [...FIVE, ...WITH_AUTO_UNSEAL, OF_CLIENTS].map((each) => [`${each.runbook} ${each.variant ?? ""}`.trim(), each]),
)(
  "the thread of %s stays within its limits",
  async (name, emergency) => {
    await using fixture = await startScenarioFixture("socket", emergency.variant === undefined ? "shamir" : "awskms");
    await using browser = SCREENS === undefined ? undefined : await startChromium();
    const file = `${SCREENS}/${name.replaceAll(" ", "-")}`;
    const opened = browser && (await openPage(browser, fixture.slack.pageUrl, PHONE));
    const hands = opened === undefined ? protocolHands(fixture.slack) : browserHands(fixture.slack, opened.page, file);
    const { figures, thread, run } = await measureThread({ fixture, machines: machinesOf(fixture), hands }, emergency);
    if (SCREENS !== undefined) await writeFile(`${file}.txt`, `${JSON.stringify(figures)}\n\n${thread}\n`);
    expect(run).toMatchObject(emergency.restsAt === undefined ? { result: "resolved" } : { status: "open" });
    expect(Object.entries(figures).filter(([name, value]) => value > emergency.limits[name as keyof Figures])).toEqual(
      [],
    );
    expect(thread).not.toMatch(/took \d+m?s$|Step \d+ of \d+/mu);
    expect(thread.split("Do not paste key shares").length).toBeLessThanOrEqual(2);
    expect(fixture.slack.calls().filter(({ ok, error }) => !ok && error !== "ratelimited")).toEqual([]);
  },
  400_000,
);
