import { availableParallelism } from "node:os";
import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { auditLogOf, withAuditLogs } from "../../outages/client-environment.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { startRequestLoop } from "../../../support/request-loop.ts";
import { approvedBy, runDrill, type StepHandler } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { confirmWork } from "../../../support/slack-actions.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import { inFlight, saidBy } from "./slowness.ts";

jest.setTimeout(240_000);

const QUOTA = "sys/quotas/rate-limit/high-latency";
/** The size of a secret that costs the server more work than the client. */
const LARGE = 200_000;
/** Enough to keep every processor busy. With twice as many, a slow machine completes no measurement within 2 s. */
const AT_ONCE = 16 * availableParallelism();
/** No TLS, because it would cost more CPU than the effects that these drills measure. */
const THREE = { nodes: 3, tls: false } as const;

describeOnBoth(["vault", "openbao"], "high-latency on a real cluster", (product) => {
  // Finding the caller does not depend on the product, so each product tests one of the two ways.
  const log = product === "vault" ? "searched" : "followed";

  it("names, limits and releases a noisy client", async () => {
    await using fixture = await startDrill({ product, ...THREE }, log === "followed" ? withAuditLogs() : {});
    const { cluster } = fixture;
    const active = await cluster.activeNode();
    await cluster.call(active, "POST", "sys/mounts/team", { type: "kv" });
    await cluster.call(active, "POST", "team/app", { answer: "4".repeat(LARGE) });
    const token = await cluster.createToken(`path "team/*" { capabilities = ["read"] }`);
    await using client = startRequestLoop({
      address: active.address,
      token,
      method: "GET",
      path: "team/app",
      body: "",
      parallel: AT_ONCE,
      pauseMs: 0,
    });
    await waitFor("the noise", async () => ((await inFlight(cluster)) > 10 ? true : undefined));
    const findCaller = async (moment: Parameters<typeof commandsOf>[0]): Promise<string> => {
      const [search] = commandsOf(moment);
      const shell = await openShell(fixture);
      if (search !== undefined) return (await shell(search.replace("AUDIT_LOG", auditLogOf(active)))).printed;
      const task = await fixture.slack.waitForMessage(
        ({ text, blocks }) => text.includes(":wrench:") && JSON.stringify(blocks).includes(":page_facing_up:"),
        30_000,
      );
      return JSON.stringify(task.blocks);
    };
    const repaired: StepHandler = async ({ fixture: at, loaded }) => {
      const { body } = await cluster.call(active, "GET", QUOTA);
      expect(body).toMatchObject({ data: { path: "team/", interval: 1 } });
      expect(client.statuses()).toContain(429);
      await client.stop();
      expect(await findCaller({ fixture, loaded })).toMatch(
        log === "followed" ? /token with \S+ from \S+ at team\/app/u : /operations\s+hmac-sha256:.* team\/ \d+/u,
      );
      await confirmWork(at, loaded, "alice");
    };

    const carried = await runDrill(
      fixture,
      { alert: "RequestsAreSlow", labels: { runbook: "high-latency" } },
      { limit: approvedBy("alice"), repair_client: repaired, unlimit: approvedBy("alice") },
    );
    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(await saidBy(fixture, carried.ended)).toMatch(
      /Noisy client: [\d.]+ requests in flight, .* mostly on team\//u,
    );
    expect(await cluster.call(active, "GET", QUOTA)).toMatchObject({ statusCode: 404 });
    expect(JSON.stringify(fixture.slack.payloads())).not.toContain(token);
    await endDrill(fixture, carried, {
      name: `high-latency-one-noisy-client${log === "followed" ? "-named" : ""}`,
      fault: "one client reads the same large secret dozens of times at once, again and again",
      cluster: "3 nodes",
      begun: "an alert with the label runbook: high-latency",
      verified:
        "the quota was there while the client was limited (it got 429), and sys/quotas/rate-limit does not have it any more",
    });
  });
});
