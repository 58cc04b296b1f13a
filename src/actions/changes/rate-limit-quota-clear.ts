import { z } from "zod";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { quotaDeletion, type RateLimitQuota } from "../../vault/endpoints/quotas.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition } from "../action.ts";
import { tolerateSlowAudit } from "../shared/audit.ts";
import { changeCall, orUnknown } from "../shared/calls.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions, readPermittedPrecondition } from "../shared/preconditions.ts";
import { describeQuota, QUOTA_POLICY, QuotaName, quotaValue, readQuota } from "../shared/quotas.ts";

const NAME = "vault.rate-limit-quota-clear";

const action = defineAction({
  name: NAME,
  summary: "Remove a rate-limit quota",
  danger: "reversible",
  effect: "idempotent",
  input: z.strictObject({ name: QuotaName.describe("The quota's name below `sys/quotas/rate-limit`. It must exist.") }),
  output: z.object({ name: z.string().describe("The name of the quota that was removed.") }),
  policy: QUOTA_POLICY,
  grants: [{ path: "sys/quotas/rate-limit/*", capabilities: ["delete"] }],
  explain: ({ name }) => ({
    call: `DELETE sys/quotas/rate-limit/${name} on the active node`,
    cost: `Requests that ${name} rejected are accepted again, all at once.`,
    proof: `sys/quotas/rate-limit no longer lists ${name}.`,
  }),
  preconditions: async (context, { name }) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, name)),
  perform: async (context, { name }) => {
    const active = await readActive(context);
    await active.change(quotaDeletion(name), changeCall(context));
    return { name };
  },
  manualCommand: async (context, { name }) => await cliCommand(context, "delete", [`sys/quotas/rate-limit/${name}`]),
  probe: async (context, { name }) =>
    await orUnknown(context, async () => {
      const active = await readActive(context);
      const found = await readQuota(context, active, name);
      if (found === undefined) return { verdict: "done", evidence: `${active.name} lists no quota ${name}` };
      return { verdict: "not-done", evidence: `the quota ${name} on ${active.name} is ${describeQuota(found)}` };
    }),
  verifyWithinMs: 10_000,
});

/** Vault also returns 204 if no quota has this name. */
export const rateLimitQuotaClear = tolerateSlowAudit(action);

async function readFacts(context: ActionContext, active: VaultNode, name: string): Promise<readonly Precondition[]> {
  const call: PolicyRule = { path: `sys/quotas/rate-limit/${name}`, capabilities: ["delete"] };
  const [current, permitted] = await Promise.all([
    readQuota(context, active, name),
    readPermittedPrecondition(context, active, [call], NAME),
  ]);
  return [currentFact(name, current), permitted];
}

function currentFact(name: string, current: RateLimitQuota | undefined): Precondition {
  const ok = current !== undefined;
  const text = ok ? `the quota ${name} is ${describeQuota(current)}` : `there is no quota ${name}`;
  return { name: "current", ok, value: quotaValue(current), text };
}
