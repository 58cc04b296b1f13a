import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import type { RunEvent } from "../../../../src/runs/engine/events.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { abortedBy, runDrill, inSequence, type DrillResult } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { startLoad } from "./load.ts";
import { endDrill } from "./record.ts";
import { OFFERED, preparedBy, saidIn, startedNew, currentNode, unsealed, upgraded, VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(300_000);

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "upgrade on a real cluster",
  (product) => {
    const { OLD, NEW } = VERSIONS[product];

    it("under load: begun by one person, given up after the first standby, and finished by another who is told what is done already", async () => {
      await using fixture = await startDrill(
        {
          product,
          nodes: 3,
          seal: { type: "shamir", shares: 3, threshold: 2 },
          binary: requireBinary(`${product}-previous`),
        },
        OFFERED,
      );
      const { cluster } = fixture;
      expect(await versionsOf(cluster)).toEqual([OLD, OLD, OLD]);
      const firstLeader = await cluster.activeNode();
      await using load = await startLoad(cluster);
      const touched: string[] = [];

      const begun = await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} snapshot=before-${NEW}.snap stable=2s`, by: "alice" },
        {
          ...preparedBy("alice"),
          "rolling.swap": inSequence(upgraded(touched), abortedBy("alice", "my shift is over")),
          "rolling.unseal": unsealed,
        },
      );
      expect(begun.ended.run).toMatchObject({ status: "finished", result: "aborted" });
      const [first = ""] = touched;
      expect(await saidIn(fixture, begun)).toContain(`At ${NEW}: ${first}.`);
      expect(await saidIn(fixture, begun)).toContain("Versions are mixed");

      const window = { from: 0, to: 0 };
      const finished = await runDrill(
        fixture,
        { command: `runbook upgrade prod version=${NEW} snapshot=before-${NEW}-again.snap stable=2s`, by: "erin" },
        {
          ...preparedBy("erin"),
          "rolling.swap": upgraded(touched),
          "rolling.unseal": unsealed,
          "rolling.stop_leader": async (moment) => {
            window.from = Date.now();
            await currentNode(moment).kill("SIGTERM");
            const next = await cluster.activeNode();
            expect((await cluster.call(next, "GET", "load/data/0")).statusCode).toBe(200);
            window.to = Date.now();
          },
          "rolling.swap_leader": async (moment) => await startedNew(product, currentNode(moment), touched),
        },
      );
      const result = await load.end();

      expect(finished.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(await saidIn(fixture, finished)).toContain(`Already at ${NEW}: ${first}.`);
      expect(await versionsOf(cluster)).toEqual([NEW, NEW, NEW]);
      expect((await cluster.activeNode()).name).not.toBe(firstLeader.name);
      expect(await healthyVoters(cluster)).toBe(3);

      const turns = [...(await turnsOf(fixture, begun)), ...(await turnsOf(fixture, finished))];
      expect(touched).toEqual([...touched.filter((name) => name !== firstLeader.name), firstLeader.name]);
      const [one, two, three] = touched;
      expect(turns.map(({ node }) => node)).toEqual([one, two, two, three]);
      // The second turn began twice: with alice, who gave up, and with erin. No turn began before the cluster had
      // recovered from the previous one.
      expect(turns.map(({ whole }) => whole)).toEqual([true, false, true, true]);

      const outside = result.missedReads.filter(({ from, to }) => to < window.from || from > window.to);
      expect(outside).toEqual([]);
      expect(result.lost).toEqual([]);
      expect(result.writes).toBeGreaterThan(100);
      expect(result.reads).toBeGreaterThan(100);
      await endDrill(fixture, finished, {
        name: "upgrade-under-load",
        fault: `an upgrade from ${OLD} that somebody gave up after the first standby, under a writer and a reader`,
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "command /vault runbook upgrade, by another person",
        verified:
          `every node's own sys/health says ${NEW}; of ${result.reads} reads ${result.missedReads.length} failed on every node, none outside the ` +
          `${window.to - window.from} ms without a leader; all of ${result.writes} acknowledged writes were read again`,
      });
    });
  },
);

async function versionsOf(cluster: OpenBaoCluster): Promise<string[]> {
  const responses = await Promise.all(
    cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/health", undefined, "")),
  );
  return responses.map(({ body }) => (body as { readonly version: string }).version);
}

async function healthyVoters(cluster: OpenBaoCluster): Promise<number> {
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/autopilot/state");
  const { data } = body as { data: { servers: Record<string, { healthy: boolean; status: string }> } };
  return Object.values(data.servers).filter(({ healthy, status }) => healthy && status !== "non-voter").length;
}

type Turn = { readonly node: unknown; whole: boolean };

/** Reads the turns from the run's journal: each turn's node, and whether the cluster was healthy again at its end. */
async function turnsOf(fixture: DrillFixture, { ended }: DrillResult): Promise<Turn[]> {
  const events = (await fixture.app.core.store.runs.read(ended.run.id)).map(({ event }): RunEvent => event);
  const turns: Turn[] = [];
  for (const event of events) {
    if (event.type !== "StepSucceeded") continue;
    if (/^rolling\[\d+\]\.order$/u.test(event.step)) turns.push({ node: event.result["next"], whole: false });
    const last = turns.at(-1);
    if (/^rolling\[\d+\]\.calm$/u.test(event.step) && last !== undefined) last.whole = true;
  }
  return turns;
}
