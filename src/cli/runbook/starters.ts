import { stringify } from "yaml";
import type { Text } from "../../runbook/text.ts";

/** Any value as one line of YAML, which may also stand between brackets. */
export function flowYaml(value: unknown): string {
  const list = stringify([value], {
    collectionStyle: "flow",
    lineWidth: 0,
    blockQuote: false,
    defaultStringType: "PLAIN",
    doubleQuotedAsJSON: true,
  });
  return list.trim().slice(1, -1).trim();
}

/** What a new runbook and its test need in order to carry out one action. `spec`, `example`, `cluster` and `answer` are YAML. */
export type Starter = {
  readonly rollback: string;
  /** The runbook's inputs besides the cluster, each with a value for the test. */
  readonly inputs?: Readonly<Record<string, { readonly spec: string; readonly example: string }>>;
  /** A check that must come first, because the action needs its result. */
  readonly reads?: { readonly id: string; readonly title: string; readonly check: string; readonly shows: string };
  readonly with: Readonly<Record<string, string>>;
  readonly shows?: Text;
  /** What the simulated cluster must have. */
  readonly cluster?: string;
  /** For a custom call: the test's scripted response, and the requests that it expects. */
  readonly own?: {
    readonly clusterName: string;
    readonly answer: string;
    readonly sent: readonly string[];
    readonly callsVault: boolean;
  };
};

/**
 * The built-in actions that `runbook new` offers. Those that seal, or remove a member or an audit device, need more
 * care than a first draft has; the shipped runbooks show how.
 */
export const STARTERS: ReadonlyMap<string, Starter> = new Map<string, Starter>([
  [
    "vault.snapshot-save",
    {
      rollback: "The cluster is not changed. Delete the file if you do not want it.",
      with: { name: '${inputs.cluster}-${formatDate(now, "YYYY-MM-DD-HHmm")}.snap' },
      shows: 'Saved `${result.name}`, ${count(result.bytes, "byte")}.',
      cluster: "{ snapshots: [] }",
    },
  ],
  [
    "vault.step-down",
    {
      rollback: "The old leader cannot be put back; it stays in the cluster as a standby.",
      with: { node: "${leader.node}" },
      shows: "The node `${result.stepped_down}` stepped down.",
    },
  ],
  [
    "vault.rotate-keyring",
    {
      rollback: "A rotation cannot be undone. The old keys stay, to read what they wrote.",
      reads: {
        id: "key",
        title: "Which key is in use?",
        check: "vault.key-status",
        shows: "The key of term ${result.term} is in use.",
      },
      with: { term: "${steps.key.term}" },
      shows: "The key of term ${result.replaced_term} was replaced.",
    },
  ],
  [
    "vault.rate-limit-quota-set",
    {
      rollback: "Delete the quota, with the action vault.rate-limit-quota-clear or by hand.",
      inputs: {
        quota: { spec: "{ type: string, description: Name of the quota. }", example: "slow-down" },
        path: { spec: "{ type: string, description: The mount to limit. }", example: "database/" },
        rate: { spec: "{ type: int, min: 1, description: Requests per second and client. }", example: "10" },
      },
      with: { name: "${inputs.quota}", path: "${inputs.path}", rate: "${inputs.rate}" },
      shows: "The quota `${result.name}` limits `${result.path}`.",
    },
  ],
  [
    "vault.revoke-prefix",
    {
      rollback: "A revoked lease cannot be brought back. Its client must ask for new credentials.",
      inputs: {
        prefix: { spec: "{ type: string, description: The prefix of the leases. }", example: "database/creds/batch/" },
      },
      with: { prefix: "${inputs.prefix}" },
      shows: "The leases below `${result.prefix}` are revoked.",
      cluster: "{ leases: [database/creds/batch/one, database/creds/web/two] }",
    },
  ],
]);
