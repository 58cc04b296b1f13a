import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { loadTests } from "../../../src/runbook-test/load-tests.ts";
import { executeTest } from "../../../src/runbook-test/execute.ts";
import type { PreparedTest } from "../../../src/runbook-test/test-file.ts";
import { decide } from "../../../src/runs/engine/decide.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { compileProgram } from "../../../src/runs/runner/compile-program.ts";

jest.setTimeout(60_000);

const HEAD = { id: "own", title: "-", meaning: "-", impact: "-", verify: "-", escalate: "-" };

async function played(book: object, test: object) {
  const folder = await mkdtemp(join(tmpdir(), "guarantees-"));
  const tests = [{ name: "-", ...test, expect: { outcome: "resolved" } }];
  await writeFile(join(folder, "own.yaml"), stringify({ ...HEAD, inputs: { cluster: { type: "cluster" } }, ...book }));
  await writeFile(join(folder, "own.test.yaml"), stringify({ runbook: "own", inputs: { cluster: "prod" }, tests }));
  const { suites, findings } = await loadTests([join(folder, "own.yaml")]);
  await rm(folder, { recursive: true });
  expect(findings).toEqual([]);
  const prepared = suites[0]?.tests[0] as PreparedTest;
  const { events, run, problems } = await executeTest(prepared);
  expect(problems).toEqual([]);
  return { events, run, prepared };
}

describe("a goal", () => {
  const shows = { yes: "vault-2 is unsealed.", no: "vault-2 is still sealed." };
  const goal = [{ check: "vault.seal-status", with: { node: "vault-2" }, expect: "!result.sealed", shows }];
  const checkStep = { id: "look", check: "vault.leader" };
  const sealed = { cluster: { faults: [{ seal: "vault-2" }] } };

  describe.each([
    ["after the last step", [checkStep], shows.yes],
    ["before a closing message", [checkStep, { id: "end", say: "Hooray" }], shows.yes],
    [
      "at a message that ends the run",
      [{ id: "end", when: 'inputs.cluster == "prod"', say: "Hooray", finish: "resolved" }, checkStep],
      "Hooray",
    ],
    [
      "at a check that ends the run",
      [{ ...checkStep, expect: "!result.known", otherwise: { say: "Hooray", finish: "resolved" } }],
      "Hooray",
    ],
  ])("is read %s", (_where, steps, text) => {
    it("and holds", async () => {
      expect((await played({ goal, steps }, {})).run).toMatchObject({ result: "resolved", text });
    });

    it("and does not hold, so no success is announced", async () => {
      const { run } = await played({ goal, steps }, sealed);

      expect(run).toMatchObject({ result: "stopped", text: "Not fixed: vault-2 is still sealed." });
      expect(run?.steps.map((step) => step.text)).not.toContain("Hooray");
    });

    it("and is unknown", async () => {
      const { run } = await played({ goal, steps }, { cluster: { faults: [{ stop: "vault-2" }] } });

      expect(run).toMatchObject({ result: "stopped", text: expect.stringMatching(/^Not verified: /u) });
    });
  });

  it("outlasts a short failure of its check", async () => {
    const cluster = { seal: "awskms", faults: [{ stop: "vault-2" }] };
    const changes = [{ when: "start", after: "8s", do: [{ start: "vault-2" }] }];

    expect((await played({ goal, steps: [checkStep] }, { cluster, changes })).run).toMatchObject({
      result: "resolved",
    });
  });

  it.each([
    ["5s", "stopped"],
    ["1m", "resolved"],
  ])("that comes true after 30s, with a timeout of %s: %s", async (timeout, result) => {
    const changes = [{ when: "start", after: "30s", do: [{ unseal: "vault-2" }] }];
    const { run } = await played({ goal: [{ ...goal[0], timeout }], steps: [checkStep] }, { ...sealed, changes });

    expect(run).toMatchObject({ result });
  });

  it("is left out of a dry run", async () => {
    expect((await played({ goal, steps: [checkStep] }, { ...sealed, dryRun: true })).run).toMatchObject({
      result: "planned",
    });
  });

  it("of an included runbook counts too", async () => {
    const steps = [{ id: "inner", include: "diagnose" }];
    const { run } = await played({ steps }, { ...sealed, people: [{ at: "inner.mend", skip: "tomorrow" }] });

    expect(run).toMatchObject({ result: "stopped", text: expect.stringMatching(/^Not fixed: .*vault-2/u) });
  });
});

const WORK = { id: "work", title: "Do it", manual: "Run this.", commands: ["the-command"] };

/** One change every 30 s, and then the step is skipped. */
/** `answer` is what a person says at the point of no return, if the run reaches one. */
async function guarded(remedy: object, cluster: object, story: readonly object[], answer?: string) {
  const changes = story.map((change, index) => ({ when: "work", after: `${30 * (index + 1)}s`, do: [change] }));
  const skip = { at: "work", after: `${30 * (story.length + 1)}s`, skip: "enough" };
  const people = answer === undefined ? [skip] : [{ at: "work", answer }, skip];
  return await played({ steps: [{ ...WORK, remedy }] }, { cluster, changes, people });
}

function statesIn(events: readonly RunEvent[]): string {
  const guards = events.flatMap((event) =>
    event.type === "ManualBegun" || event.type === "AskBegun" ? (event.guard ?? []) : [],
  );
  return [...new Map(guards.map(({ revision, state }) => [revision, state])).values()].join(" ");
}

const [A, B, C] = ["vault-0", "vault-1", "vault-2"];
const restart = { kind: "restart", node: A };
const wipe = { kind: "wipe", node: C };
const peers = { kind: "peers.json", node: C };
const down = (...stop: readonly string[]): object => ({ faults: [{ stop }] });
const ON_PURPOSE = {
  faults: [{ seal: [A, B, C] }],
  runs: [{ runbook: "emergency-seal", age: "5m", outcome: "open", called: ["vault.seal-cluster"] }],
};

type Case = { readonly remedy: object; readonly cluster?: object; readonly story?: readonly object[] };

describe.each(["vault", "openbao"])("a remedy on %s", (product) => {
  it.each<[string, string, Case]>([
    [
      "another node goes and returns",
      "shown withdrawn shown",
      { remedy: restart, story: [{ seal: B }, { unseal: B }] },
    ],
    ["another node hangs", "shown withdrawn", { remedy: restart, story: [{ freeze: B }] }],
    ["another node was down before", "withdrawn", { remedy: restart, cluster: down(B) }],
    [
      "the restart itself",
      "shown",
      { remedy: restart, cluster: { electionTakes: "8s" }, story: [{ stop: A }, { start: A }, { unseal: A }] },
    ],
    ["a loss after the node was stopped", "shown", { remedy: restart, story: [{ stop: A }, { stop: B }] }],
    ["one of five is down", "shown", { remedy: restart, cluster: { nodes: 5, ...down(B) } }],
    [
      "a non-voter",
      "shown",
      { remedy: { ...restart, node: "vault-3" }, cluster: { nodes: 4, nonVoters: ["vault-3"], ...down(B) } },
    ],
    ["an unknown name", "withdrawn", { remedy: { ...restart, node: "other" }, cluster: down(B) }],
    ["two of three at once", "withdrawn", { remedy: { kind: "stop", node: `\${["${A}", "${B}"]}` } }],
    [
      "the last standby on PostgreSQL goes",
      "shown withdrawn",
      { remedy: restart, cluster: { storage: "postgresql", ...down(B) }, story: [{ stop: C }] },
    ],
    ["a single node", "withdrawn", { remedy: restart, cluster: { nodes: 1 } }],
    [
      "a single node's planned outage",
      "shown",
      { remedy: { ...restart, outage: true }, cluster: { nodes: 1 }, story: [{ stop: A }] },
    ],
    [
      "a disabled KMS key",
      "withdrawn",
      { remedy: { ...restart, outage: true }, cluster: { seal: "awskms", kmsKey: { state: "disabled" } } },
    ],
    ["an emergency stop", "shown", { remedy: { kind: "stop", outage: true }, cluster: down(B) }],
    ["unsealing after a seal on purpose", "withdrawn", { remedy: { kind: "unseal", node: A }, cluster: ON_PURPOSE }],
    ["a restart that would unseal", "withdrawn", { remedy: restart, cluster: { ...ON_PURPOSE, seal: "awskms" } }],
    ["the wipe itself", "confirming shown", { remedy: wipe, story: [{ stop: C }, { empty: C }] }],
    ["wiping the leader", "withdrawn", { remedy: { ...wipe, node: A } }],
    [
      "wiping data that the quorum needs",
      "confirming shown withdrawn",
      { remedy: wipe, cluster: down(C), story: [{ stop: B }] },
    ],
    [
      "the recovery itself",
      "confirming shown",
      { remedy: peers, cluster: down(A, B), story: [{ stop: C }, { recover: C }, { unseal: C }] },
    ],
    [
      "a lost node returns",
      "confirming shown withdrawn",
      { remedy: peers, cluster: down(A, B), story: [{ stop: C }, { start: A }] },
    ],
    [
      "peers.json without raft",
      "withdrawn",
      { remedy: peers, cluster: { storage: "consul", faults: [{ stop: [A, B] }, { seal: C }] } },
    ],
  ])("%s: %s", async (_name, states, { remedy, cluster = {}, story = [] }) => {
    const answer = states.startsWith("confirming") ? "prod" : undefined;
    expect(statesIn((await guarded(remedy, { product, ...cluster }, story, answer)).events)).toBe(states);
  });
});

describe("a guarded step", () => {
  it.each([
    ["the run has wiped it", B, { confirm: true }, "shown"],
    ["its wipe was skipped", B, { skip: "later" }, "withdrawn"],
    ["another node was wiped", C, { confirm: true }, "withdrawn"],
  ])("that starts a node which a recovery left out, when %s", async (_name, node, reply, state) => {
    const steps = [
      { ...WORK, id: "wipe", remedy: { kind: "wipe", node, irreversible: false } },
      { ...WORK, remedy: { kind: "unseal", node: B } },
    ];
    const cluster = { faults: [{ stop: [B, C] }, { recover: A }, { unseal: A }] };
    const people = [
      { at: "wipe", ...reply },
      { at: "work", skip: "enough" },
    ];
    const { events } = await played({ steps }, { cluster, people });

    expect(statesIn(events.filter(({ step }) => step === "work"))).toBe(state);
  });

  it("has its commands only while it is shown, and the prohibition as its title while it is withdrawn", async () => {
    const { events, run } = await guarded({ ...restart, irreversible: "No way back." }, {}, [{ stop: B }], "continue");
    const moments = events.slice(1).map((_event, index) => replay(events.slice(0, index + 1)) as OpenRun);
    const views = moments.map(viewRun);

    expect(moments.map(({ phase }) => JSON.stringify(phase).includes("the-command"))).toEqual(
      views.map(({ guard }) => guard?.state === "shown"),
    );
    expect(views.find(({ guard }) => guard?.state === "withdrawn")).toMatchObject({
      steps: [{ title: "Do not restart vault-0" }],
      choices: ["skip", "abort"],
    });
    expect(run?.steps).toMatchObject([{ title: "Do it" }]);
  });

  it("cannot be confirmed while it is withdrawn", async () => {
    const people = [
      { at: "work", confirm: true, refused: "not-now" },
      { at: "work", abort: "unsafe" },
    ];
    const { run } = await played({ steps: [{ ...WORK, remedy: restart }] }, { cluster: down(B), people });

    expect(run).toMatchObject({ result: "aborted" });
  });

  it("is not withdrawn when the finished work must not be repeated", async () => {
    const watch = { check: "vault.health", with: { node: A }, until: "result.unsealed", every: "1m" };
    const changes = [{ when: "work", after: "10s", do: [{ start: A }] }];
    const { events } = await played(
      { steps: [{ ...WORK, remedy: restart, watch }] },
      { cluster: { seal: "awskms", ...down(A, B) }, changes },
    );

    expect(statesIn(events)).toBe("shown");
  });

  it.each([
    ["restart", "withdrawn"],
    ["unseal", "shown"],
  ])("to %s is %s if the diagnosis fails", async (kind, state) => {
    const { events, prepared } = await guarded({ kind, node: A }, {}, []);
    const run = replay(
      events.slice(
        0,
        events.findIndex(({ type }) => type === "ManualBegun"),
      ),
    ) as OpenRun;
    const outcome = { ok: false, failure: { reason: "timeout", retryable: true, message: "too slow" } } as const;
    const program = compileProgram(run.runbook, {}, prepared, prepared.actions);

    expect(decide({ type: "record-check", step: "work", outcome, at: run.startedAt }, run, program)).toMatchObject({
      events: [{ guard: { state } }],
    });
  });
});
