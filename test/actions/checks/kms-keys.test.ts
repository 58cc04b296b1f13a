import { describe, expect, it } from "@jest/globals";
import { kmsKeys } from "../../../src/actions/checks/kms-keys.ts";
import type { KeyReading } from "../../../src/features/kms-keys/read.ts";
import { reportOn } from "../../../src/features/kms-keys/report.ts";
import type { FailureReason } from "../../../src/lib/failure.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { textWith } from "../../support/text-matchers.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const failing = (reason: FailureReason) => ({ reason, retryable: false, message: "cannot ask: why; advice" });
const ENABLED: KeyReading = { description: { state: "enabled", deletionAt: undefined } };

async function check(readings: Readonly<Record<string, KeyReading>>) {
  const reports = Object.entries(readings).map(([name, reading]) =>
    reportOn({ name, provider: "aws", id: `alias/${name}` }, reading),
  );
  const keyServices = { request: async () => await Promise.resolve(reports) };
  return await kmsKeys.read({ ...contextOf(createFakeCluster(["unreachable"])), services: { keyServices } }, {});
}

describe("the check of the keys that unseal", () => {
  it("says that it queried no KMS when no key is configured", async () => {
    expect(await check({})).toMatchObject({
      configured: false,
      state: "",
      says: textWith("prod", "no kmsKeys"),
    });
  });

  it("gives the worst key with its command, and reports every key and whose view this is", async () => {
    const deletionAt = Date.UTC(2027, 0, 2);
    const doomed: KeyReading = { description: { state: "pending-deletion", deletionAt, command: "aws kms cancel" } };

    expect(await check({ current: ENABLED, other: { failure: failing("denied") }, former: doomed })).toEqual({
      configured: true,
      state: "pending-deletion",
      provider: "aws",
      key: "former",
      key_id: "alias/former",
      deletion_time: "2027-01-02T00:00:00Z",
      round_trip: "not-tried",
      command: "aws kms cancel",
      says: textWith(
        "former (AWS KMS)",
        "pending deletion",
        "2027-01-02T00:00:00Z",
        "other (AWS KMS)",
        "unknown",
        "denied",
        "why; advice",
        "current (AWS KMS)",
        "enabled",
        "own identity",
      ),
    });
  });

  it("puts an enabled key whose round trip failed before one whose worked", async () => {
    const result = await check({
      good: { ...ENABLED, roundTrip: "worked" },
      bad: { ...ENABLED, roundTrip: failing("denied") },
    });

    expect(result).toMatchObject({ state: "enabled", key: "bad", round_trip: "failed" });
  });

  it.each<[FailureReason, string]>([
    ["not-found", "missing"],
    ["denied", "denied"],
    ["rate-limited", "throttled"],
    ["unreachable", "unreachable"],
    ["timeout", "unreachable"],
    ["sealed", "unavailable"],
    ["server-error", "unavailable"],
    ["invalid-answer", "unknown"],
  ])("calls a key that could not be read (%s) %s", async (reason, state) => {
    expect(await check({ unseal: { failure: failing(reason) } })).toMatchObject({ state, command: "" });
  });
});
