import { LowerCaseName } from "./sections/values.ts";

/** Vault makes up such a name if its configuration has none. No one could type it at night. */
export const GENERATED_NAME = /^(?:vault|bao|openbao)-cluster-[0-9a-f]{8}$/u;

/** The server's `cluster_name` as a name for the configuration; undefined if it does not suit. */
export function ownName(clusterName: string): string | undefined {
  const name = clusterName.toLowerCase();
  return GENERATED_NAME.test(name) || !LowerCaseName.safeParse(name).success ? undefined : name;
}
