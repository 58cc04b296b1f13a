import { afterAll, describe, expect, it } from "@jest/globals";
import type { Action, ActionContext, Check, Values } from "../../../src/actions/action.ts";
import { PERMITTED_POLICY } from "../../../src/actions/shared/preconditions.ts";
import { FailureError, type FailureReason } from "../../../src/lib/failure.ts";
import { compileExpression } from "../../../src/runbook/expression/compile-expression.ts";
import { evaluate } from "../../../src/runbook/expression/evaluate.ts";
import { zodObjectType, type ValueType } from "../../../src/runbook/expression/types.ts";
import { isActive } from "../../actions/fake-changes.ts";
import {
  createFakeCluster,
  FAKE_STATES,
  type FakeCall,
  type FakeCluster,
  type FakeState,
} from "../../actions/fake-cluster.ts";
import { createFakeServices } from "../../actions/fake-services.ts";
import { forEachCase } from "../cases.ts";
import { exampleOf, targetOf } from "./action-examples.ts";
import { evaluateWithoutNamespaces } from "./evaluate-policy.ts";

/** One named operation of a check or an action. */
type Operation = {
  readonly name: string;
  readonly changes: boolean;
  readonly ask: (context: ActionContext) => Promise<unknown>;
};

/**
 * The states of a three-node cluster whose last node is the target. Each state is tried on the target, on another node,
 * and on all nodes.
 */
const CLUSTER_STATES: readonly { readonly name: string; readonly states: readonly FakeState[] }[] = FAKE_STATES.filter(
  (state) => state !== "hanging",
).flatMap((state) => [
  { name: `the target is ${state}`, states: ["active", "standby", state] },
  { name: `the target is ${state} and nobody leads`, states: ["standby", "standby", state] },
  { name: `another node is ${state}`, states: [state, "active", "standby"] },
  { name: `all nodes are ${state}`, states: [state, state, state] },
]);

const REASON_BY_STATE: Partial<Record<FakeState, FailureReason>> = {
  sealed: "sealed",
  uninitialized: "sealed",
  removed: "sealed",
  unreachable: "unreachable",
  expired: "unreachable",
  frozen: "timeout",
  denied: "denied",
  garbage: "invalid-answer",
  limited: "rate-limited",
};

/** The reasons for which a call may fail while the nodes are in these states. A guard may refuse in any state. */
function possibleReasons(states: readonly FakeState[]): readonly FailureReason[] {
  const reasons: FailureReason[] = ["refused", ...states.flatMap((state) => REASON_BY_STATE[state] ?? [])];
  return states.filter((state) => isActive({ state })).length === 1 ? reasons : [...reasons, "no-leader"];
}

/**
 * The contract of every check: it keeps to its declared policy, changes nothing, stops on abort, and has a result or a
 * failure in every state.
 */
export function checkContract(check: Check): void {
  const input = exampleOf(check);
  const read: Operation = { name: "read", changes: false, ask: async (context) => await check.read(context, input) };
  contract(check, [read]);

  it("gives just its declared outputs and a sentence in every cluster state that it can read", async () => {
    const results = (await outcomesOf(read)).filter(({ result }) => !(result instanceof FailureError));
    await forEachCase(results, ({ result }) => {
      expect(Object.keys(result as Values).sort()).toEqual(Object.keys(check.output.shape).sort());
      expect(JSON.parse(JSON.stringify(result))).toEqual(result);
      const sentence = check.sentence?.(result as Values, input);
      expect(sentence).toMatch(/^\S.{5,}/u);
      expect(sentence).not.toMatch(/undefined|NaN|\[object|: [.]|[^.][.]{2}$/u);
    });
  });

  it("gives a result when the cluster is healthy", async () => {
    const outcome = await settle(check.read(contextOf(createFakeCluster(["active", "standby", "standby"])), input));
    expect(outcome).not.toBeInstanceOf(Error);
  });

  it("gives each of its outputs a name and a type by which expressions can be checked", async () => {
    const result = zodObjectType(check.output);
    expect(untyped(result)).toEqual([]);
    const outcome = await check.read(contextOf(createFakeCluster(["active", "standby", "standby"])), input);
    for (const name of Object.keys(check.output.shape)) {
      expect(name).toMatch(/^[a-z][a-z0-9_]*$/u);
      const compiled = compileExpression(`result.${name}`, { result }, "any");
      if (!compiled.ok) throw new Error(compiled.message);
      expect(evaluate(compiled.expression, { result: outcome })).toEqual(outcome[name]);
    }
  });
}

/** Lists the paths in a type whose type is not known statically. */
function untyped(type: ValueType, path = "result"): string[] {
  if (type === "any") return [path];
  if (typeof type === "string") return [];
  if ("list" in type) return untyped(type.list, `${path}[]`);
  if ("map" in type) return untyped(type.map, `${path}.*`);
  return Object.entries(type.object).flatMap(([name, field]) => untyped(field, `${path}.${name}`));
}

/**
 * The contract of every action. It adds to the contract of checks that only `perform` changes anything, and that
 * preconditions stay the same while raft indexes advance.
 */
export function actionContract(action: Action): void {
  const input = exampleOf(action);
  const reads: Operation[] = [
    {
      name: "preconditions",
      changes: false,
      ask: async (context) => await action.preconditions(context, input),
    },
  ];
  // The engine never calls `probe` for an action that has no proof.
  if (action.withoutProof?.(contextOf(createFakeCluster(["active", "standby", "standby"])), input) === undefined)
    reads.push({
      name: "probe",
      changes: false,
      ask: async (context) => await action.probe(context, input, { at: 0 }),
    });
  const operations: Operation[] = [
    ...reads,
    { name: "perform", changes: true, ask: async (context) => await action.perform(context, input) },
  ];
  contract(action, operations);

  it("declares as grants exactly what its calls need of the token for the call", async () => {
    // Leaves out the capability check. It is made only for a configured token, and not for a minted one
    // (actions/policy.ts).
    const needed = (await callsInEveryState(operations))
      .flatMap(({ operates }) => operates ?? [])
      .filter(({ path }) => path !== PERMITTED_POLICY.path);
    expect(evaluateWithoutNamespaces(action.grants, needed)).toEqual({ uncovered: [], unused: [] });
  });

  it("returns the same values when read twice, in every cluster state", async () => {
    await forEachCase(CLUSTER_STATES, async ({ states }) => {
      const fake = createFakeCluster(states);
      const before = await settle(action.preconditions(contextOf(fake), input));
      fake.progress();
      const after = await settle(action.preconditions(contextOf(fake), input));
      expect(after).toEqual(before);
    });
  });

  it("explains the call, its cost and its proof, naming the target", () => {
    const { call, cost, proof } = action.explain(input);
    expect([call, cost, proof].filter((text) => text.includes(targetOf(action)))).toHaveLength(3);
  });

  it("says how long its effect may take", () => {
    expect(action.verifyWithinMs).toBeGreaterThan(0);
  });
}

function contract(subject: Check | Action, operations: readonly Operation[]): void {
  afterAll(() => cachedOutcomes.clear());

  it("has a name with its product in front, and a summary that is one line without an end", () => {
    expect(subject.name).toMatch(/^[a-z]+[.][a-z]+(?:-[a-z]+)*$/u);
    expect(subject.summary).toMatch(/^[A-Z][^\n]{10,60}[^.\n]$/u);
  });

  it("declares as policy exactly what its calls need of the token for reading", async () => {
    const needed = (await callsInEveryState(operations)).flatMap(({ reads }) => reads ?? []);
    expect(evaluateWithoutNamespaces(subject.policy, needed)).toEqual({ uncovered: [], unused: [] });
  });

  if ("node" in subject.input.shape)
    it("refuses a node that is not configured", async () => {
      const context = contextOf(createFakeCluster(["active"]));
      // The probe of raft-remove-peer accepts an unknown name, because a removed member need not be a configured node.
      const refusing = operations.filter(({ name }) => subject.name !== "vault.raft-remove-peer" || name !== "probe");
      for (const { ask } of refusing) expect(await settle(ask(context))).toMatchObject({ reason: "not-found" });
    });

  it("refuses an input that it does not declare", async () => {
    const context = contextOf(createFakeCluster(["active", "standby", "standby"]));
    const input = { ...exampleOf(subject), surprise: 1 };
    const read = subject.kind === "check" ? subject.read : subject.preconditions;
    expect(await settle(read(context, input))).toMatchObject({ reason: "refused" });
  });

  describe.each(operations)("$name", (operation) => {
    const { ask, changes } = operation;

    it("gives a result, or a failure that the cluster state explains, in every cluster state", async () => {
      await forEachCase(await outcomesOf(operation), ({ states, result, calls }) => {
        if (result instanceof Error) {
          expect(result).toBeInstanceOf(FailureError);
          expect(possibleReasons(states)).toContain((result as FailureError).reason);
        }
        const changed = calls.filter(changesSomething);
        if (!changes) expect(changed).toEqual([]);
        // An action may change several nodes, as sealing a cluster does, but it must not send a node the same call
        // twice.
        else expect(new Set(changed.map(({ node, path }) => `${node} ${path}`)).size).toBe(changed.length);
      });
    });

    it("hands its signal to every call", async () => {
      const fake = createFakeCluster(["active", "standby", "unreachable"]);
      const context = contextOf(fake);
      await settle(ask(context));
      expect(fake.calls.length).toBeGreaterThan(0);
      expect(fake.calls.filter(({ signal }) => signal !== context.signal)).toEqual([]);
    });

    it("gives no read of a node more than two seconds: one that hangs must not use up a step's time", async () => {
      const fake = createFakeCluster(["active", "standby", "unreachable"]);
      await settle(ask(contextOf(fake)));
      expect(fake.calls.length).toBeGreaterThan(0);
      const reads = fake.calls.filter((call) => !changesSomething(call) && call.method !== "service");
      expect(reads.filter(({ timeoutMs = Infinity }) => timeoutMs > 2000)).toEqual([]);
    });

    it("stops on abort while nodes hang", async () => {
      const abort = new AbortController();
      const fake = createFakeCluster(["hanging", "hanging", "hanging"]);
      const outcome = settle(ask(contextOf(fake, abort.signal)));
      while (fake.calls.length === 0) await Promise.resolve();
      abort.abort();
      expect(await outcome).toMatchObject({ reason: "aborted" });
    });

    it("sends no request if its signal has already aborted", async () => {
      const fake = createFakeCluster(["active", "standby", "standby"]);
      expect(await settle(ask(contextOf(fake, AbortSignal.abort())))).toMatchObject({ reason: "aborted" });
      expect(fake.calls).toEqual([]);
    });
  });
}

/** Builds the action context of a fake cluster, with a fixed clock. Its services hang if all nodes hang. */
export function contextOf(fake: FakeCluster, signal: AbortSignal = new AbortController().signal): ActionContext {
  const hanging = fake.cluster.nodes.every(({ name }) => fake.node(name).state === "hanging");
  const services = createFakeServices(fake.calls, hanging);
  return { cluster: fake.cluster, clock: { now: () => 0 }, signal, services };
}

/** Gives what a promise gives, or what it threw. */
export async function settle(promise: Promise<unknown>): Promise<unknown> {
  return await promise.catch((error: unknown) => error);
}

type Outcome = (typeof CLUSTER_STATES)[number] & { readonly result: unknown; readonly calls: readonly FakeCall[] };

const cachedOutcomes = new Map<Operation, readonly Outcome[]>();

/** Runs an operation once in every cluster state, for all tests that examine it. */
async function outcomesOf(operation: Operation): Promise<readonly Outcome[]> {
  const cached = cachedOutcomes.get(operation);
  if (cached !== undefined) return cached;
  const outcomes: Outcome[] = [];
  for (const { name, states } of CLUSTER_STATES) {
    const fake = createFakeCluster(states);
    outcomes.push({ name, states, result: await settle(operation.ask(contextOf(fake))), calls: fake.calls });
  }
  cachedOutcomes.set(operation, outcomes);
  return outcomes;
}

async function callsInEveryState(operations: readonly Operation[]): Promise<readonly FakeCall[]> {
  const autoUnsealed = (["vault", "openbao"] as const).map((product) => {
    const fake = createFakeCluster(["active", "standby", "standby"]);
    for (const { name } of fake.cluster.nodes) fake.node(name).recoverySeal = true;
    return Object.assign(fake, { product });
  });
  for (const fake of autoUnsealed) for (const { ask } of operations) await settle(ask(contextOf(fake)));
  const onHosts = createFakeCluster(["active", "standby", "standby"]);
  const context = contextOf(onHosts);
  for (const { ask } of operations)
    await settle(ask({ ...context, services: { ...context.services, workload: undefined } }));
  const outcomes = await Promise.all(operations.map(outcomesOf));
  return [...autoUnsealed, onHosts, ...outcomes.flat()].flatMap(({ calls }) => calls);
}

function changesSomething({ method }: FakeCall): boolean {
  return method === "change";
}
