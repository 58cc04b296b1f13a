import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { standbysOf } from "./inspect.ts";
import { runKubectl } from "./kubectl.ts";
import { commandsOf } from "./operator-shell.ts";
import { RECOVERING } from "./recovering.ts";
import { versionsOf } from "./rollback-steps.ts";
import { abortedBy, answeredBy, runDrill } from "./run-drill.ts";
import { statusOf } from "./status-of.ts";
import { newImageOf, recreatePod, startOldPods } from "./upgrade-pods.ts";
import { VERSIONS } from "./upgrade-steps.ts";

const NEEDS = ["vault", "vault-previous", "openbao", "openbao-previous", "openssl", "etcd", "kube-apiserver"] as const;

jest.setTimeout(500_000);

describeOnBoth([...NEEDS, "kubectl"], "a pod that an unfinished upgrade left with the old version", (product) => {
  const { NEW } = VERSIONS[product];

  it("gets the new image first, although the StatefulSet was set back", async () => {
    await using fixture = await startOldPods(product, { runbooks: ["recover-cluster"] });
    const { cluster, pods } = fixture;
    const old = await cluster.activeNode();
    await pods.setImage(newImageOf(product));
    for (const node of await standbysOf(cluster)) {
      await recreatePod(fixture, node);
      await waitUntilSettled(cluster);
    }
    await pods.setImage(pods.firstImage);
    await recreatePod(fixture, old);
    await waitUntilSettled(cluster);

    const status = await statusOf(
      fixture,
      ({ next }) => next?.nodes.includes(old.name) === true && next.step !== "wait",
    );
    // With auto-unseal, a test of the KMS comes before any restart.
    expect(status.next).toMatchObject(
      product === "vault"
        ? { command: expect.stringContaining(newImageOf(product)) }
        : { step: "test-kms", advice: expect.stringContaining(old.name) },
    );
    const recovered = await runDrill(
      fixture,
      { command: "runbook recover-cluster prod" },
      {
        ...RECOVERING,
        works: answeredBy("alice", "yes"),
        update: async (moment) => {
          for (const command of commandsOf(moment)) await runKubectl(fixture, command);
        },
      },
    );

    expect([recovered.ended.run, await versionsOf(cluster)]).toMatchObject([{ result: "resolved" }, [NEW, NEW, NEW]]);
  });

  it("withholds the restart of an upgraded standby until the StatefulSet has its image again", async () => {
    await using fixture = await startOldPods(product, { runbooks: ["restart-standbys"] });
    const { cluster, pods } = fixture;
    const [upgraded] = await standbysOf(cluster);
    await pods.setImage(newImageOf(product));
    await recreatePod(fixture, upgraded);
    await waitUntilSettled(cluster);
    await pods.setImage(pods.firstImage);
    const [start, works] = [{ command: "runbook restart-standbys prod" }, { "each.works": answeredBy("alice", "yes") }];
    const seen: string[] = [];

    const { run } = (await runDrill(fixture, start, works)).ended;
    const text = run.status === "finished" ? run.text : "";
    await runKubectl(fixture, /^kubectl .*$/mu.exec(text)?.[0] ?? text);
    await runDrill(fixture, start, {
      ...works,
      "each.restart_node": async (moment) => {
        seen.push(...commandsOf(moment));
        await abortedBy("alice", "that is enough")(moment);
      },
    });

    expect(seen).toEqual([expect.stringContaining(`delete pod ${upgraded.name}`)]);
  });
});
