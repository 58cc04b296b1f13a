import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { reject } from "../../../support/slack-actions.ts";
import { standbysOf } from "./inspect.ts";
import { NAME, read, versionsOf, write } from "./rollback-steps.ts";
import { approvedBy, inSequence, runDrill, skippedBy } from "./run-drill.ts";
import { asPrinted, lock, OPERATED, runAsPerson } from "./under-operator.ts";
import { newImageOf, startOldPods } from "./upgrade-pods.ts";
import { VERSIONS } from "./upgrade-steps.ts";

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

describeOnBoth(NEEDS, "rollback-upgrade under an operator", (product) => {
  const { OLD, NEW } = VERSIONS[product];

  it("stops the operator halfway through its rollout, rebuilds the standby, and hands the cluster back", async () => {
    await using fixture = await startOldPods(product, { pods: OPERATED[product] });
    const { cluster, pods } = fixture;
    expect((await standbysOf(cluster)).map(({ name }) => name)).toContain("vault-2");
    await cluster.call(await cluster.activeNode(), "POST", "sys/mounts/kept", { type: "kv" });
    const patch = async (kind: string, spec: object) =>
      await runAsPerson(fixture, `kubectl patch ${kind} -n vault vault --type merge -p '${JSON.stringify({ spec })}'`);
    await patch("statefulset", { updateStrategy: { rollingUpdate: { partition: 2 } } });
    await patch(product === "vault" ? "vault" : "openbaocluster", { image: newImageOf(product) });
    await waitFor("the upgraded standby", async () => (await versionsOf(cluster)).includes(NEW) || undefined);
    await pods.waitForPod("vault-2");
    await write(cluster, "after", 2);
    if (product === "openbao") await lock(fixture);
    const printed = asPrinted(fixture);

    const carried = await runDrill(
      fixture,
      { command: `runbook rollback-upgrade prod vault-0 version=${OLD} snapshot=${NAME}` },
      {
        stop_operator: printed,
        image: printed,
        "standbys.remove": approvedBy("bob", "carol"),
        "standbys.delete": approvedBy("bob", "carol"),
        "standbys.restart": inSequence(
          async ({ loaded }) => {
            await reject(fixture, loaded, "bob", "we do it by hand");
          },
          skippedBy("alice", "we do it by hand"),
        ),
        "standbys.replace_pod": printed,
        "standbys.rejoin": async () => {},
        "standbys.unseal": async () => {},
        hand_back: printed,
      },
    );

    expect(carried.ended.run).toMatchObject({ result: "resolved" });
    await waitFor(
      "the operator at work",
      async () => (await pods.read()).set.spec.updateStrategy?.type === "RollingUpdate" || undefined,
    );
    expect((await pods.read()).set.spec.template.spec?.containers[0]?.image).toBe(pods.firstImage);
    expect(await versionsOf(cluster)).toEqual([OLD, OLD, OLD]);
    expect(await read(cluster, await cluster.activeNode(), "after")).toBe(2);
  });
});
