import type { Change } from "../../kubernetes/workload.ts";
import { shellWord } from "../../lib/shell-word.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { unauditedRead } from "./calls.ts";
import { ordinalOf, workloadOf } from "./kubernetes/workload.ts";
import { readActive } from "./preconditions.ts";

/** Without `node`, the command goes to the active node. */
type Target = { readonly node?: VaultNode; readonly namespace?: string | undefined };

/** A command of the product's CLI that uses the person's own token. `args` are quoted, and `subcommand` is not. */
export async function cliCommand(
  context: ActionContext,
  subcommand: string,
  args: readonly string[] = [],
  { node, namespace }: Target = {},
): Promise<string> {
  const { cluster } = context;
  const { name, address } = node ?? (await readActive(context));
  const binary = (await cluster.product(unauditedRead(context))) === "openbao" ? "bao" : "vault";
  const rest = [
    ...(namespace ? [`-namespace=${shellWord(namespace)}`] : []),
    ...(args[0]?.startsWith("-") ? ["--"] : []),
    ...args.map(shellWord),
  ];
  const exec = execInPod(context, name);
  if (exec === undefined) return [binary, subcommand, `-address=${shellWord(address)}`, ...rest].join(" ");
  return [binary, "print token |", exec, binary, subcommand, ...rest].join(" ");
}

/** People cannot reach a pod's address. The token goes through standard input, because arguments are logged. */
function execInPod({ cluster, services }: ActionContext, node: string): string | undefined {
  const settings = services.workload?.(cluster.name)?.settings;
  const pod = settings?.pods.get(node) ?? node;
  if (settings === undefined || settings.doubt !== undefined || ordinalOf(pod, settings.statefulSet) === undefined)
    return undefined;
  return `kubectl exec -i -n ${shellWord(settings.namespace)} ${shellWord(pod)} -- sh -c 'VAULT_TOKEN=$(cat) "$@"' sh`;
}

/** Empty for a simulated StatefulSet. */
export function kubectlCommand(context: ActionContext, ...changes: readonly Change[]): string {
  return changes.flatMap((change) => workloadOf(context).command?.(change) ?? []).join(" && ");
}
