import { expect, it } from "@jest/globals";
import { clocksApart } from "../../../src/diagnosis/problems/clocks-apart.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found } from "../cluster-state.ts";

it("is reported when nodes differ, and not when sealwatch's own clock is wrong", () => {
  const skewed = (seconds: number) => ({ view: { clockSkewSeconds: seconds } });

  expect(found(clocksApart, { nodes: { "vault-1": skewed(-40) } })).toEqual([
    ["", textWith("vault-0 0 s, vault-1 -40 s, vault-2 0 s")],
  ]);
  expect(found(clocksApart, { only: ["vault-0"], nodes: { "vault-0": skewed(60), "vault-1": skewed(59) } })).toEqual(
    [],
  );
});
