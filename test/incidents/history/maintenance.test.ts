import { describe, expect, it } from "@jest/globals";
import { withMaintenance } from "../../../src/web/pages/history-bar.ts";
import { downtimeOf, NOW } from "../../diagnosis/cluster-state.ts";
import { DOWN, HEALTHY, MINUTE, POLL, SEALED, STOPPED, watchCluster } from "./watched-cluster.ts";

const LEADERLESS = { nodes: { "vault-0": "closed" }, leaderStatus: { by: "nobody" } };
const ACTIVE = { state: "active", leader: { leaderClusterAddress: "https://vault-1:8201" } };
const SUCCEEDED = { nodes: { "vault-0": { state: "sealed" }, "vault-1": ACTIVE }, leader: "vault-1" };

/** Takes the node down as the run `R1` would from now on. */
function turnOf(prod, node: string) {
  const { now } = prod.state;
  const downtimes = [downtimeOf(node, { since: now, requestedAt: now, until: now + 30 * MINUTE })];
  return async (sketch, ms) => await prod.stay({ ...sketch, downtimes }, ms);
}

describe("an upgrade", () => {
  it("is maintenance and no incident, with a hand-over of 45 s", async () => {
    using prod = watchCluster();
    prod.start("upgrade");
    const standby = turnOf(prod, "vault-2");
    await standby(STOPPED, MINUTE);
    await standby(SEALED, 5 * MINUTE);
    await standby(HEALTHY, MINUTE);
    const leader = turnOf(prod, "vault-0");
    await leader(LEADERLESS, 3 * POLL);
    await leader(SUCCEEDED, 5 * MINUTE);
    await prod.stay({ downtimes: [] }, 10 * MINUTE);

    const periods = await prod.incidents.maintenance("prod");
    const shown = withMaintenance(await prod.incidents.conditions("prod", NOW), periods);
    expect(await prod.list()).toEqual([]);
    expect(periods).toMatchObject([{ from: NOW, run: "R1", nodes: ["vault-2", "vault-0"] }]);
    expect(new Set(shown.map(({ condition }) => condition))).toEqual(new Set(["Maintenance", "Healthy"]));
  });

  it("opens an incident from the start of a hand-over that does not end", async () => {
    using prod = watchCluster();
    prod.start("upgrade");
    const leader = turnOf(prod, "vault-0");
    await leader(HEALTHY, POLL);
    const startedAt = await leader(LEADERLESS, 2 * MINUTE);

    expect(await prod.list()).toMatchObject([{ startedAt, state: "open", worst: "Down", runs: [{ id: "R1" }] }]);
  });

  it("opens an incident when the cluster goes down, which ends the maintenance", async () => {
    using prod = watchCluster();
    prod.start("upgrade");
    const standby = turnOf(prod, "vault-2");
    await standby(STOPPED, 6 * MINUTE);
    const downAt = await standby(DOWN, 5 * MINUTE);

    expect(await prod.list()).toMatchObject([{ worst: "Down", runs: [{ id: "R1" }] }]);
    expect((await prod.incidents.maintenance("prod"))[0].to).toBeLessThan(downAt + MINUTE);
  });

  it("opens an incident when it is abandoned, and the time after its limit is Degraded", async () => {
    using prod = watchCluster();
    const standby = turnOf(prod, "vault-2");
    const shown = async () =>
      withMaintenance(await prod.incidents.conditions("prod", NOW), await prod.incidents.maintenance("prod"));

    await standby(SEALED, 5 * MINUTE);
    expect(await shown()).toEqual([{ condition: "Maintenance", from: NOW, to: Infinity }]);
    await standby(SEALED, 30 * MINUTE);
    expect(await prod.list()).toMatchObject([{ state: "open" }]);
    expect(await shown()).toMatchObject([
      { condition: "Maintenance", from: NOW, to: NOW + 30 * MINUTE },
      { condition: "Degraded", to: Infinity },
    ]);
  });
});
