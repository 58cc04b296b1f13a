import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import type { KubernetesDrillFixture } from "./on-kubernetes.ts";
import { endDrill } from "./record.ts";
import { versionsOf } from "./rollback-steps.ts";
import { runDrill, skippedBy, waitForRun, type Script } from "./run-drill.ts";
import { asPrinted, callsOf, lock, OPERATED, runAsPerson } from "./under-operator.ts";
import { SEALS, startOldPods } from "./upgrade-pods.ts";
import { preparedBy, VERSIONS } from "./upgrade-steps.ts";

const NEEDS = [
  "vault",
  "vault-previous",
  "openbao",
  "openbao-previous",
  "openssl",
  "etcd",
  "kube-apiserver",
  "kubectl",
] as const;

jest.setTimeout(600_000);

describeOnBoth(NEEDS, "upgrade under an operator", (product) => {
  const { OLD, NEW } = VERSIONS[product];

  it("changes only the owner, and watches the rollout to its end", async () => {
    await using fixture = await startOldPods(product, { pods: OPERATED[product] });
    if (product === "openbao") await lock(fixture);

    const carried = await runDrill(
      fixture,
      { command: `runbook upgrade prod version=${NEW} stable=1s` },
      { ...preparedBy("alice"), owner_version: asPrinted(fixture), ...(product === "vault" && stalling(fixture)) },
    );

    expect(carried.ended.run).toMatchObject({ result: "resolved" });
    expect(await versionsOf(fixture.cluster)).toEqual([NEW, NEW, NEW]);
    expect(callsOf(carried)).toEqual(["vault.snapshot-save"]);
    expect(JSON.stringify(fixture.slack.messages())).not.toContain("helm");
    await endDrill(fixture, carried, {
      name: "upgrade-under-operator",
      fault: `an upgrade from ${OLD}, under a played ${OPERATED[product].operator}`,
      cluster: SEALS[product].cluster,
      begun: "command /vault runbook upgrade",
      verified: `every node's own sys/health says ${NEW}`,
    });
  });
});

/** The rollout stops after one pod, until the run has asked about it. A person cuts the wait short. */
function stalling(fixture: KubernetesDrillFixture): Script {
  const holdBelow = async (partition: number) =>
    await runAsPerson(
      fixture,
      `kubectl patch statefulset -n vault vault -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":${partition}}}}}'`,
    );
  return {
    owner_version: async (moment) => {
      await holdBelow(2);
      await asPrinted(fixture)(moment);
      const loaded = await waitForRun(
        fixture,
        moment.loaded.run.id,
        "waits for the second pod",
        ({ run }) =>
          run.status === "open" &&
          run.phase.name === "waiting" &&
          JSON.stringify(run.results["so_far"] ?? {}).includes('"done_names":["vault-2"]'),
      );
      await skippedBy("alice", "nothing moves")({ fixture, loaded });
    },
    stalled: async (moment) => {
      await asPrinted(fixture)(moment);
      await holdBelow(0);
    },
  };
}
