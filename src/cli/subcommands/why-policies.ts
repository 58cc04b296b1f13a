import { systemClock } from "../../app/system.ts";
import { barePath } from "../../audit-log/record-filter.ts";
import { loadImplicitConfig } from "../../config/load.ts";
import { explainPath } from "../../diagnosis/why/explain-path.ts";
import { Lookups } from "../../diagnosis/why/lookups.ts";
import { findSecret } from "../../lib/secret.ts";
import { namespacePath } from "../../vault/endpoints/namespaces.ts";
import { tokenLookupSelf } from "../../vault/endpoints/tokens.ts";
import { EXIT, reportFindings } from "../io.ts";
import type { Cli } from "../options.ts";
import { onActiveNode } from "../on-active-node.ts";
import { renderEntry } from "../reports/render-why.ts";

type Options = {
  readonly policies: string;
  readonly query: string;
  readonly operation?: string;
  readonly json: boolean;
};

const MAX_POLICIES = 30;

/** `sealwatch why --policies`. It reads no configuration file, so that it can only use the person's own Vault token. */
export async function whyPolicies({ io, env, signal }: Cli, options: Options): Promise<number> {
  const { operation = "read", json } = options;
  // Also accept the list as `vault token lookup` prints it, or as a JSON array.
  const policies = [...new Set(options.policies.toLowerCase().split(/[\s,"'[\]]+/u))].filter(Boolean);
  const path = barePath(options.query.trim()).replace(/\?.*/u, "");
  const loading = await loadImplicitConfig({ env });
  const mistake =
    loading === undefined ? "--policies needs a Vault server; set VAULT_ADDR or BAO_ADDR" : findMistake(policies, path);
  if (mistake !== undefined) io.err(`sealwatch why: ${mistake}`);
  if (loading?.ok === false) reportFindings(io, loading.findings, false);
  const config = loading?.ok ? loading.config.clusters[0] : undefined;
  if (mistake !== undefined || config === undefined) return EXIT.badInput;
  const answer = await onActiveNode({ config, env }, signal, async (node) => {
    const { hasVaultOnlyKeys, version } = await node.health({ signal });
    const question = { namespace: namespacePath(config.namespace), path, operation, policies };
    const context = { now: systemClock.now(), version, product: hasVaultOnlyKeys ? "vault" : "openbao" } as const;
    const result = await new Lookups(systemClock).resolve(
      (lookup) => explainPath(question, { ...context, lookup }),
      async (endpoint) => await node.read(endpoint, { signal }),
      "person",
    );
    // This lookup throws if the token is missing or expired, so that this is not reported as a missing permission.
    if (result.verdict === "unread") await node.read(tokenLookupSelf, { signal });
    return result;
  });
  const report = { ...answer, stanza: answer.stanza ?? null };
  for (const line of json ? [JSON.stringify(report, undefined, 2)] : renderEntry(answer)) io.out(line);
  return answer.verdict === "allowed" ? EXIT.fine : EXIT.failed;
}

function findMistake(policies: readonly string[], path: string): string | undefined {
  if (path === "") return "--policies needs a path, as in: sealwatch why --policies default,shop secret/shop/db";
  if ([path, ...policies].some((text) => findSecret(text) !== undefined))
    return "that looks like a secret, so rotate it";
  if (policies.includes("root"))
    return "the policy root allows every request; name the policies of the token that is denied";
  return policies.length > 0 && policies.length <= MAX_POLICIES
    ? undefined
    : `--policies takes 1 to ${MAX_POLICIES} names, such as default,shop`;
}
