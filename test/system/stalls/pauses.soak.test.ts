import { it, jest } from "@jest/globals";
import { describeOnBoth } from "../../support/real.ts";
import { expectNoBlame } from "./paused-program.ts";

jest.setTimeout(1_800_000);

describeOnBoth(["vault", "openbao", "openssl", "prometheus"], "a healthy cluster (P20)", (product) => {
  it("has no problem, alert or incident while serve and status are paused 100 times each", async () => {
    await expectNoBlame(product, 100);
  });
});
