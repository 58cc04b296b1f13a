import type { Action, ActionContext, Precondition, Probe, Values } from "../../src/actions/action.ts";
import { actions } from "../../src/actions/registry.ts";
import { contextOf } from "../support/contracts/action.contract.ts";
import type { FakeCluster } from "./fake-cluster.ts";

/** An action's operations, bound to one input, for use on fake clusters. */
export type BoundAction = {
  readonly facts: (fake: FakeCluster) => Promise<readonly Precondition[]>;
  /** Returns the names of the preconditions that do not hold. */
  readonly broken: (fake: FakeCluster) => Promise<readonly string[]>;
  /** Returns one precondition by name, and throws if there is none. */
  readonly fact: (fake: FakeCluster, name: string) => Promise<Precondition>;
  readonly perform: (fake: FakeCluster) => Promise<Values>;
  readonly probe: (fake: FakeCluster, options?: ProbeOptions) => Promise<Probe>;
};

/** `at` is the time of the attempt, and `now` is the current time on sealwatch's clock. */
export type ProbeOptions = { readonly at?: number; readonly now?: number };

/** Finds an action by name, and binds it to an input and optional services. */
export function bindAction(name: string, input: Values, services: ActionContext["services"] = {}): BoundAction {
  const action: Action | undefined = actions.get(name);
  if (action === undefined) throw new Error(`there is no action ${name}`);
  const context = (fake: FakeCluster): ActionContext => {
    const usual = contextOf(fake);
    return { ...usual, services: { ...usual.services, ...services } };
  };
  const facts = async (fake: FakeCluster) => await action.preconditions(context(fake), input);
  return {
    facts,
    broken: async (fake) => (await facts(fake)).filter(({ ok }) => !ok).map((fact) => fact.name),
    fact: async (fake, wanted) => {
      const found = (await facts(fake)).find((fact) => fact.name === wanted);
      if (found === undefined) throw new Error(`there is no fact ${wanted}`);
      return found;
    },
    perform: async (fake) => await action.perform(context(fake), input),
    probe: async (fake, { at = 0, now = 0 } = {}) =>
      await action.probe({ ...context(fake), clock: { now: () => now } }, input, { at }),
  };
}

/** Applies `change` to the fake cluster, and returns the cluster. */
export function changed(fake: FakeCluster, change: (fake: FakeCluster) => void): FakeCluster {
  change(fake);
  return fake;
}
