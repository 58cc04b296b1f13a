import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { lockResources } from "../../../support/kubernetes/operators.ts";
import { runKubectl } from "./kubectl.ts";
import type { KubernetesDrillFixture, KubernetesDrillOptions } from "./on-kubernetes.ts";
import { doneBy, type DrillResult, type StepHandler } from "./run-drill.ts";

const ROLLING = { strategy: "RollingUpdate", podManagement: "OrderedReady" } as const;

export const BANK_VAULTS: NonNullable<KubernetesDrillOptions["pods"]> = {
  ...ROLLING,
  operator: "Bank-Vaults",
  dataVolume: "vault-raft",
  unsealer: {
    name: "bank-vaults",
    image: "bank-vaults/bank-vaults",
    command: ["bank-vaults", "unseal", "--init"],
  },
};

/** The usual operator of each product. */
export const OPERATED: Readonly<Record<ServerProduct, typeof BANK_VAULTS>> = {
  vault: BANK_VAULTS,
  openbao: { ...ROLLING, operator: "openbao-operator" },
};

/** Runs a command as a member of `system:masters` whom the admission policy does not take for a controller. */
export async function runAsPerson(fixture: KubernetesDrillFixture, command: string): Promise<string> {
  const config = JSON.parse(await readFile(fixture.api.adminKubeconfig, "utf8")) as { users: [{ user: object }] };
  Object.assign(config.users[0].user, { as: "alice", "as-groups": ["system:masters"] });
  const adminKubeconfig = join(fixture.directory, "alice.kubeconfig");
  await writeFile(adminKubeconfig, JSON.stringify(config), { mode: 0o600 });
  return await runKubectl({ ...fixture, api: { ...fixture.api, adminKubeconfig } }, command);
}

export async function lock(fixture: KubernetesDrillFixture, ...more: readonly string[]): Promise<void> {
  await lockResources(fixture.api, ["pods", "statefulsets", "services", ...more], async () =>
    (await runAsPerson(fixture, "kubectl delete pod vault-0 -n vault --dry-run=server").catch(String)).includes(
      "change the owner instead",
    ),
  );
}

const PLACEHOLDERS = [
  ["OPERATOR_NAMESPACE OPERATOR", "operators controller"],
  [" NAME ", " vault-internal "],
] as const;

/** Runs every command of the task, and confirms the task unless sealwatch watches for its effect. */
export function asPrinted(fixture: KubernetesDrillFixture): StepHandler {
  return async (moment) => {
    const { run } = moment.loaded;
    if (run.status !== "open" || run.phase.name !== "manual") throw new Error("the run shows no task");
    for (const command of run.phase.commands)
      await runAsPerson(
        fixture,
        PLACEHOLDERS.reduce((text, [name, value]) => text.replaceAll(name, value), command),
      );
    if (run.phase.watch === undefined) await doneBy("alice")(moment);
  };
}

export function callsOf({ ended }: DrillResult): readonly string[] {
  return ended.run.gates
    .filter(({ outcome, gate }) => outcome === "agreed" && gate.requestedBy === undefined)
    .map(({ gate }) => gate.plan.call.name);
}
