import { expect, it } from "@jest/globals";
import { gaugesWithHost } from "../../../src/diagnosis/problems/gauges-with-host.ts";
import { found } from "../cluster-state.ts";

it("shows how a gauge is called", () => {
  const named = (host: string | undefined) => ({ facts: { gaugeNames: { leader: "vault-0", host } } });

  expect(found(gaugesWithHost, named("vm_1"))).toEqual([["vault-0", "vault_vm_1_core_active"]]);
  expect(found(gaugesWithHost, named(undefined))).toEqual([]);
});
