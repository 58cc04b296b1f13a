import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { startLoad } from "./load.ts";
import { endDrill } from "./record.ts";
import { answeredBy, approvedBy, runDrill } from "./run-drill.ts";
import { countEvictions, newImageOf, SEALS, startOldPods } from "./upgrade-pods.ts";
import { currentNode, unsealed } from "./upgrade-steps.ts";

const NEEDS = ["vault", "vault-previous", "openbao", "openbao-previous", "openssl", "etcd", "kube-apiserver"] as const;
const START = { command: "runbook rolling-restart prod stable=1s" };

jest.setTimeout(400_000);

describeOnBoth(NEEDS, "rolling-restart on Kubernetes", (product) => {
  it("refuses while another image is pending, and then evicts each pod once without losing a write", async () => {
    await using fixture = await startOldPods(product, { runbooks: ["rolling-restart"] });
    const { cluster, pods } = fixture;
    const leader = await cluster.activeNode();
    await using load = await startLoad(cluster);
    const works = { "rolling.works": answeredBy("alice", "yes") };

    await pods.setImage(newImageOf(product));
    const refused = await runDrill(fixture, START, works);
    expect([refused.ended.run, await countEvictions(fixture)]).toMatchObject([{ result: "stopped" }, 0]);

    await pods.setImage(pods.firstImage);
    const evicted: string[] = [];
    const carried = await runDrill(fixture, START, {
      ...works,
      "rolling.restart": async (moment) => {
        evicted.push(currentNode(moment).name);
        await approvedBy("bob")(moment);
      },
      "rolling.unseal": unsealed,
    });
    const { writes, lost } = await load.end();

    expect([carried.ended.run, await countEvictions(fixture)]).toMatchObject([{ result: "resolved" }, 3]);
    expect([evicted.toSorted(), evicted.at(-1)]).toEqual([cluster.nodes.map(({ name }) => name), leader.name]);
    expect([lost, writes > 100]).toEqual([[], true]);
    await endDrill(fixture, carried, {
      name: "rolling-restart-on-kubernetes",
      fault: "a first run met a StatefulSet with a newer image; a writer was at work",
      cluster: SEALS[product].cluster,
      begun: "/vault runbook",
      verified: `the API server counted three evictions, and all of ${writes} acknowledged writes were read again`,
    });
  });
});
