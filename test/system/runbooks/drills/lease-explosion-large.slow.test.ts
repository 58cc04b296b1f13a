import { expect, it } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, approvedBy, runDrill, doneBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { textOf } from "./path-of.ts";

const MOUNTS = 300;
/** A token role gives each user its own lease prefix, as userpass does, but without the cost of hashing a password. */
const USERS = 12_000;
const AT_ONCE = 20;
const EXPORTER = {
  collectors: ["lease-walk"],
  leaseWalk: { interval: "2s", requestsPerSecond: 100, maxLatency: 1000 },
};

describeOnBoth(["vault", "openbao", "openssl"], "the lease search on a large cluster", (product) => {
  it("finds 12 000 users among 300 mounts with a few lists, and the quota holds them back", async () => {
    await using fixture = await startDrill(
      { product, nodes: 1, tls: false },
      { config: () => ({ exporter: EXPORTER }) },
    );
    const { address } = await fixture.cluster.activeNode();
    const post = async (path: string, body: object = { policies: ["default"] }): Promise<number> => {
      const headers = { "x-vault-token": fixture.cluster.rootToken };
      const response = await fetch(`${address}/v1/${path}`, { method: "POST", headers, body: JSON.stringify(body) });
      await response.text();
      return response.status;
    };
    const logIn = async (user: number): Promise<number> => await post(`auth/token/create/u${user}`);
    const start = await fixture.stopApp();
    for (let at = 0; at < MOUNTS; at++)
      expect(await post(`sys/mounts/m${at}`, { type: at % 2 === 0 ? "kv" : "ssh" })).toBe(204);
    for (let first = 0; first < USERS; first += AT_ONCE)
      await Promise.all(
        Array.from({ length: AT_ONCE }, async (_, at) => {
          await post(`auth/token/roles/u${first + at}`, { orphan: true });
          await logIn(first + at);
        }),
      );
    await start();

    const page = await waitFor(
      "a walk",
      async () =>
        await fixture.scrape().then((text) => (/^sealwatch_lease_walk_complete.* 1/mu.test(text) ? text : undefined)),
    );
    expect(page).toMatch(/mount="auth\/token\/"\} 1200\d$/mu);
    expect(page).toMatch(/^sealwatch_lease_walk_requests.* \d$/mu);
    const { ended } = await runDrill(
      fixture,
      { command: "runbook lease-explosion" },
      {
        which: answeredBy("alice", "this one"),
        source: doneBy("alice"),
        limit: answeredBy("alice", "limit it"),
        quota: approvedBy("bob"),
        next: async (moment) => {
          expect([await logIn(1), await logIn(2)]).toEqual([200, 429]);
          await answeredBy("alice", "wait")(moment);
        },
        client: doneBy("alice"),
        clear: approvedBy("bob"),
      },
    );
    expect(textOf(ended, "target")).toContain("`auth/token/create/`: at least 12001 leases");
    expect(ended.run).toMatchObject({ result: "resolved" });
  }, 600_000);
});
