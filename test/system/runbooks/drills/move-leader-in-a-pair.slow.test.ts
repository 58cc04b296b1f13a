import { expect, it, jest } from "@jest/globals";
import { ACTIONS, KEYS } from "../../../../src/slack/ids.ts";
import { holds, seeRun } from "../../../support/slack-actions.ts";
import { actor } from "../../../runs/engine/run-specification.ts";
import { byKey } from "../../../slack/fixture.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { PEOPLE } from "../../../support/slack-people.ts";
import { startDrill } from "./drill-fixture.ts";

jest.setTimeout(300_000);

const PATIENCE_MS = 60_000;
const people = (["alice", "bob"] as const).map((name) => ({ name, role: "approver", slack: PEOPLE[name] }));

describeOnBoth(["vault", "openbao", "openssl"], "move-leader in a team of two", (product) => {
  it("keeps its approver when the second person presses Take over", async () => {
    await using fixture = await startDrill({ product, nodes: 3 }, { config: () => ({ access: { people } }) });
    const { app, cluster, slack } = fixture;
    const inputs = { cluster: "prod", node: (await cluster.activeNode()).name };
    const by = actor("alice", "approver");
    const started = await app.core.runs.start({ runbook: "move-leader", inputs, by, origin: { surface: "slack" } });
    if (!started.ok) throw new Error(started.why);
    const gate = await slack.waitForMessage((message) => holds(message, ACTIONS.approve), PATIENCE_MS);
    const bob = slack.as(PEOPLE.bob);

    await bob.click(await slack.waitForMessage(byKey(KEYS.runCard(started.runId)), PATIENCE_MS), ACTIONS.takeOver);
    const reply = await slack.waitForEphemeral(PEOPLE.bob, () => true, PATIENCE_MS);
    expect((await app.core.runs.get(started.runId))?.run.assignee.name).toBe("alice");
    await bob.click(reply.ts, ACTIONS.join);
    await bob.click(gate, ACTIONS.approve);

    const { run } = await seeRun(app, started.runId, "has made its call", (loaded) => loaded.run.attempts > 0);
    expect(run.gates[0]).toMatchObject({ outcome: "agreed", gate: { votes: [{ by: { name: "bob" } }] } });
  });
});
