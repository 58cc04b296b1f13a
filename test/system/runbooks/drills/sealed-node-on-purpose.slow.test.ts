import { expect, it } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { ACTIONS, VIEWS } from "../../../../src/slack/ids.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { recoveryTitle, sealedOnPurposeBy } from "../../../support/shipped-wording.ts";
import { holds } from "../../../support/slack-actions.ts";
import { PEOPLE } from "../../../support/slack-people.ts";
import { pattern } from "../../../support/text-matchers.ts";
import { answeredBy, runDrill, doneBy, skippedBy } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { closedByHand, sealedByTwo } from "./sealed-by-two.ts";
import { stepsOf, allTextOf } from "./inspect.ts";

describeOnBoth(["vault", "openbao", "openssl"], "sealed-node on a real cluster during an emergency", (product) => {
  it("sealed on purpose: it stops at once and names who did it, while the emergency is open and after it ended", async () => {
    await using fixture = await startDrill({ product, nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } });
    const { cluster } = fixture;
    const stopped: string[] = [];

    const emergency = await runDrill(
      fixture,
      { command: "runbook emergency-seal prod", by: "erin" },
      {
        measure: answeredBy("erin", "seal everything"),
        reason: answeredBy("erin", "a token leaked"),
        silent: doneBy("erin"),
        seal_all: sealedByTwo,
        stop_open: async (moment) => {
          await expectStatusToFollow(fixture, moment.loaded.run.id);
          await closedByHand(moment);
        },
        "rounds[0].guard": async (moment) => {
          const { ended } = await runDrill(fixture, { command: "runbook sealed-node prod vault-1" }, {});
          stopped.push(allTextOf(ended));
          await skippedBy("erin", "the watch goes on elsewhere")(moment);
        },
      },
    );
    const carried = await runDrill(fixture, { command: "runbook sealed-node prod vault-1" }, {});

    expect(emergency.ended.run).toMatchObject({ result: "resolved" });
    expect(stopped.join()).toMatch(sealedOnPurposeBy("erin"));
    expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
    expect(allTextOf(carried.ended)).toMatch(sealedOnPurposeBy("erin"));
    expect(stepsOf(carried.ended)).toMatchObject({ deliberate: "unexpected", each: "pending" });
    // OpenBao 2.7.2 sometimes exits when it is sealed; what runs must be sealed, without a share entered.
    for (const node of cluster.nodes.filter(({ pid }) => pid !== undefined))
      expect((await cluster.call(node, "GET", "sys/seal-status", undefined, "")).body).toMatchObject({
        sealed: true,
        progress: 0,
      });
    await fixture.slack.waitForMessage((message) =>
      holds(message, "Emergency seal (prod)", "Sealed by erin at", "Reopen…"),
    );
    await fixture.scrape();
    await fixture.alert("firing", { alertname: "VaultClusterSealed", runbook: "no-leader" });
    const card = await fixture.slack.waitForMessage((message) => holds(message, "VaultClusterSealed", "Reopen…"));
    expect(holds(card, "Leader loss")).toBe(false);
    await fixture.slack.as(PEOPLE.alice).click(card.ts, ACTIONS.openRunbookForm);
    const form = await waitFor("the start form", async () =>
      fixture.slack.views(PEOPLE.alice).find(({ view }) => JSON.stringify(view).includes(VIEWS.startRun)),
    );
    await fixture.slack.as(PEOPLE.alice).submit(form.id, {});
    const reopening = await waitFor(
      "the reopening",
      async () => (await fixture.app.core.runs.list({ runbook: "reopen-after-seal", limit: 1 }))[0],
    );
    await expectStatusToFollow(fixture, reopening.run.id);
    await endDrill(fixture, carried, {
      name: "sealed-node-on-purpose",
      fault: "all nodes were sealed by a run of emergency-seal",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "a command during the emergency's run, and one after it",
      verified: "every node's own sys/seal-status says sealed, and no key share was entered",
    });
  }, 180_000);
});

async function expectStatusToFollow(fixture: DrillFixture, run: string): Promise<void> {
  const status = await fixture.terminal("status");
  expect(status).toContain(`sealwatch follow ${run}`);
  expect(status).not.toMatch(pattern`${recoveryTitle("stay-sealed", { nodes: [] })}|reopen-after-seal|recover-cluster`);
}
