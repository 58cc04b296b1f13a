import { it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { AUTO_UNSEALED, autoUnsealOf, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { startDrill } from "./drill-fixture.ts";
import { sealUnderAttack } from "./seal-under-attack.ts";

jest.setTimeout(300_000);

describeOnBoth(["vault", "openbao", "openssl"], "emergency-seal on a real cluster", (product) => {
  it("locks a leaked token out of each of five nodes", async () => {
    await using fixture = await startDrill({ product, nodes: 5, seal: { type: "shamir", shares: 5, threshold: 3 } });

    await sealUnderAttack(fixture, { name: "five-shamir", words: "5 nodes, Shamir 3 of 5", itself: false });
  });

  it("notices that one of three nodes unseals itself", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);

    await sealUnderAttack(fixture, { name: "three-transit", words: AUTO_UNSEALED, itself: true });
  });

  it("notices that one of five nodes unseals itself", async () => {
    await using kms = await startKms(product);
    await using fixture = await startDrill({ product, nodes: 5, seal: autoUnsealOf(kms) });

    await sealUnderAttack(fixture, { name: "five-auto-unseal", words: "5 nodes, auto-unseal", itself: true });
  });
});
