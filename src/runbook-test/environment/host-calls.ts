import type { Action, ActionContext, Check, Values } from "../../actions/action.ts";
import { defineCustomCall } from "../../actions/own/custom-call.ts";
import { hostActions } from "../../actions/own/host-call.ts";
import { isExpected } from "../../actions/own/http-request.ts";
import type { Call } from "../../config/sections/calls.ts";
import { refusal } from "../../lib/failure.ts";
import { nodeOf } from "../../sandbox/vault/state.ts";
import {
  describeOperations,
  HOST_OPERATIONS,
  type HostCallNames,
  type NodeOperation,
} from "../../vocabulary/host-calls.ts";
import { asText } from "../../vocabulary/placeholders.ts";
import { statusOf } from "./script.ts";
import type { TestEnvironment } from "./test-environment.ts";

/** The service through which these actions reach the current execution. `die` kills its instance, and never settles. */
export type SimulatedHosts = {
  readonly hosts: { readonly environment: TestEnvironment; readonly die: () => Promise<never> };
};

function hostsOf({ services }: ActionContext): SimulatedHosts["hosts"] {
  return (services as SimulatedHosts).hosts;
}

/** The cluster's `calls`, which act on the simulated nodes instead of running a program or sending a request. */
export function simulatedHostActions(
  calls: readonly Call[],
  names: HostCallNames | undefined,
): ReadonlyMap<string, Action> {
  const define = (call: Call): Action | Check => {
    const operation = HOST_OPERATIONS.find((each) => names?.[each] === call.name);
    return operation === undefined ? defineCustomCall(call) : simulate(call, operation);
  };
  return hostActions(calls, () => names, define);
}

function simulate(call: Call, operation: NodeOperation["operation"]): Action | Check {
  const real = defineCustomCall(call);
  const whyFailed = (context: ActionContext, input: Values): string | undefined => {
    const { script } = hostsOf(context).environment;
    const reply = script.find({ kind: "call", name: call.name, with: input, declared: call }) ?? {};
    const { fails, exit = 0, output = "" } = reply;
    const isGood = call.http ? isExpected(call.http, statusOf(reply)) : call.program?.expect.includes(exit);
    return fails === undefined && isGood === true ? undefined : `${call.name} failed: ${fails ?? output}`;
  };
  const succeedUnless = (why: string | undefined): Values => {
    if (why !== undefined) throw refusal(why);
    return call.http ? { status: 204 } : { exit_code: 0 };
  };
  if (real.kind === "check")
    return { ...real, read: async (context, input) => succeedUnless(whyFailed(context, input)) };
  return {
    ...real,
    preconditions: async () => [],
    perform: async (context, input) => {
      const { environment, die } = hostsOf(context);
      const made = { operation, node: asText(input["node"] ?? ""), version: asText(input["version"] ?? "") };
      const result = await environment.send(() => {
        const why = whyFailed(context, input);
        const effect = why === undefined ? carryOut(made, environment) : undefined;
        return {
          reply: { why, effect },
          arrived: { text: describeOperations([made]), target: describeOperations([made]) },
        };
      });
      await result?.effect;
      return succeedUnless((result ?? (await die())).why);
    },
    probe: async (_context, _input, { isAnswered }) => ({
      verdict: isAnswered === true ? "done" : "unknown",
      evidence: "its proof is not simulated",
    }),
  };
}

async function carryOut({ operation, node, version }: NodeOperation, environment: TestEnvironment): Promise<void> {
  if (operation === "install") nodeOf(environment.cluster.state, node).version = version;
  if (operation === "stop" || operation === "restart") await environment.change([{ stop: [node] }]);
  if (operation === "start" || operation === "restart") await environment.change([{ start: [node] }]);
}
