import { expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../support/real.ts";
import { FIRST_ROUND } from "./client-more-outages.ts";
import { mistakesIn, quotesOf, replayOutages } from "./client-replay.ts";

describeOnBoth(["vault", "openbao", "postgresql"], "more outages of clients", (product) => {
  it("shows the caller, the error and the change of each", async () => {
    await using resources = new AsyncDisposableStack();
    const plans = Object.entries(FIRST_ROUND).map(([name, outage], index) => ({
      name,
      outage,
      afterSeconds: 90 + 5 * index,
      retryMs: 2000,
    }));

    const { replays, falseAlarms } = await replayOutages(resources, product, plans);

    // The clients' success proves that each fault was the intended one.
    for (const { repair } of replays) await repair();
    expect(replays.flatMap((replay) => mistakesIn(quotesOf(replay), replay))).toEqual([]);
    expect([...falseAlarms]).toEqual([]);
    await waitFor("the clients' recovery", async () => replays.every(({ times }) => times.succeeded) || undefined);
  }, 480_000);
});
