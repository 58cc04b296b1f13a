import { z } from "zod";
import { formatIsoTime } from "../../lib/iso-time.ts";
import { KEY_CONDITIONS, OWN_IDENTITY_NOTE } from "../../vocabulary/key-condition.ts";
import type { KeyReport } from "../../vocabulary/key-report.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";

/** Queries each KMS now. Does not call the cluster, so it also works when every node is sealed or gone. */
export const kmsKeys = defineCheck({
  name: "kms.keys",
  summary: "Ask the KMS about the auto-unseal keys",
  input: z.strictObject({}),
  output: z.object({
    configured: z.boolean().describe("The cluster has `kmsKeys` in the configuration."),
    state: z
      .enum([...KEY_CONDITIONS, ""])
      .describe(
        "The state of the worst key, in this order; empty if none is configured. `unavailable`: the key cannot be used for another cause, or its service is sealed or fails. `unreachable`, `throttled` and `denied` are about sealwatch, not about the nodes.",
      ),
    provider: z.string().describe("That key's provider: `aws`, `gcp`, `azure`, `transit` or `pkcs11`."),
    key: z.string().describe("That key's name in the configuration."),
    key_id: z.string().describe("What its service calls it."),
    deletion_time: z.string().describe("When its service will destroy it, in UTC; empty if no time is set."),
    round_trip: z
      .enum(["worked", "failed", "not-tried"])
      .describe("Whether it encrypted and decrypted; tried only for an enabled key with `roundTrip: true`."),
    says: z.string().describe("What was seen of each key, the worst first, and that a node may see otherwise."),
    command: z
      .string()
      .describe("The provider's command that enables that key or cancels its deletion; empty if there is none."),
  }),
  sentence: (result) =>
    result.configured ? asSentence(result.says) : "Not checked: no KMS key is configured under `kmsKeys`.",
  policy: [],
  // Longer than the KMS timeout, so that a hanging KMS is `unreachable` and does not fail the step.
  readWithinMs: 30_000,
  read: async ({ cluster, services, signal }) => {
    const reports = (await services.keyServices?.request(cluster.name, { signal })) ?? [];
    const sorted = reports.toSorted(worstFirst);
    const [worst] = sorted;
    if (worst === undefined) {
      const says = `sealwatch checked no KMS, because ${cluster.name} has no kmsKeys in its configuration.`;
      return { ...NO_KEY, says };
    }
    return {
      configured: true,
      state: worst.condition,
      provider: worst.provider,
      key: worst.name,
      key_id: worst.id,
      deletion_time: worst.deletionAt === undefined ? "" : formatIsoTime(worst.deletionAt),
      round_trip: worst.roundTrip,
      says: [...sorted.map(({ says }) => says), OWN_IDENTITY_NOTE].join(" "),
      command: worst.command ?? "",
    };
  },
});

const NO_KEY = {
  configured: false,
  state: "",
  provider: "",
  key: "",
  key_id: "",
  deletion_time: "",
  round_trip: "not-tried",
  command: "",
} as const;

const ROUND_TRIPS: readonly KeyReport["roundTrip"][] = ["failed", "not-tried", "worked"];

function worstFirst(one: KeyReport, other: KeyReport): number {
  return (
    KEY_CONDITIONS.indexOf(one.condition) - KEY_CONDITIONS.indexOf(other.condition) ||
    ROUND_TRIPS.indexOf(one.roundTrip) - ROUND_TRIPS.indexOf(other.roundTrip)
  );
}
