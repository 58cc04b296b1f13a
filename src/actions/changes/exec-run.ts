import { z } from "zod";
import { suggestion } from "../../lib/nearest.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import type { ExecCommand } from "../services.ts";
import { nodeRead, orUnknown, refusedCall } from "../shared/calls.ts";
import { identityPrecondition } from "../shared/preconditions.ts";
import {
  argvText,
  describeSuccess,
  toProgramFailure,
  describeExit,
  programFact,
  requireExec,
} from "../shared/programs.ts";

const Input = z.strictObject({
  name: z.string().min(1).describe("The program's name under `exec` in the configuration."),
  node: z
    .string()
    .optional()
    .describe("Required if the program's arguments have `{node}` or `{address}`, and refused otherwise."),
});

/**
 * Runs a program with the arguments from the configuration: no shell, and no text that a user typed. Approvers approve
 * the exact argv. The configured `verify` command proves the effect; without one, a person has to.
 */
export const execRun = defineAction({
  name: "exec.run",
  summary: "Run a program that is configured under exec",
  danger: "disruptive",
  effect: "once",
  input: Input,
  output: z.object({
    exit_code: z.int().describe("Always 0, because any other code fails the call."),
    output: z.string().describe("The last 8 kB that the program wrote, with secrets redacted."),
    cut: z.boolean().describe("The program wrote more than `output` holds, and the beginning was dropped."),
  }),
  policy: [],
  grants: [],
  explain: (input, context) => {
    if (context === undefined) return describeUnresolved(input);
    const { command, argv, verify } = resolveCommand(context, input);
    return {
      call: argvText(argv),
      cost: command.description,
      proof:
        verify === undefined ? "None is configured: a person has to check." : `${argvText(verify)} ends with code 0.`,
    };
  },
  preconditions: async (context, input) => {
    const filled = resolveCommand(context, input);
    const [identity, program] = await Promise.all([
      context.cluster.identity(nodeRead(context)),
      programFact(context, [filled.argv, filled.verify]),
    ]);
    return [identityPrecondition(identity), commandFact(filled), program];
  },
  perform: async (context, input) => {
    const { command, argv } = resolveCommand(context, input);
    const end = await requireExec(context).run(command, argv, { signal: context.signal });
    if (end.exitCode !== 0 || end.timedOut) throw toProgramFailure(command.name, end);
    return { exit_code: end.exitCode, output: end.output, cut: end.cut };
  },
  probe: async (context, input) => {
    const filled = resolveCommand(context, input);
    return await orUnknown(context, async () => await runVerifyCommand(context, filled));
  },
  withoutProof: (context, input) =>
    resolveCommand(context, Input.parse(input)).verify === undefined ? "people-decide" : undefined,
  describeResponse: describeSuccess,
  verifyWithinMs: 60_000,
  performWithinMs: 600_000,
  probeTimeoutMs: 30_000,
  probeEveryMs: 5000,
});

/** Without the configuration, only the program's name is known. */
function describeUnresolved({ name, node }: ExecInput) {
  const about = node === undefined ? name : `${name} for ${node}`;
  return {
    call: `the program ${about}, with its configured arguments`,
    cost: `What the description of ${about} says.`,
    proof: `The \`verify\` command configured for ${about}; without one, a person has to check.`,
  };
}

/** The arguments are the fact's value, so the approval is void if they change. */
function commandFact({ command, argv, verify }: ResolvedCommand): Precondition {
  const proof = verify === undefined ? "; nothing verifies its effect" : `; verified by: ${argvText(verify)}`;
  return {
    name: "command",
    ok: true,
    value: { argv: [...argv], verify: verify === undefined ? null : [...verify] },
    text: `${command.description}: ${argvText(argv)}${proof}`,
  };
}

async function runVerifyCommand(context: ActionContext, { command, verify }: ResolvedCommand): Promise<Probe> {
  if (verify === undefined || command.verify === undefined)
    return { verdict: "unknown", evidence: `${command.name} has no \`verify\`: check whether it took effect` };
  const end = await requireExec(context).verify(command, verify, { signal: context.signal });
  const { exitCode, timedOut } = end;
  const evidence = `${argvText(verify)} ${describeExit(end)}`;
  if (timedOut) return { verdict: "unknown", evidence };
  if (exitCode === 0) return { verdict: "done", evidence };
  return { verdict: command.verify.notDone.includes(exitCode) ? "not-done" : "unknown", evidence };
}

type ExecInput = { readonly name: string; readonly node?: string | undefined };

type ResolvedCommand = {
  readonly command: ExecCommand;
  readonly argv: readonly string[];
  readonly verify: readonly string[] | undefined;
};

/**
 * Finds the command and replaces whole arguments such as `{node}`. Throws `refused` if it is not configured for the
 * cluster, if a node is missing or not expected, or if a value would be read as an option; `not-found` for an unknown
 * node.
 */
function resolveCommand(context: ActionContext, input: ExecInput): ResolvedCommand {
  const { cluster } = context;
  const command = findCommand(context, input.name);
  const node = input.node === undefined ? undefined : cluster.node(input.node);
  const all = [...command.argv, ...(command.verify?.argv ?? [])];
  const needsNode = all.includes("{node}") || all.includes("{address}");
  if (needsNode && node === undefined)
    throw refusedCall(`cannot run ${command.name}: it needs a node; name one in the step's \`with\``);
  if (!needsNode && node !== undefined)
    throw refusedCall(
      `cannot run ${command.name} for ${node.name}: it takes no node; remove it from the step's \`with\``,
    );
  const values = { "{cluster}": cluster.name, "{node}": node?.name ?? "", "{address}": node?.address ?? "" };
  const fill = (argv: readonly string[]) => argv.map((argument) => resolveArgument(command.name, argument, values));
  return { command, argv: fill(command.argv), verify: command.verify && fill(command.verify.argv) };
}

function findCommand(context: ActionContext, name: string): ExecCommand {
  const exec = requireExec(context);
  const { name: cluster } = context.cluster;
  const found = exec.find(cluster, name);
  if (found !== undefined) return found;
  const known = suggestion(name, exec.names(cluster)) || "; name it under exec";
  throw refusedCall(`cannot run ${name} for ${cluster}: no such program is configured for it${known}`);
}

function resolveArgument(command: string, argument: string, values: Readonly<Record<string, string>>): string {
  const value = values[argument];
  if (value === undefined) return argument;
  if (!value.startsWith("-") && !/[\p{Cc}]/u.test(value)) return value;
  throw refusedCall(`cannot run ${command}: the value of ${argument} would be read as an option; rename the node`);
}
