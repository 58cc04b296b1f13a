import { it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { startDrill } from "./drill-fixture.ts";
import { sealUnderAttack } from "./seal-under-attack.ts";

jest.setTimeout(300_000);

describeOnBoth(["vault", "openbao", "openssl"], "emergency-seal on a real cluster", (product) => {
  it("locks a leaked token out of each of three nodes", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });

    await sealUnderAttack(fixture, { name: "three-shamir", words: "3 nodes, Shamir 2 of 3", itself: false });
  });
});
