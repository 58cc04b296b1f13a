import { describe, expect, it } from "@jest/globals";
import type { ServerProduct } from "../../src/demo/openbao/openbao.ts";
import { findBinary, requireBinary } from "./binaries.ts";
import type { Tool } from "./binaries.ts";
import { tierOf } from "./tiers.ts";

export const PRODUCTS = { vault: "Vault", openbao: "OpenBao" } as const;

/** A suite that needs real programs. Without one it is skipped with the reason, or fails if `SEALWATCH_REQUIRE=all`. */
export function describeWith(needs: readonly Tool[], title: string, suite: () => void): void {
  const external = needs.filter((tool) => tool !== "openssl");
  if (external.length > 0 && tierOf(expect.getState().testPath ?? "") === "unit")
    throw new Error(`npm test cannot use ${external.join(", ")}; call this file *.core.test.ts or *.slow.test.ts`);
  const missing = needs.filter((tool) => findBinary(tool) === undefined);
  const [register, why] =
    missing.length === 0 ? [describe, ""] : [describe.skip, ` (left out: no ${missing.join(", ")})`];
  register(title + why, suite);
  if (process.env["SEALWATCH_REQUIRE"] === "all")
    for (const tool of missing) it(`${title} finds ${tool}`, () => void requireBinary(tool));
}

/** The same suite once for each product. `needs` lists the programs of both, and neither suite waits for those of the other. */
export function describeOnBoth(needs: readonly Tool[], title: string, suite: (product: ServerProduct) => void): void {
  describeWith(without(needs, "openbao"), `${PRODUCTS.vault}: ${title}`, () => suite("vault"));
  describeWith(without(needs, "vault"), `${PRODUCTS.openbao}: ${title}`, () => suite("openbao"));
}

function without(needs: readonly Tool[], other: ServerProduct): readonly Tool[] {
  return needs.filter((tool) => !tool.startsWith(other));
}
