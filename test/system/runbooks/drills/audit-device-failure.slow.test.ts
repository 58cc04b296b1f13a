import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { blockAudit, fillAuditDisk } from "./audit-faults.ts";
import {
  answeredBy,
  runDrill,
  doneBy,
  fixedBy,
  waitForRun,
  skippedBy,
  retriedBy,
  type StepHandler,
} from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { pathOf, textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { waitForProgress } from "./wait-for-progress.ts";
import { stepsOf } from "./inspect.ts";

jest.setTimeout(240_000);

const COMMAND = { command: "runbook audit-device-failure" };

describeOnBoth(["vault", "openbao", "openssl"], "audit-device-failure on a real cluster", (product) => {
  it("with one device that blocks: every read of the active node hangs beside a second device that works, until the pipe's reader goes on", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const active = await cluster.activeNode();
    const standbys = cluster.nodes.filter((node) => node !== active);
    await using fault = await blockAudit(cluster, active);
    const shippedBefore = await fault.shipped();

    const carried = await runDrill(fixture, COMMAND, {
      take_away: answeredBy("alice", "repair it"),
      which: answeredBy("alice", "none"),
      blocked: fixedBy(async () => await fault.mend()),
      grows: doneBy("alice"),
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    const finding = textOf(carried.ended, "finding");
    expect(pathOf(carried.ended)).not.toContain("failing");
    expect(finding).toContain(`An audit device is blocked on ${active.name}:`);
    expect(finding).toContain(
      product === "vault"
        ? "only the leader's devices count"
        : `Audited reads are still answered by ${standbys.map(({ name }) => name).join(", ")}.`,
    );
    expect(stepsOf(carried.ended)).toMatchObject({ devices: "failed" });
    expect((await cluster.activeNode()).name).toBe(active.name);
    expect(await cluster.call(active, "GET", "auth/token/lookup-self")).toMatchObject({ statusCode: 200 });
    expect(await fault.shipped()).toBeGreaterThan(shippedBefore);
    await endDrill(fixture, carried, {
      name: "audit-device-failure-blocked-pipe",
      fault: fault.fault,
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook",
      verified: "the active node itself answers an audited read, still leads, and the pipe's reader got its record",
    });
  });

  it("with a reader that is gone for good: the last resort kills the leader, and another node responds", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const active = await cluster.activeNode();
    const shell = await openShell(fixture);
    await using _fault = await blockAudit(cluster, active);

    const { ended } = await runDrill(fixture, COMMAND, {
      take_away: answeredBy("alice", "repair it"),
      blocked: async (moment) => {
        await skippedBy("alice", "the reader is gone")(moment);
        await waitForProgress(moment, "Skip this wait for the last resort.");
        await skippedBy(
          "alice",
          "it will not recover",
        )({ fixture, loaded: await waitForRun(fixture, moment.loaded.run.id, "waits", () => true) });
      },
      kill: async (moment) => {
        const [kill = ""] = commandsOf(moment);
        expect(await shell(kill.replace("SERVER_PID", `${active.pid}`))).toMatchObject({ code: 0 });
        await doneBy("alice")(moment);
      },
      start_again: fixedBy(async () => await active.start()),
    });

    expect(ended.run).toMatchObject({ result: "stopped", text: expect.stringContaining("runbook sealed-node") });
    const next = await cluster.activeNode();
    expect(next.name).not.toBe(active.name);
    expect(await cluster.call(next, "GET", "auth/token/lookup-self")).toMatchObject({ statusCode: 200 });
  });

  it("with the disk of all devices full: every read returns 500; it fills once more in the middle, and the failure count shows it", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const active = await cluster.activeNode();
    await using fault = await fillAuditDisk(active);
    const refused = async (): Promise<true> =>
      await waitFor("no device that writes", async () =>
        (await cluster.call(active, "GET", "auth/token/lookup-self")).statusCode === 500 ? true : undefined,
      );
    await refused();
    const itFillsAgain: StepHandler = async (moment) => {
      await fault.again();
      await refused();
      await doneBy("alice")(moment);
    };
    const madeRoom: StepHandler = async (moment) => {
      await fault.mend();
      await retriedBy("alice")(moment);
    };

    const carried = await runDrill(
      fixture,
      { alert: "VaultAuditBlocked" },
      {
        failing: fixedBy(async () => await fault.mend()),
        grows: itFillsAgain,
        which: answeredBy("alice", "none"),
        flat: madeRoom,
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    const finding = textOf(carried.ended, "finding");
    expect(pathOf(carried.ended)).not.toContain("blocked");
    expect(finding).toContain(`No audit device can write on ${active.name}:`);
    expect(textOf(carried.ended, "flat")).toContain("Audit failures rose");
    expect(await cluster.call(active, "GET", "auth/token/lookup-self")).toMatchObject({ statusCode: 200 });
    await endDrill(fixture, carried, {
      name: "audit-device-failure-full-disk",
      fault: `${fault.fault}; once more during the run`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultAuditBlocked",
      verified: "the active node itself answers an audited read",
    });
  });
});
