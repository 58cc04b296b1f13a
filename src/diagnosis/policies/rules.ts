import type { Timestamp } from "../../lib/clock.ts";
import type { ParsedPolicy, Stanza } from "./parse-policy.ts";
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
  };

export function rulesOf(policies: readonly NamedPolicy[], identity: Identity, now: Timestamp): readonly Rule[] {
  return policies.flatMap((policy) =>
    policy.stanzas.map((stanza) => {
      const { path, ...unfilled } = fillTemplates(stanza.path, identity);
      const applies = (unfilled.missing ?? unfilled.unknown) === undefined && now <= stanza.expiresAt;
      return { ...stanza, ...unfilled, policy, pattern: policy.namespace + path, applies };
    }),
  );
}
