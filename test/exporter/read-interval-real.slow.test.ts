import { expect, it } from "@jest/globals";
import { createSealable, namespaceApi, post } from "../support/namespaces.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { describeWith } from "../support/real.ts";
import { audited, startCachedWatch } from "./cached-watch.ts";

const BEATS = 40;

describeWith(["openbao", "openssl"], "OpenBao with namespaces, behind one address,", () => {
  it("gets at most five audited requests in 15 s, and a namespace that is sealed shows at the next scrape", async () => {
    await using cluster = await openBaoForTest({ product: "openbao", nodes: 3 });
    const leader = await cluster.activeNode();
    for (let team = 0; team < 12; team++) await post(cluster, namespaceApi(`team${team}`));
    await using watch = await startCachedWatch({ ...cluster, nodes: [leader] });
    const watchFor = async (beats: number): Promise<void> => {
      for (let beat = 0; beat < beats; beat++) {
        if (beat % 2 === 0) await watch.cluster.oneAddress?.refresh();
        await watch.scrape();
      }
    };
    await watchFor(8);

    const { paths } = await audited(leader, async () => await watchFor(BEATS));
    expect(watch.cluster.nodes).toHaveLength(3);
    expect(paths.length / BEATS).toBeLessThanOrEqual(5);

    await createSealable(cluster, "team7/pay");
    await post(cluster, `${namespaceApi("team7/pay")}/seal`);
    expect(await watch.scrape()).toMatch(/^sealwatch_namespace_sealed\{.*"team7\/pay"\} 1/mu);
  }, 300_000);
});
