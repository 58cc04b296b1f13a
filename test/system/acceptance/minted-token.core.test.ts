import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { openCore, type Core } from "../../../src/app/core.ts";
import { policyText } from "../../../src/cli/subcommands/policy.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { LoadedRun } from "../../../src/runs/runner/ports.ts";
import { recordingLogger } from "../../app/recording-logger.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { startOperatorFixture, type OperatorFixture } from "../../vault/minting/operator-fixture.ts";
import { settingsOf } from "../../support/program/settings.ts";

const ALICE = { id: "alice", name: "alice", role: "responder", groups: [] } as const;
const BOB = { id: "bob", name: "bob", role: "approver", groups: [] } as const;

const RUNBOOK = {
  id: "hand-over",
  title: "Hand over",
  meaning: "A drill.",
  impact: "A few seconds.",
  verify: "Another node leads.",
  escalate: "Nobody.",
  rollback: "The other node steps down in turn.",
  inputs: { cluster: { type: "cluster" }, node: { type: "node" } },
  steps: [{ id: "hand_over", do: "vault.step-down", with: { node: "${inputs.node}" } }],
};

/*
 * Follows a run from its gate to its end on a real OpenBao. Before and after the approval, no token of sealwatch may
 * change anything. The read token has no permission for the call, and the call's token exists only for that call.
 */
describeWith(["openbao"], "a run whose approved call gets a token of its own", () => {
  let fixture: OperatorFixture;
  let directory: Awaited<ReturnType<typeof temporaryDirectory>>;

  beforeAll(async () => {
    fixture = await startOperatorFixture();
    directory = await temporaryDirectory();
    await mkdir(join(directory.path, "runbooks"));
    await writeFile(join(directory.path, "runbooks", "hand-over.yaml"), stringify(RUNBOOK));
  });

  afterAll(async () => {
    await fixture[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  });

  it("steps the leader down, leaves no token behind, and a run with a stolen copy does not get past its gate", async () => {
    const read = await fixture.bao.createToken(policyText(fixture.settings, "runbooks"));
    const { logger, entries } = recordingLogger();
    await using minting = await open("minting", { operator: minted(fixture) }, { READ: read });
    const leader = await fixture.bao.activeNode();
    const done = await handOver(minting, leader.name);
    expect(done).toMatchObject({ run: { status: "finished", result: "resolved" } });
    expect((await fixture.bao.activeNode()).name).not.toBe(leader.name);

    // The read token could not have made this call.
    for (const node of fixture.bao.nodes) expect(await fixture.withToken(read, "PUT", "sys/step-down", node)).toBe(403);
    const call = fixture.exchanges.find(({ path }) => path === "sys/step-down");
    const [login = "", token = ""] = fixture.tokens();
    expect(call).toMatchObject({ node: leader.name, token, statusCode: 204 });
    for (const node of fixture.bao.nodes) {
      expect(await fixture.withToken(token, "PUT", "sys/step-down", node)).toBe(403);
      expect(await fixture.withToken(login, "GET", "sys/internal/ui/mounts", node)).toBe(403);
    }
    const story = JSON.stringify([done, await minting.store.runs.read(done.run.id), entries]);
    expect(story).toContain("the token of this call was revoked");
    for (const secret of [...fixture.tokens(), read]) expect(story).not.toContain(secret);

    const before = fixture.exchanges.filter(({ path }) => path === "sys/step-down").length;
    await using attacker = await open("thief", { operatorToken: { env: "STOLEN" } }, { READ: read, STOLEN: token });
    const next = await fixture.bao.activeNode();
    const stopped = await seen(
      attacker,
      await start(attacker, next.name),
      "stopped at what it may not do",
      ({ run }) => (JSON.stringify(run).includes("there is no valid token for actions") ? true : undefined),
    );
    expect(JSON.stringify(stopped)).not.toContain(token);
    await attacker.runs.request({ type: "approve", runId: stopped.run.id, gateId: "hand_over.1", by: BOB });
    expect(fixture.exchanges.filter(({ path }) => path === "sys/step-down")).toHaveLength(before);
    expect((await fixture.bao.activeNode()).name).toBe(next.name);

    async function open(name: string, part: object, env: Readonly<Record<string, string>>) {
      const file = join(directory.path, `${name}.yaml`);
      const [entry] = fixture.settings.config.clusters;
      const nodes = entry?.nodes.map(({ name: node, address }) => ({ name: node, address }));
      const cluster = { name: "prod", product: "openbao", nodes, token: { env: "READ" }, ...part };
      await writeFile(
        file,
        stringify({
          store: { path: join(directory.path, `${name}.db`) },
          runbooks: { directory: join(directory.path, "runbooks") },
          clusters: [cluster],
          access: { people: [ALICE, BOB].map(({ id, role }) => ({ name: id, cli: id, role })) },
        }),
      );
      const settings = await settingsOf(file, env);
      const core = await openCore({ config: settings.config, env, catalog: () => settings.runbooks, logger });
      await core.runs.begin();
      return Object.assign(core, { [Symbol.asyncDispose]: core.close });
    }
  });
});

/** The fixture's operator settings, as written in a configuration file. */
function minted(fixture: OperatorFixture): unknown {
  return fixture.settings.config.clusters[0]?.operator;
}

async function start(core: Core, node: string): Promise<string> {
  const started = await core.runs.start({
    runbook: "hand-over",
    inputs: { cluster: "prod", node },
    by: ALICE,
    origin: { surface: "cli" },
  });
  if (!started.ok) throw new Error(started.why);
  return started.runId;
}

async function handOver(core: Core, node: string): Promise<LoadedRun> {
  const runId = await start(core, node);
  await seen(core, runId, "at its gate", ({ run }) =>
    run.status === "open" && run.phase.name === "gate" ? true : undefined,
  );
  const result = await core.runs.request({ type: "approve", runId, gateId: "hand_over.1", by: BOB, phrase: "prod" });
  if (!result.ok) throw new Error(result.why);
  return await seen(core, runId, "finished", ({ run }) => (run.status === "finished" ? true : undefined));
}

async function seen(
  core: Core,
  runId: string,
  what: string,
  fits: (loaded: LoadedRun) => true | undefined,
): Promise<LoadedRun> {
  let last: LoadedRun | undefined;
  try {
    return await waitFor(`the run ${what}`, async () => {
      last = await core.runs.get(runId);
      return last !== undefined && fits(last) === true ? last : undefined;
    });
  } catch (error) {
    throw new Error(`the run is ${JSON.stringify(last?.run)}`, { cause: error });
  }
}
