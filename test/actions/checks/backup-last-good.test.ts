import { describe, expect, it } from "@jest/globals";
import { backupLastGood } from "../../../src/actions/checks/backup-last-good.ts";
import type { FindLastGood } from "../../../src/actions/services.ts";
import { createPollCluster } from "../../../src/app/diagnose.ts";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const lost = contextOf(createFakeCluster(["unreachable", "unreachable", "unreachable"]));
const findsNone: FindLastGood = async () => ({ found: undefined, passedOver: [], unread: [] });

describe("backup.last-good", () => {
  it("keeps the time and index of the last leader after the cluster is lost", async () => {
    const diagnosis = createDiagnosis();
    const services = { findLastGood: findsNone, lastServed: diagnosis.lastServed };
    expect(await backupLastGood.read({ ...lost, services }, {})).toMatchObject({ served_time: "", served_index: 0 });

    const { cluster } = createFakeCluster(["active", "standby", "standby"]);
    const { raftCommittedIndex } = await cluster.node("vault-0").leader({});
    await createPollCluster(diagnosis, { now: () => 60_000 })(cluster, lost);
    await createPollCluster(diagnosis, { now: () => 120_000 })(lost.cluster, lost);

    expect(await backupLastGood.read({ ...lost, services }, {})).toMatchObject({
      served_time: "1970-01-01T00:01:00Z",
      served_index: raftCommittedIndex,
    });
  });

  it("does not say of uncounted leases that there are none", async () => {
    const services = { findLastGood: findsNone };
    expect(await backupLastGood.read({ ...lost, services }, {})).toMatchObject({ found: false, leases: -1 });
  });

  it("gives the search the last restore drill of a destination", async () => {
    const seen: unknown[] = [];
    const findLastGood: FindLastGood = async (cluster, search) => {
      seen.push(await search.lastDrill?.("far"));
      return await findsNone(cluster, search);
    };
    const lastDrill = async (_cluster: string, destination: string) => ({ destination, passed: false });
    await backupLastGood.read({ ...lost, services: { findLastGood, lastDrill: lastDrill as never } }, {});
    expect(seen).toEqual([{ destination: "far", passed: false }]);
  });

  it("says how many it leaves out of a long list", async () => {
    const passedOver = ["a", "b", "c", "d", "e", "f", "g"];
    const findLastGood: FindLastGood = async () => ({ found: undefined, passedOver, unread: [] });
    expect(await backupLastGood.read({ ...lost, services: { findLastGood } }, {})).toMatchObject({
      passed_over: ["a", "b", "c", "d", "and 3 more"],
    });
  });
});
