import { LowerCaseName } from "./sections/values.ts";

/** Vault generates a name of this form if its configuration has no `cluster_name`. Such a name is too hard to type. */
export const GENERATED_NAME = /^(?:vault|bao|openbao)-cluster-[0-9a-f]{8}$/u;

/** The server's `cluster_name` as a name for the configuration; undefined if it is generated or not a valid name. */
export function ownName(clusterName: string): string | undefined {
  const name = clusterName.toLowerCase();
  return GENERATED_NAME.test(name) || !LowerCaseName.safeParse(name).success ? undefined : name;
}
