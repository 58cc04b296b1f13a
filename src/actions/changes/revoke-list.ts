import pMap from "p-map";
import { z } from "zod";
import { FailureError, type FailureReason } from "../../lib/failure.ts";
import { MAX_REVOKED } from "../../vocabulary/revocation-list.ts";
import { shellWord } from "../../lib/shell-word.ts";
import { shortList } from "../../lib/short-list.ts";
import { ownOrigin, tokenByAccessor, type FoundToken } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition } from "../action.ts";
import type { ListedToken, RevocationList } from "../services.ts";
import { requireApproved } from "../shared/approved.ts";
import { tolerateSlowAudit } from "../shared/audit.ts";
import { ifFound, nodeRead, orUnknown, refusedCall } from "../shared/calls.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";
import {
  findRevocationList,
  watchRevocation,
  ListInput,
  REVOKE,
  revokeToken,
  TOKEN_REVOCATION,
} from "../shared/tokens.ts";

const NAME = "vault.revoke-list";

const SHOWN = 10;

const action = defineAction({
  name: NAME,
  summary: "Revoke every token of an investigation's list",
  danger: "destructive",
  effect: "idempotent",
  input: ListInput,
  output: z.object({
    listed: z.int().describe("How many tokens the list has."),
    answered: z
      .int()
      .describe("For how many of them Vault reported success, which it also does for a token that is already gone."),
    failed: z.int().describe("For how many of them the call failed. If it fails for all, the action fails."),
  }),
  ...TOKEN_REVOCATION,
  explain: ({ list }) => ({
    call: `PUT auth/token/renew-accessor for two seconds, then PUT auth/token/revoke-accessor on the active node, once for each token of the list ${list}`,
    cost: `Whoever holds a token of the list ${list} is logged out, with all their child tokens (thousands take minutes), and all their leases are revoked. It cannot be undone.`,
    proof: `A new lookup finds none of the tokens of the list ${list}.`,
  }),
  preconditions: async (context, { list }) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, list)),
  perform: async (context, { list: name }) => {
    const list = await requireList(context, name);
    const active = await readActive(context);
    const failures = await revokeEach(context, active, list.items);
    const [first] = failures;
    if (first !== undefined && failures.length === list.items.length) throw failures.find(isUnclear) ?? first;
    const { length: listed } = list.items;
    return { listed, answered: listed - failures.length, failed: failures.length };
  },
  manualCommand: async (context, { list }) => {
    // The accessors stay in their file, and out of messages and the store.
    const { file = "LIST_FILE" } = await requireList(context, list);
    const revocation = await cliCommand(context, "token revoke -accessor", [], {
      namespace: context.cluster.namespace,
    });
    return `# The file is where sealwatch runs.\nfor id in $(jq -r '.items[].accessor' ${shellWord(file)}); do ${revocation} -- "$id"; done`;
  },
  probe: async (context, { list: name }, { at, facts }) =>
    await orUnknown(context, async () => {
      const { items } = await requireList({ ...context, approved: facts }, name);
      const active = await readActive(context);
      const liveTokens = await readLiveTokens(context, active, items);
      if (liveTokens.length === 0)
        return { verdict: "done", evidence: `${active.name} finds none of the ${items.length} tokens of ${name}` };
      const left = named(liveTokens.map(({ item }) => item));
      const evidence = `${active.name} still finds ${liveTokens.length} of the ${items.length} tokens of ${name}: ${left}`;
      return await watchRevocation(context, active, { tokens: liveTokens.map(({ token }) => token), evidence, at });
    }),
  verifyWithinMs: 60_000,
});

/**
 * Revokes every token on a list from an audit log search. Approvers approve the list by the digest of its file. A token
 * that has expired in the meantime is not a failure, and a failed call does not stop the others. Only another lookup of
 * each token proves the effect.
 */
export const revokeList = tolerateSlowAudit(action);

async function readFacts(context: ActionContext, active: VaultNode, name: string): Promise<readonly Precondition[]> {
  const list = await findRevocationList(context, name);
  if (list === undefined || list.items.length === 0 || list.items.length > MAX_REVOKED) return [listFact(name, list)];
  const [liveTokens, own, permitted] = await Promise.all([
    readLiveTokens(context, active, list.items),
    active.read(ownOrigin, nodeRead(context)),
    readPermittedPrecondition(context, active, [REVOKE], NAME),
  ]);
  const ours = list.items.filter(({ accessor }) => accessor === own.accessor);
  return [listFact(name, list), liveTokensFact(list, liveTokens), rootFact(liveTokens), ownTokenFact(ours), permitted];
}

/** The digest is part of the value, so replacing the file voids the approval. */
function listFact(name: string, list: RevocationList | undefined): Precondition {
  if (list === undefined) return { name: "list", ok: false, value: null, text: `there is no list ${name}` };
  const { digest, items, cluster } = list;
  const value = { digest, cluster, tokens: items.length };
  const fact = { name: "list", ok: items.length > 0 && items.length <= MAX_REVOKED, value };
  if (items.length === 0) return { ...fact, text: `the list ${name} is empty` };
  const many =
    items.length > MAX_REVOKED ? `, which is more than ${MAX_REVOKED}: make smaller lists, or revoke by prefix` : "";
  const text = `the list ${name} (${digest.slice(0, 15)}…) belongs to ${cluster} and has ${count(items.length, "token")}${many}: ${named(items)}`;
  return { ...fact, text };
}

/** Tokens expire on their own, so the value is only whether any is alive, not how many. */
function liveTokensFact({ items }: RevocationList, liveTokens: readonly LiveToken[]): Precondition {
  const ok = liveTokens.length > 0;
  const text = ok
    ? `${liveTokens.length} of ${items.length} are still valid`
    : "none of them lives any more: there is nothing to revoke";
  return { name: "living", ok, value: ok ? "some" : "none", text };
}

/** Never blocks: a leaked root token is the first one to revoke. Approvers just have to know. */
function rootFact(liveTokens: readonly LiveToken[]): Precondition {
  const roots = liveTokens.flatMap(({ item, token }) => (token.policies.includes("root") ? [item] : []));
  const text = roots.length === 0 ? "none of them is a root token" : `ROOT TOKENS are among them: ${named(roots)}`;
  return { name: "root", ok: true, value: roots.map(({ id }) => id), text };
}

function ownTokenFact(ours: readonly ListedToken[]): Precondition {
  const own = ours.length > 0;
  const text = own
    ? `the token with which sealwatch reads this cluster is among them: ${named(ours)}; make a list without it`
    : "sealwatch's own token for reading is not among them";
  return { name: "not-own", ok: !own, value: own, text };
}

type LiveToken = { readonly item: ListedToken; readonly token: FoundToken };

async function readLiveTokens(
  context: ActionContext,
  active: VaultNode,
  items: readonly ListedToken[],
): Promise<readonly LiveToken[]> {
  return await forEachToken(context, items, async (item) => {
    const token = await ifFound(active.read(tokenByAccessor(item.accessor), nodeRead(context)));
    return token === undefined ? [] : [{ item, token }];
  });
}

async function revokeEach(
  context: ActionContext,
  active: VaultNode,
  items: readonly ListedToken[],
): Promise<readonly FailureError[]> {
  return await forEachToken(context, items, async ({ accessor }) => {
    try {
      await revokeToken(context, active, accessor);
      return [];
    } catch (error) {
      if (context.signal.aborted || !(error instanceof FailureError)) throw error;
      return error.reason === "not-found" ? [] : [error];
    }
  });
}

/**
 * One token at a time, to spare the leader. While audit is slow (20 s per request) that would take an hour, so many are
 * sent at once.
 */
async function forEachToken<T>(
  { isAuditSlow }: ActionContext,
  items: readonly ListedToken[],
  task: (item: ListedToken) => Promise<readonly T[]>,
): Promise<readonly T[]> {
  return (await pMap(items, task, { concurrency: isAuditSlow === true ? MAX_REVOKED / 2 : 1 })).flat();
}

/** With these reasons, the server has certainly revoked nothing. */
const NO_EFFECT_REASONS: readonly FailureReason[] = ["denied", "rate-limited", "refused", "sealed", "standby"];

function isUnclear({ reason }: FailureError): boolean {
  return !NO_EFFECT_REASONS.includes(reason);
}

/** The approved list was checked just before the call, but its file may have been deleted or replaced since. */
async function requireList(context: ActionContext, name: string): Promise<RevocationList> {
  const list = await findRevocationList(context, name);
  if (list === undefined)
    throw refusedCall(`cannot revoke the list ${name}: it does not exist any more; create it again`);
  requireApproved(context, { fact: "list", field: "digest" }, list.digest, `the list ${name}`);
  return list;
}

function named(items: readonly ListedToken[]): string {
  const names = items.map(({ id, displayName }) => `${id} "${displayName}"`);
  return shortList(names, SHOWN);
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
