import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { AUTO_UNSEALED, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { pathOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { restartStandbys } from "./restart-standbys.ts";

jest.setTimeout(300_000);

describeOnBoth(["vault", "openbao", "openssl"], "restart-standbys on a real cluster", (product) => {
  it("with auto-unseal: asks for no key share, and the leader stays", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const { name, pid } = await fixture.cluster.activeNode();

    const carried = await restartStandbys(fixture);

    expect(carried.ended.run).toMatchObject({ result: "resolved" });
    expect(pathOf(carried.ended).filter((step) => /[.](?:proof|unseal)$/u.test(step))).toEqual([
      "each[0].proof",
      "each[1].proof",
    ]);
    expect(await fixture.cluster.activeNode()).toMatchObject({ name, pid });
    await endDrill(fixture, carried, {
      name: "restart-standbys-auto-unseal",
      fault: "none",
      cluster: AUTO_UNSEALED,
      begun: "/vault runbook",
      verified: "the same process is the active node",
    });
  });
});
