import { expect, it, jest } from "@jest/globals";
import { describeWith } from "../support/real.ts";
import { liveHealthily } from "./healthy-life.ts";

jest.setTimeout(600_000);

/** On a machine that is busy with other tests a restart of all nodes lasts so long that it is a problem. */
const itAlone = process.env["SEALWATCH_SLOW"] === undefined ? it.skip : it;

/* `node test/troubles/healthy-hour.ts vault` does the same for an hour. */
describeWith(["vault", "vault-previous", "prometheus", "alertmanager"], "a healthy cluster of HashiCorp Vault", () => {
  itAlone("raises no alert, whatever is done to it in its life", async () => {
    const { alerts, scrapes } = await liveHealthily({ product: "vault", minutes: 2, tell: () => {} });

    expect(alerts).toEqual([]);
    expect(scrapes).toBeGreaterThan(8);
  });
});
