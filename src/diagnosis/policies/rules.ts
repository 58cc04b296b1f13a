import type { Timestamp } from "../../lib/clock.ts";
import { EMPTY_STANZA, type ParsedPolicy, type Stanza } from "./parse-policy.ts";
import { selectStanzas } from "./select-stanzas.ts";
import { fillTemplates, type FilledPath, type Identity } from "./templates.ts";

/** `namespace` is empty for the root namespace, and otherwise ends in a slash. */
export type NamedPolicy = ParsedPolicy & { readonly name: string; readonly namespace: string };

/** A stanza as it applies to one token. */
export type Rule = Stanza &
  Omit<FilledPath, "path"> & {
    readonly policy: NamedPolicy;
    /** With the policy's namespace, and with the templates filled in as far as they are known. */
    readonly pattern: string;
    /** The rule certainly applies to this token. */
    readonly applies: boolean;
    /** The rule stands for a policy with more rules for the path than sealwatch evaluates. */
    readonly isTooMany?: true;
  };

/** Given a `path` with its namespace, most rules of a large policy that do not concern that path are left out. */
export function rulesOf(
  policies: readonly NamedPolicy[],
  identity: Identity,
  now: Timestamp,
  path?: string,
): readonly Rule[] {
  return policies.flatMap((policy): readonly Rule[] => {
    const stanzas = path === undefined ? policy.stanzas : selectStanzas(policy.stanzas, path);
    if (stanzas === undefined)
      return [{ ...EMPTY_STANZA, policy, pattern: "*", applies: false, unknown: "", isTooMany: true }];
    return stanzas.map((stanza) => {
      const { path: filled, ...unfilled } = fillTemplates(stanza.path, identity);
      const applies = (unfilled.missing ?? unfilled.unknown) === undefined && now <= stanza.expiresAt;
      return { ...stanza, ...unfilled, policy, pattern: policy.namespace + filled, applies };
    });
  });
}
