import { expect, it } from "@jest/globals";
import { SHARED_ID } from "../../../src/diagnosis/audit/failure-cause.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../support/real.ts";
import { leaseEndsWithToken, newestVersionDeleted, secretIdExpires, staleBindPassword } from "./client-outages.ts";
import { isAbout, mistakesIn, quotesOf, replayOutages } from "./client-replay.ts";
import { readCard, readPage } from "./client-screens.ts";

/** Each outage hits one caller that retries every second, and one that retries every 30 s. */
const PLANS = [
  { outage: secretIdExpires, fast: "batch", slow: "nightly" },
  { outage: leaseEndsWithToken, fast: "ledger", slow: "invoices" },
  { outage: newestVersionDeleted, fast: "checkout", slow: "basket" },
  { outage: staleBindPassword, fast: "employee", slow: "contractor" },
].flatMap(({ outage, fast, slow }, index) => [
  { outage, name: fast, afterSeconds: 75 + 8 * index, retryMs: 1000 },
  { outage, name: slow, afterSeconds: 95 + 4 * index, retryMs: 30_000 },
]);

describeOnBoth(["vault", "openbao", "postgresql", "slapd"], "outages of clients", (product) => {
  it("shows the caller, the error and the change of each on the first screen, until it is repaired", async () => {
    await using resources = new AsyncDisposableStack();
    // OpenBao has no built-in LDAP.
    const plans = PLANS.filter(({ outage }) => product === "vault" || outage !== staleBindPassword);

    const { fixture, replays, falseAlarms, observe } = await replayOutages(resources, product, plans);

    expect(replays.flatMap((replay) => mistakesIn(quotesOf(replay), replay))).toEqual([]);
    expect(
      replays.filter(
        ({ times, retryMs }) => Number(times.shown) - Number(times.failed) > (retryMs > 1000 ? 100_000 : 60_000),
      ),
    ).toEqual([]);
    const open = new Set(replays);
    while (open.size > 0) {
      const first = await waitFor(
        "an outage on every first screen",
        async () => {
          await observe();
          // Other failures are quoted below the next action.
          const screens = [await readCard(fixture), await fixture.terminal("status")].map((screen) =>
            screen.replace(/(?:Next:|NEXT ).*/su, ""),
          );
          const shown = [...open].find((replay) => screens.every((screen) => mistakesIn(screen, replay).length === 0));
          if (shown === undefined) throw new Error(screens.join("\n\n"));
          expect(await readPage(fixture)).toContain(shown.name);
          return shown;
        },
        { timeoutMs: 30_000, everyMs: 3000 },
      );
      const ids = first.failure?.ids.filter((id) => !id.startsWith(SHARED_ID)) ?? [];
      await first.repair();
      open.delete(first);
      await waitFor(
        `the recovery of ${first.name}`,
        async () => {
          const { audit } = await observe();
          expect(audit?.failures.filter((failure) => isAbout(failure, first))).toEqual([]);
          expect(audit?.recovered).toEqual(expect.arrayContaining([...ids]));
          return first.times.succeeded;
        },
        { timeoutMs: 100_000, everyMs: 2000 },
      );
    }
    expect([...falseAlarms]).toEqual([]);
    expect((await observe()).problems.filter(({ name }) => /^(?:mount|clients?)-/u.test(name))).toEqual([]);
  }, 900_000);
});
