import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { prepareSeal } from "../../../support/seals.ts";
import { configFile } from "../../../../src/demo/openbao/server-node.ts";
import { currentTitle } from "../../../../src/runs/screen/request.ts";
import { answeredBy, approvedBy, waitForRun, type StepContext, type StepHandler, type Script } from "./run-drill.ts";
import type { DrillFixture } from "./drill-fixture.ts";
import { commandsOf, openShell, type OperatorShell } from "./operator-shell.ts";

export type Target = "auto-unseal" | "shamir";

/** The `seal` stanza that a node has before, during and after a migration. */
type Stanzas = { readonly old: string; readonly migrating: string; readonly final: string };

/** The operator and the key holders of one cluster. */
export type Operator = {
  readonly shell: OperatorShell;
  readonly stanzas: (to: Target) => Stanzas;
  /** Runs the step's own command once for each share that is needed. */
  readonly enterShares: StepHandler;
  /** What people do when they follow the runbook. */
  readonly script: (to: Target) => Script;
};

/**
 * An error that OpenBao may return although it accepted the share. Its response includes the seal status, which a node
 * cannot report soon after the last share.
 */
const TAKEN_ALL_THE_SAME = /barrier seal type of "\w+" does not match expected type/u;

const STANZA = /^seal "transit" \{[^}]*\}$/mu;

export async function operatorFor(fixture: DrillFixture, kms: OpenBaoCluster): Promise<Operator> {
  const { cluster } = fixture;
  const shell = await openShell(fixture);
  const configured = STANZA.exec(await readFile(configFile((await cluster.activeNode()).directory), "utf8"))?.[0];
  const transit = configured ?? (await prepareSeal({ type: "transit", from: kms }, fixture.directory, cluster.name));
  const stanzas = (to: Target): Stanzas =>
    to === "shamir"
      ? { old: transit, migrating: transit.replace("{", '{\n  disabled = "true"'), final: "" }
      : { old: "", migrating: transit, final: transit };
  const enterShares: StepHandler = async (moment) => {
    const [command = ""] = commandsOf(moment);
    for (const [index, share] of cluster.unsealKeys.slice(0, 2).entries()) {
      const { code, printed } = await shell(command, share);
      if (code !== 0 && !TAKEN_ALL_THE_SAME.test(printed))
        throw new Error(`${command} ended with ${code} for share ${index + 1}: ${printed.replaceAll(share, "…")}`);
    }
  };
  const script = (to: Target): Script => ({
    "pending.resume": enterShares,
    access: answeredBy("alice", "yes"),
    present: answeredBy("alice", "yes"),
    before: approvedBy("bob"),
    "prepare.configure": async (moment) => await restartWith(nodeOf(moment), stanzas(to).migrating),
    "prepare.migrate": enterShares,
    step_down: approvedBy("bob"),
    "restarts.stop": async (moment) => await stopWith(nodeOf(moment), stanzas(to).final),
    "restarts.start_again": async (moment) => await nodeOf(moment).start(),
    "restarts.unseal": enterShares,
    after: approvedBy("bob"),
  });
  return { shell, stanzas, enterShares, script };
}

/** The node that the manual step names in its title. */
export function nodeOf({ fixture, loaded: { run } }: StepContext): OpenBaoNode {
  const text = run.status === "open" ? currentTitle(run) : "";
  return fixture.cluster.node(/vault-\d/u.exec(text)?.[0] ?? text);
}

async function stopWith(node: OpenBaoNode, stanza: string): Promise<void> {
  const file = configFile(node.directory);
  await writeFile(file, `${(await readFile(file, "utf8")).replace(STANZA, "")}\n${stanza}\n`);
  await node.kill("SIGTERM");
}

export async function restartWith(node: OpenBaoNode, stanza: string): Promise<void> {
  await stopWith(node, stanza);
  await node.start();
}

/** Waits until the manual step shows this text as its progress. */
export async function waitForProgress({ fixture, loaded }: StepContext, text: string): Promise<void> {
  await waitForRun(
    fixture,
    loaded.run.id,
    `shows "${text}"`,
    ({ run }) => run.status === "open" && run.phase.name === "manual" && run.phase.progress?.includes(text) === true,
  );
}

export async function writeSecret({ cluster }: DrillFixture): Promise<void> {
  await cluster.call(await cluster.activeNode(), "POST", "sys/mounts/kv", { type: "kv" });
  await cluster.call(await cluster.activeNode(), "POST", "kv/payroll", { iban: "kept" });
}

/** Checks the seal that every node reports, and the secret from before. */
export async function expectMigrated({ cluster }: DrillFixture, to: Target): Promise<void> {
  const seal = to === "shamir" ? { type: "shamir", recovery_seal: false } : { type: "transit", recovery_seal: true };
  for (const node of cluster.nodes) {
    const { body } = await cluster.call(node, "GET", "sys/seal-status");
    expect(body).toMatchObject({ ...seal, sealed: false, migration: false });
  }
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "kv/payroll");
  expect(body).toMatchObject({ data: { iban: "kept" } });
}

export function backupsOf({ directory }: DrillFixture): string {
  return join(directory, "backups");
}
