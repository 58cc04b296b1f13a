import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { startAuditCollector } from "../../../support/audit-collector.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { startRequestLoop } from "../../../support/request-loop.ts";
import { slowDownDisk } from "../../../support/slow-disk.ts";
import { answeredBy, approvedBy, runDrill, skippedBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { respondsInTime, leasesOf, saidBy, startWriter, stepsOf, writeMs } from "./slowness.ts";

jest.setTimeout(240_000);

/** No TLS, because it would cost more CPU than the effects that these drills measure. */
const THREE = { nodes: 3, tls: false } as const;
const COMMAND = { command: "runbook high-latency prod" } as const;

describeOnBoth(
  ["vault", "openbao"],
  "high-latency on a real cluster, stopped with the name of another runbook",
  (product) => {
    it("with an audit device that blocks: everything with a token hangs, health does not, and the audit is named", async () => {
      await using collector = await startAuditCollector();
      await using fixture = await startDrill({ product, ...THREE, audit: [collector.device] });
      const { cluster } = fixture;
      const active = await cluster.activeNode();
      const token = await cluster.createToken(`path "auth/token/lookup-self" { capabilities = ["read"] }`);
      await using client = startRequestLoop({
        address: active.address,
        token,
        method: "GET",
        path: "auth/token/lookup-self",
        body: "",
        parallel: 4,
        pauseMs: 20,
      });
      await waitFor("an answer", async () => (client.statuses().includes(200) ? true : undefined));
      collector.stall();
      await waitFor("the hang", async () => ((await respondsInTime(active, token)) ? undefined : true));

      const carried = await runDrill(fixture, COMMAND, {});

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
      expect(stepsOf(carried.ended).at(-1)).toBe("audit");
      const said = await saidBy(fixture, carried.ended);
      expect(said).toMatch(
        /Audit device: sys\/health answered in [\d.]+ ms, but \d of \d authenticated reads timed out after 2 s/u,
      );
      expect(said).toContain("Start the runbook audit-device-failure.");
      const { status } = await fetch(`${active.address}/v1/sys/health`);
      expect(status).toBe(200);
      expect(await respondsInTime(active, token)).toBe(false);
      collector.goOn();
      await waitFor("an answer", async () => ((await respondsInTime(active, token)) ? true : undefined));
      await endDrill(fixture, carried, {
        name: "high-latency-blocked-audit",
        fault: "what takes the audit entries over a socket stops reading",
        cluster: "3 nodes, two audit files and a socket",
        begun: "/vault runbook high-latency prod",
        verified:
          "a request with a token got no answer in 1 s while sys/health answered 200; it got one when the socket was read again",
      });
    });

    it("with a storm of leases: it is named, with how many come every second", async () => {
      await using fixture = await startDrill({ product, ...THREE });
      const { cluster } = fixture;
      const active = await cluster.activeNode();
      const token = await cluster.createToken(`path "auth/token/create" { capabilities = ["update"] }`);
      const body = JSON.stringify({ ttl: "1h" });
      const before = await leasesOf(cluster, active);
      await using storm = startRequestLoop({
        address: active.address,
        token,
        method: "POST",
        path: "auth/token/create",
        body,
        parallel: 12,
        // Limits the rate to 240 a second. That is above the 50 of a lease storm, and below the 1000 of a flooding
        // client.
        pauseMs: 50,
      });
      await waitFor("1000 leases", async () => ((await leasesOf(cluster, active)) > before + 1000 ? true : undefined), {
        timeoutMs: 60_000,
      });

      const carried = await runDrill(fixture, COMMAND, {});

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
      expect(stepsOf(carried.ended).at(-1)).toBe("leases");
      const said = await saidBy(fixture, carried.ended);
      expect(said).toMatch(/Lease storm: \d{4,} leases, \d+ more every second/u);
      expect(said).toContain("Start the runbook lease-explosion");
      expect(storm.statuses()).toEqual([200]);
      await storm.stop();
      const made = await leasesOf(cluster, active);
      expect(made).toBeGreaterThan(1000);
      await endDrill(fixture, carried, {
        name: "high-latency-lease-storm",
        fault: "one program makes a token for each of its requests, twelve at a time",
        cluster: "3 nodes",
        begun: "/vault runbook high-latency prod",
        verified: "vault_expire_num_leases grew by more than 1000 meanwhile",
      });
    });
  },
);

describeOnBoth(["vault", "openbao", "strace"], "high-latency on a real cluster with a slow disk", (product) => {
  it("of the leader, which cannot be repaired now: the leadership is handed over to a node whose disk is fast", async () => {
    await using fixture = await startDrill({ product, ...THREE });
    const { cluster } = fixture;
    const active = await cluster.activeNode();
    await using writer = await startWriter(cluster);
    await using disk = slowDownDisk(active.pid ?? 0, 150);
    await waitFor("the slow disk", async () => ((await writeMs(cluster)) > 150 ? true : undefined));

    const carried = await runDrill(fixture, COMMAND, {
      repair: skippedBy("alice", "the volume cannot be changed before the morning"),
      hand_over: answeredBy("alice", "yes"),
      step_down: approvedBy("bob"),
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    const said = await saidBy(fixture, carried.ended);
    expect(said).toMatch(/Slow storage: Raft commit \d+ ms \(leader disk \d+ ms\)/u);
    expect(said).toContain(`Only \`${active.name}\` is slow.`);
    const now = await cluster.activeNode();
    expect(now.name).not.toBe(active.name);
    expect(await writeMs(cluster)).toBeLessThan(100);
    expect(writer.statuses()).toContain(204);
    await disk.mend();
    await endDrill(fixture, carried, {
      name: "high-latency-slow-disk",
      fault: "every fdatasync of the leader takes 150 ms longer",
      cluster: "3 nodes",
      begun: "/vault runbook high-latency prod",
      verified:
        "another node leads, and the middle one of five writes took less than 100 ms while the old leader's disk was still slow",
    });
  });
});
