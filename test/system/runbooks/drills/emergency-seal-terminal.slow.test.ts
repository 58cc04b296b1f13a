import { expect, it, jest } from "@jest/globals";
import { terminalUser } from "../../../../src/app/system.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import type { OpenRun } from "../../../../src/runs/engine/run.ts";
import { viewRun } from "../../../../src/runs/engine/view.ts";
import { actor } from "../../../runs/engine/run-specification.ts";
import { openTerminal } from "../../../support/pseudo-terminal.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { ACCESS } from "../../../support/slack-people.ts";
import { startDrill } from "./drill-fixture.ts";

jest.setTimeout(400_000);

const people = ACCESS.map((person) => (person.name === "alice" ? { ...person, cli: terminalUser() } : person));

describeOnBoth(["vault", "openbao", "openssl"], "emergency-seal in a terminal", (product) => {
  it("does not take a `done` from an earlier task as proof that a frozen node is stopped", async () => {
    await using fixture = await startDrill({ product, nodes: 3 }, { config: () => ({ access: { people } }) });
    const { cluster, app } = fixture;
    const last = await cluster.activeNode();
    const [stopped, frozen] = cluster.nodes.filter(({ name }) => name !== last.name);
    frozen?.suspend();
    await stopped?.kill();
    await waitFor("the loss of the leader", async () =>
      (await cluster.call(last, "GET", "sys/health")).statusCode === 200 ? undefined : true,
    );
    const openRun = async () => (await app.core.runs.list({ open: true, limit: 1 }))[0]?.run as OpenRun;

    await using terminal = openTerminal(["run", "emergency-seal", "cluster=prod"], {
      ...fixture.env,
      SEALWATCH_CONFIG: fixture.configFile,
    });
    await terminal.see("done / skip /");
    terminal.type("done\r");
    await terminal.see(`Close ${last.name}`);
    await waitFor("the task", async () => (viewRun(await openRun()).guard?.state === "shown" ? true : undefined));
    terminal.type("done\r");
    await last.kill();
    await last.start();
    await terminal.see("Unreachable: ");
    await terminal.see("skip /");
    terminal.type("abrot\r");
    await terminal.see("not one of the choices");

    const run = await openRun();
    expect(run.phase).toMatchObject({ name: "manual", step: "silent" });
    expect(terminal.screen()).toContain("discarded");
    await frozen?.kill("SIGKILL");
    await terminal.see("skip /");
    terminal.type("done\r");
    await terminal.see("A person confirmed");
    await app.core.runs.request({ type: "abort", runId: run.id, by: actor("alice"), reason: "the test is over" });
    expect(await terminal.exitCode).toBe(1);
  });
});
