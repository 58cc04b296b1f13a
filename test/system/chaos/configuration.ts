import { copyFile, mkdir, writeFile } from "node:fs/promises";
import { userInfo } from "node:os";
import { join } from "node:path";
import { PEOPLE } from "../../support/slack-people.ts";
import { ROLE } from "../../support/postgresql.ts";

export const CHANNEL = "C0VAULT";
export const ROLE_ID = "sealwatch-login";

/** The checks evaluate approvals by this table, not by what the journal says of a person. */
export const ROLES = { alice: "responder", bob: "approver", carol: "approver", dave: "viewer" } as const;

/** The paths of the changes that the runbook `change` makes. */
export const CHANGES = /^sys\/(?:rotate$|quotas\/rate-limit\/|leases\/revoke-prefix\/)/u;

const TEXTS = { meaning: "A drill.", impact: "None.", verify: "Each step's own proof.", escalate: "Never." };
const INPUTS = { cluster: { type: "cluster" } };

/** `change` has a call of each danger, of which the rotation must never be repeated. `look` needs no token. */
const RUNBOOKS = [
  {
    id: "change",
    title: "Make four changes",
    rollback: "None is needed.",
    steps: [
      { id: "ready", title: "Get ready", manual: "Say when you are ready." },
      { id: "key", title: "Read the key", check: "vault.key-status" },
      { id: "rotate", title: "Rotate", do: "vault.rotate-keyring", with: { term: "${steps.key.term}" } },
      {
        id: "limit",
        title: "Limit",
        do: "vault.rate-limit-quota-set",
        with: { name: "storm", path: "auth/lent/", rate: 500 },
      },
      { id: "revoke", title: "Revoke", do: "vault.revoke-prefix", with: { prefix: "auth/lent/login" } },
      { id: "lift", title: "Lift the limit", do: "vault.rate-limit-quota-clear", with: { name: "storm" } },
    ],
  },
  {
    id: "look",
    title: "Look at a node",
    steps: [
      { id: "ready", title: "Get ready", manual: "Say when you are ready." },
      { id: "seal", title: "Read the seal", check: "vault.seal-status", with: { node: "vault-0" } },
    ],
  },
];

/** Offers a `sealed-node` without the recovery loop, in which random clicks would remove a peer. */
export async function writeRunbooks(directory: string): Promise<void> {
  const folder = join(directory, "runbooks");
  await mkdir(folder);
  await copyFile(new URL("../../fixtures/chaos-sealed-node.yaml", import.meta.url), join(folder, "sealed-node.yaml"));
  for (const runbook of RUNBOOKS)
    await writeFile(join(folder, `${runbook.id}.yaml`), JSON.stringify({ ...TEXTS, inputs: INPUTS, ...runbook }));
}

/**
 * The settings that differ between the replicas. Each replica has its own network path to the database and the nodes.
 */
export type Wiring = {
  readonly port: number;
  readonly product: string;
  readonly database: { readonly name: string; readonly port: number };
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly slackUrl: string;
};

export function configurationText({ port, product, database, nodes, slackUrl }: Wiring): string {
  const postgres = { host: "127.0.0.1", port: database.port, database: database.name, user: ROLE.user };
  const auth = { method: "approle", roleId: ROLE_ID, secretId: { env: "SECRET_ID" } };
  const people = Object.entries(ROLES).map(([name, role]) => ({
    name,
    role,
    slack: PEOPLE[name as keyof typeof ROLES],
    cli: name === "alice" ? userInfo().username : name,
  }));
  const configuration = {
    listen: `127.0.0.1:${port}`,
    externalUrl: "http://sealwatch.example",
    store: { postgres: { ...postgres, password: { env: "POSTGRES" }, tls: { mode: "disable" } } },
    runbooks: { directory: "runbooks" },
    clusters: [{ name: "prod", product, nodes, token: { env: "VAULT" }, operator: { auth } }],
    alertmanager: { token: { env: "WEBHOOK" } },
    slack: { appToken: { env: "SLACK_APP" }, botToken: { env: "SLACK_BOT" }, channel: CHANNEL, apiUrl: slackUrl },
    access: { people },
  };
  return JSON.stringify(configuration, undefined, 2);
}
