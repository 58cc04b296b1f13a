import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { terminalUser } from "../../../src/app/system.ts";
import { main } from "../../../src/cli/main.ts";
import { positionOf } from "../../support/position.ts";
import { captureIo, call } from "../captured-io.ts";
import { startClusterFiles, type ClusterFiles } from "../cluster-files.ts";

const RUNBOOK = `
id: drop-peer
title: A peer is dropped
meaning: m
impact: i
verify: v
escalate: e
rollback: A new node joins.
inputs:
  cluster: { type: cluster }
  node: { type: node }
steps:
  - id: look
    check: vault.health
    with: { node: "\${inputs.node}" }
    shows: "It answers."
  - id: drop
    title: Drop it
    do: vault.raft-remove-peer
    with: { node: "\${inputs.node}" }
`;

/** A cluster with a token and a runbook that would remove a node which is well. */
async function createFixture(runbook = RUNBOOK): Promise<ClusterFiles> {
  const files = await startClusterFiles({
    access: { people: [{ name: "alice", role: "responder", cli: terminalUser() }] },
  });
  const runbooks = join(files.directory, "runbooks");
  await mkdir(runbooks);
  await writeFile(join(runbooks, "drop-peer.yaml"), runbook);
  const config = await readFile(files.config, "utf8");
  const withToken = config.replace("name: prod", "name: prod\n    token: { env: VAULT }");
  await writeFile(files.config, `${withToken}\nrunbooks: { directory: ${runbooks} }\n`);
  return files;
}

async function run(files: ClusterFiles, ...more: readonly string[]) {
  const args = ["run", "drop-peer", "cluster=prod", "node=vault-1", ...more, "--config", files.config];
  return await call(args, { VAULT: files.cluster.rootToken });
}

/** Reading a token's capabilities is a POST that changes nothing. */
const changing = ({ cluster }: ClusterFiles) =>
  cluster.calls.filter(({ method, path }) => method !== "GET" && !path.endsWith("capabilities-self"));

describe("sealwatch run --dry-run", () => {
  it("prints the plan: the resolved call, the gate, and what holds now; and changes nothing", async () => {
    await using files = await createFixture();
    const { code, out, err } = await run(files, "--dry-run");
    expect(err).toBe("");
    expect(code).toBe(1);
    expect(out).toContain("  Dry run: it only reads and plans, and changes nothing");
    const plan = out.slice(positionOf(out, "PLAN: "));
    expect(plan).toMatch(/^PLAN: 1 call as things are now\n {2}1\. drop\n {5}call: {2}.*remove-peer/u);
    expect(plan).toContain("     gate:  destructive: 2 people must approve, each typing the cluster's name");
    expect(plan).toMatch(/now: {3}✔ /u);
    expect(plan).toMatch(/now: {3}✘ /u);
    expect(plan).toContain('\nPLAN: it would stop at "Drop it": cannot vault.raft-remove-peer on prod: ');
    expect(changing(files)).toEqual([]);
  });

  it("gives programs one document with the plan and the whole run", async () => {
    await using files = await createFixture();
    const { code, out, err } = await run(files, "--dry-run", "--json");
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ stop: { step: "drop" }, unplanned: [] });
    const { run: view, plans, head } = JSON.parse(out) as { run: object; plans: readonly object[]; head: string };
    expect(view).toMatchObject({ state: "failed", dryRun: true, drill: false, startedBy: "alice" });
    expect(plans).toEqual([
      expect.objectContaining({
        step: "drop",
        action: "vault.raft-remove-peer",
        danger: "destructive",
        cluster: "prod",
        gate: { approvals: 2, groups: [], typesName: true },
        preconditions: expect.arrayContaining([expect.objectContaining({ ok: false })]) as unknown,
      }),
    ]);
    expect(head).toMatch(/^sha256:[0-9a-f]{64}$/u);
    expect(err).toContain("A peer is dropped");
  });

  it("succeeds when a call needs a value of an earlier one, and names the call that it cannot plan yet", async () => {
    const later = `  - { id: again, do: vault.raft-remove-peer, with: { node: "\${steps.drop.removed_id}" } }\n`;
    await using files = await createFixture(
      `${RUNBOOK.replace("steps:", "steps:\n  - { id: stop, manual: Stop it. }")}${later}`,
    );
    const { code, out } = await run(files, "--dry-run");
    expect(out).toContain(
      'PLAN: the calls of these steps cannot be planned yet\n  again: Would be carried out; the result of "drop" is known after the call.',
    );
    expect(code).toBe(0);
  });

  it("is marked in the list of runs", async () => {
    await using files = await createFixture();
    await run(files, "--dry-run", "--drill");
    expect((await call(["runs", "--config", files.config])).out).toContain("failed (dry run) (drill)");
  });
});

describe("sealwatch run", () => {
  it("refuses with the reason's code for programs", async () => {
    await using files = await createFixture();
    const args = ["run", "drop-pear", "cluster=prod", "--json", "--config", files.config];
    const { code, out } = await call(args);
    expect(code).toBe(2);
    expect(JSON.parse(out)).toMatchObject({ ok: false, code: "no-such-runbook" });
  });
});

describe("sealwatch run, typed loosely", () => {
  it.each([
    { words: "drop-peer vault-1", starts: true },
    { words: "drop-peer vault-1 prod", starts: true },
    { words: "drop-peer", starts: false, says: 'input "node" is missing' },
    { words: "drop-peer vault-7", starts: false, says: 'There is no node "vault-7"' },
    { words: "drop-peer cluster=pord node=vault-1", starts: false, says: "cluster=prod node=vault-1" },
    { words: "peer dorp vault1", starts: false, says: "--dry-run`?" },
    { words: "peer dorp vault1", typed: [""], starts: false },
    { words: "peer dorp vault1", typed: ["y"], starts: true },
    { words: "drop-peer", typed: ["vault-7", "vault-1"], starts: true },
    { words: "peer rebooted vault-1", typed: ["1", "yes"], starts: true },
  ])("$words, answered with $typed, starts: $starts", async ({ words, typed, starts, says = "" }) => {
    await using files = await createFixture();
    const { io, out, err } = captureIo(typed && (async () => typed.shift()));
    const cli = { io, env: { VAULT: files.cluster.rootToken }, signal: new AbortController().signal };
    const code = await main(["run", ...words.split(" "), "--dry-run", "--config", files.config], cli);
    expect([code, out.join("").includes("vault-1")]).toEqual([starts ? 1 : 2, starts]);
    expect(err.join("")).toContain(says);
  });
});
