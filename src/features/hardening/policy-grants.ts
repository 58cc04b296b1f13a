import { mergeCapabilities, parsePolicy } from "../../diagnosis/policies/parse-policy.ts";

/** The capabilities that one policy grants on one path pattern. */
export type Grant = { readonly path: string; readonly capabilities: readonly string[] };

/** Undefined if the text is no ACL policy. */
export function grantsOf(source: string): readonly Grant[] | undefined {
  const stanzas = parsePolicy(source)?.stanzas;
  if (stanzas === undefined) return undefined;
  return [...Map.groupBy(stanzas, ({ path }) => path)]
    .map(([path, alike]) => ({ path, capabilities: mergeCapabilities(alike) }))
    .filter(({ capabilities }) => !capabilities.includes("deny"));
}
