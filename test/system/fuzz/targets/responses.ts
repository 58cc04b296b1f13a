import assert from "node:assert/strict";
import { expose } from "../../../../src/exporter/expose.ts";
import { createCollectors } from "../../../../src/exporter/registry.ts";
import { scrapeFamilies } from "../../../../src/exporter/scrape-families.ts";
import { fakeCluster } from "../../../exporter/cluster-fixture.ts";
import { scrape } from "../../../exporter/scrape.ts";
import { SYSTEM_RESPONSES } from "../../../exporter/system-responses.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateJson } from "../mutate.ts";

const DICTIONARY = ["/", "*", "+", "1.5s", "2h0m0s", "2026-01-01T00:00:00Z", "https://", "{{", "data", "keys"];
const ENTERPRISE = { hasVaultOnlyKeys: true, enterprise: true, version: "2.0.4+ent" };

/** A damaged response of Vault's API is read or refused by each collector, and the scrape is still served. */
export const responses = fuzzerOf({
  make: (dice) => {
    const [path, body] = dice.pick(Object.entries(SYSTEM_RESPONSES));
    return { answers: { [path]: mutateJson(dice, body, DICTIONARY) }, health: dice.pick([{}, ENTERPRISE]) };
  },
  read: async ({ answers, health }) => {
    const seal = { type: "awskms", recoverySeal: true };
    const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "active", health, seal }], answers });
    const outcomes = await scrape(cluster, createCollectors({ backups: [] }), { timeoutMs: 60_000 });
    const failures = outcomes.flatMap(({ failure }) => failure ?? []);
    // An exception that no reader expected has this reason.
    assert.deepEqual(
      failures.filter(({ reason }) => reason === "server-error"),
      [],
    );
    await expose(scrapeFamilies([cluster], outcomes, { of: () => 0 }));
    return failures.length === 0;
  },
});
