import { it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { autoUnsealOf, startKms } from "./auto-unsealed.ts";
import { startDrill } from "./drill-fixture.ts";
import { sealUnderAttack } from "./seal-under-attack.ts";

jest.setTimeout(300_000);

describeOnBoth(["vault", "openbao", "openssl"], "emergency-seal on a real cluster", (product) => {
  it("notices that one of five nodes unseals itself", async () => {
    await using kms = await startKms(product);
    // The second seal needs a leader, and the run waits 15 s for one. After a restart, Vault's own timing takes longer.
    await using fixture = await startDrill({ product, nodes: 5, seal: autoUnsealOf(kms), multiplier: 2 });

    await sealUnderAttack(fixture, { name: "five-auto-unseal", words: "5 nodes, auto-unseal", itself: true });
  });
});
