import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { startKms } from "./auto-unsealed.ts";
import { startDrill } from "./drill-fixture.ts";
import { nodesOf } from "./recovering.ts";
import { abortedBy, answeredBy, runDrill, type StepHandler } from "./run-drill.ts";
import { expectMigrated, operatorFor, restartWith, writeSecret } from "./seal-migration-steps.ts";
import { problemsIn, statusOf } from "./status-of.ts";

jest.setTimeout(600_000);

const abort: StepHandler = async (moment) => {
  await moment.fixture.app.slack?.idle();
  await abortedBy("alice", "the window has closed")(moment);
};

describeOnBoth(["vault", "openbao", "openssl"], "after an aborted seal migration", (product) => {
  it("no prepared node is handed the leadership, and no node migrates the seal back", async () => {
    await using kms = await startKms(product);
    await using fixture = await startDrill({ product, nodes: 3, seal: { type: "transit", from: kms }, multiplier: 2 });
    await writeSecret(fixture);
    const { script, stanzas, enterShares } = await operatorFor(fixture, kms);
    const migration = { command: "runbook seal-migration prod to=shamir" };
    const old = await fixture.cluster.activeNode();

    await runDrill(fixture, migration, { ...script("shamir"), step_down: abort });
    const halfDone = await statusOf(fixture);
    expect(halfDone.next?.runbook?.id).toBe("seal-migration");
    expect(halfDone.problems.flatMap(({ forbids }) => forbids)).toContainEqual(
      expect.objectContaining({ remedy: "step-down" }),
    );

    await runDrill(fixture, migration, { ...script("shamir"), "restarts.stop": abort });
    await statusOf(fixture, ({ next }) => next?.step === "update");
    await old.kill("SIGTERM");
    await (
      await fixture.stopApp()
    )();
    const stopped = await statusOf(fixture, ({ next }) => next?.step === "start");
    expect(problemsIn(stopped)).toContain(`outdated-seal ${old.name}`);
    expect(stopped.next?.title).toContain("seal");

    await old.start();
    const waiting = await statusOf(fixture);
    expect(waiting.next).toMatchObject({ step: "update", command: expect.not.stringContaining("-migrate") });
    const recovered = await runDrill(
      fixture,
      { command: "runbook recover-cluster prod" },
      {
        "each.key_shares": enterShares,
        works: answeredBy("alice", "yes"),
        update: async (moment) => {
          for (const node of nodesOf(moment)) await restartWith(node, stanzas("shamir").final);
        },
      },
    );
    expect(recovered.ended.run).toMatchObject({ result: "resolved" });
    await expectMigrated(fixture, "shamir");
  });
});
