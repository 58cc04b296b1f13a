import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { runDrill, fixedBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { saidBy, startWriter, stepsOf, writeMs } from "./slowness.ts";

jest.setTimeout(240_000);

/** No TLS, because it would cost more CPU than the effects that these drills measure. */
const THREE = { nodes: 3, tls: false } as const;

/** Far more than a busy machine adds to a request, so that sealwatch cannot take it for a wait for the processor. */
const DELAY_MS = 150;

describeOnBoth(["vault", "openbao"], "high-latency on a real cluster", (product) => {
  it("with nothing wrong: it measures, says healthy and ends", async () => {
    await using fixture = await startDrill({ product, ...THREE });

    const carried = await runDrill(fixture, { command: "runbook high-latency prod" }, {});

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    // The drill has no backups, and that is reported too.
    expect(await saidBy(fixture, carried.ended)).toMatch(
      /Latency is normal now: requests average .*Also found: prod has no recent backup/su,
    );
    expect(stepsOf(carried.ended).at(-1)).toBe("normal");
    await endDrill(fixture, carried, {
      name: "high-latency-healthy",
      fault: "none",
      cluster: "3 nodes",
      begun: "/vault runbook high-latency prod",
      verified: "nothing was changed",
    });
  });

  it("with a slow network between the nodes: it is distinguished from a slow disk, and watched until it is fast", async () => {
    await using fixture = await startDrill({ product, ...THREE, links: true });
    const { cluster } = fixture;
    const active = await cluster.activeNode();
    await using writer = await startWriter(cluster);
    const others = cluster.nodes.filter((node) => node !== active);
    for (const { link } of others) link?.delay(DELAY_MS);

    const carried = await runDrill(
      fixture,
      { command: "runbook high-latency prod" },
      { repair: fixedBy(async () => others.forEach(({ link }) => link?.reconnect())) },
    );

    expect(await saidBy(fixture, carried.ended)).toMatch(
      /Slow network: Raft commit \d+ ms \(round trip \d+ ms, leader disk/u,
    );
    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(writer.statuses()).toEqual([204]);
    expect(await writeMs(cluster)).toBeLessThan(100);
    await endDrill(fixture, carried, {
      name: "high-latency-slow-network",
      fault: `what goes to the followers and back takes ${2 * DELAY_MS} ms longer`,
      cluster: "3 nodes",
      begun: "/vault runbook high-latency prod",
      verified: "the middle one of five writes took less than 100 ms",
    });
  });
});
