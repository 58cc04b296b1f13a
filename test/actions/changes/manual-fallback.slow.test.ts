import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { createDirectoryLists } from "../../../src/audit-log/directory-lists.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openFallback } from "../../../src/runs/engine/fallback.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { adviceOf } from "../../../src/runs/screen/failure.ts";
import { runLine, type Account } from "../../system/acceptance/quick-start-shell.ts";
import { ACTOR, aList } from "../../audit-log/a-list.ts";
import { startPostgresql } from "../../support/postgresql.ts";
import { describeOnBoth } from "../../support/real.ts";
import { confirmWork } from "../../support/slack-actions.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import {
  handOver,
  logsIn,
  makeIrrevocable,
  mountDatabase,
  PASSWORD,
} from "../../system/runbooks/drills/database-mount.ts";
import { startDrill, type DrillFixture } from "../../system/runbooks/drills/drill-fixture.ts";
import { reconfigureFromInit } from "../../system/runbooks/drills/from-init.ts";
import { prepareLogin } from "../../system/runbooks/drills/intruder.ts";
import { approvedBy, runDrill, type StepHandler } from "../../system/runbooks/drills/run-drill.ts";

jest.setTimeout(500_000);

const TARGET = "${inputs.target}";
const CALLS = {
  "rate-limit-quota-set": { name: "sealwatch-test", path: "auth/userpass/", rate: 50, interval_seconds: 2 },
  "rate-limit-quota-clear": { name: "sealwatch-test" },
  "revoke-accessor": { accessor: TARGET },
  "revoke-list": { list: "leaked-ci" },
  "revoke-prefix": { prefix: "auth/userpass/login/contractor" },
  "rotate-keyring": { term: 1 },
  "audit-disable": { device: "file-b" },
  "step-down": { node: TARGET },
  "seal-cluster": { cluster: "prod" },
  "raft-remove-peer": { node: TARGET },
  "seal-node": { node: TARGET },
  "revoke-irrevocable": { mount: "database/" },
  "database-reconnect": { mount: "database", connection: "orders" },
  "database-rotate-root": { mount: "database", connection: "orders", user: "vault" },
};

async function writeRunbooks({ directory }: DrillFixture): Promise<void> {
  const header = { meaning: "m", impact: "i", verify: "v", escalate: "e", rollback: "r" };
  const inputs = { cluster: { type: "cluster" }, target: { type: "string" } };
  for (const [name, input] of Object.entries(CALLS)) {
    const look = { check: "vault.cluster-nodes" };
    const steps = [
      { id: "before", ...look },
      { id: "call", do: `vault.${name}`, with: input },
      { id: "after", ...look },
    ];
    const runbook = { id: `try-${name}`, title: name, ...header, inputs, steps };
    await writeFile(join(directory, "runbooks", `${runbook.id}.yaml`), stringify(runbook));
  }
}

/** Approves the gate, and runs the command that the failed step prints. */
function byHand(admin: Account): StepHandler {
  return async (moment) => {
    const { fixture, loaded } = moment;
    const { gate, stateText } = viewRun(loaded.run);
    if (gate !== undefined) return await approvedBy(...(["bob", "carol"] as const).slice(0, gate.approvals))(moment);
    const { command, isConfirmable } = await waitFor(`a command after: ${stateText}`, async () => {
      const run = (await fixture.app.core.runs.get(loaded.run.id))?.run;
      if (run?.status !== "open" || !adviceOf(run)?.command) return undefined;
      return { command: adviceOf(run).command, isConfirmable: openFallback(run)?.instruction?.needsConfirmation };
    });
    await runLine(command, admin);
    if (isConfirmable) await confirmWork(fixture, await fixture.app.core.runs.get(loaded.run.id), "alice");
  };
}

/** Configures sealwatch as `init` does, but without the token roles from which it mints its tokens. */
async function prepareCalls(fixture: DrillFixture) {
  const { cluster } = fixture;
  await writeRunbooks(fixture);
  const admin = await reconfigureFromInit(fixture, (config) => ({
    ...config,
    clusters: config.clusters.map((entry) => ({ ...entry, readDatabaseConnections: true })),
  }));
  const cli = async (line: string) =>
    await runLine(
      `VAULT_ADDR=${(await cluster.activeNode()).address} ${cluster.product === "vault" ? "vault" : "bao"} ${line}`,
      admin,
    );
  const tryCall = async (name: keyof typeof CALLS, target = "none"): Promise<void> => {
    const { ended } = await runDrill(
      fixture,
      { command: `runbook try-${name} prod target=${target}` },
      { call: byHand(admin) },
    );
    expect(ended.run).toMatchObject({ result: "resolved", attempts: 1, briefings: { call: { failure: {} } } });
  };
  await runLine("sealwatch policy approle-auth > again.sh", admin);
  await runLine(`VAULT_ADDR=${(await cluster.activeNode()).address} sh again.sh`, admin);
  for (const role of JSON.parse(await cli("list -format=json auth/token/roles")))
    await cli(`delete auth/token/roles/${role}`);
  return { cli, tryCall };
}

describeOnBoth(["vault", "openbao", "openssl"], "an approved call that gets no token", (product) => {
  it("is made with the printed command, and the run sees its effect", async () => {
    await using fixture = await startDrill({ product, nodes: 3 }, { runbooks: ["move-leader"] });
    const { cluster, directory } = fixture;
    const { cli, tryCall } = await prepareCalls(fixture);
    const newAccessor = async () => (await cli("token create -policy=default -field=token_accessor")).trim();
    const { token } = await (await prepareLogin(cluster))();
    const items = [{ id: 1, accessor: await newAccessor(), ...ACTOR }];
    await createDirectoryLists(join(directory, "investigations")).save(aList({ cluster: "prod", items }));

    await tryCall("rate-limit-quota-set");
    await tryCall("rate-limit-quota-clear");
    await tryCall("revoke-accessor", await newAccessor());
    await tryCall("revoke-list");
    await tryCall("revoke-prefix");
    const first = await cluster.activeNode();
    expect((await cluster.call(first, "GET", "auth/token/lookup-self", undefined, token)).statusCode).toBe(403);
    await tryCall("rotate-keyring");
    // OpenBao's devices are in its configuration file.
    if (product === "vault") await tryCall("audit-disable");
    await tryCall("step-down", first.name);
    await waitUntilSettled(cluster);

    await tryCall("seal-cluster");
    expect(await fixture.terminal("status")).toContain("on purpose");
    await Promise.all(cluster.nodes.map(async (node) => await node.unseal()));
    await waitUntilSettled(cluster);

    const { name: leader } = await cluster.activeNode();
    const lost = cluster.node(leader === "vault-2" ? "vault-1" : "vault-2");
    await lost.kill();
    await waitFor(
      "autopilot misses the node",
      async () => /Healthy:\s+false/u.test(await cli("operator raft autopilot state")) || undefined,
    );
    await tryCall("raft-remove-peer", lost.name);
    expect(await cli("operator raft list-peers")).not.toContain(lost.name);
    await tryCall("seal-node", leader);
  });
});

describeOnBoth(["vault", "openbao", "openssl", "postgresql"], "a database call that gets no token", (product) => {
  it("is made with the printed command", async () => {
    await using fixture = await startDrill({ product, nodes: 1 }, { runbooks: ["move-leader"] });
    await using database = await startPostgresql();
    const lent = await (await mountDatabase(fixture.cluster, database)).lend();
    await makeIrrevocable(fixture.cluster, database, lent);
    await handOver(database, lent);
    const { tryCall } = await prepareCalls(fixture);
    const root = { lease_id: "", data: { username: "vault", password: PASSWORD } };
    const sessions = async () =>
      await database.execute("postgres", "SELECT pid FROM pg_stat_activity WHERE usename = 'vault'");

    await tryCall("revoke-irrevocable");
    expect(await logsIn(database, lent)).toBe(false);
    const before = await sessions();
    await tryCall("database-reconnect");
    expect(await sessions()).not.toEqual(before);
    expect(await logsIn(database, root)).toBe(true);
    await tryCall("database-rotate-root");
    expect(await logsIn(database, root)).toBe(false);
  });
});
