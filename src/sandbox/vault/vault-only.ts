import type { SimulatedAnswer } from "./answers.ts";
import type { Route } from "./route.ts";

/** A path that only Vault has and for which it wants no token; `openbao` is what OpenBao says there. */
export type VaultOnly = Pick<Route, "major" | "method" | "path" | "onStandby" | "answer"> & {
  readonly openbao: SimulatedAnswer;
};

/** Makes the routes of a path that only Vault has, one for each product. */
export function vaultOnly({ openbao, ...route }: VaultOnly): readonly Route[] {
  const { method, path } = route;
  return [
    { ...route, product: "vault" },
    { method, path, product: "openbao", onStandby: "local", answer: () => openbao },
  ];
}
