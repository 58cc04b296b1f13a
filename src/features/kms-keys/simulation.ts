import type { KmsKeyReader } from "../../actions/services.ts";
import { TEST_START } from "../../runbook-test/environment/test-environment.ts";
import type { Simulate } from "../feature.ts";
import type { KeyState, Provider } from "./key.ts";
import type { KeyReading } from "./read.ts";
import { reportOn } from "./report.ts";
import type { Timestamp } from "../../lib/clock.ts";
import type { Failure, FailureReason } from "../../lib/failure.ts";
import type { KeyCondition } from "../../vocabulary/key-condition.ts";
import type { KeySetting } from "./test-keys.ts";

export const simulate: Simulate = ({ kmsKey: first }, { environment: { name, cluster } }) => {
  const current = (): KeySetting | undefined =>
    cluster.changes.reduce((before, { kmsKey }) => (kmsKey ? { ...before, ...kmsKey } : before), first);
  const keyServices = simulatedKms(current, TEST_START);
  return {
    sources: () => ({ keys: async (deadline) => await keyServices.request(name, deadline) }),
    services: { keyServices },
  };
};

/** Reports one key, `unseal`, in the state that the test currently sets; no key while it sets none. */
export function simulatedKms(current: () => KeySetting | undefined, testStart: Timestamp): KmsKeyReader {
  return {
    request: async () => {
      const setting = current();
      if (setting === undefined) return await Promise.resolve([]);
      const { provider = "aws" } = setting;
      return [reportOn({ name: "unseal", provider, id: "vault-unseal" }, readingOf(setting, provider, testStart))];
    },
  };
}

const WEEK_MS = 7 * 86_400_000;

const REASONS: Readonly<Record<Exclude<KeyCondition, KeyState>, FailureReason>> = {
  missing: "not-found",
  denied: "denied",
  throttled: "rate-limited",
  unreachable: "unreachable",
  unknown: "invalid-answer",
};

function readingOf({ state = "enabled", roundTrip }: KeySetting, provider: Provider, start: Timestamp): KeyReading {
  const command = provider === "pkcs11" ? undefined : `echo the command of ${provider} for a key that is ${state}`;
  switch (state) {
    case "enabled": {
      const description = { state, deletionAt: undefined };
      if (roundTrip === undefined || roundTrip === "not-tried") return { description };
      return { description, roundTrip: roundTrip === "worked" ? roundTrip : failure("encrypt with", "denied") };
    }
    case "disabled":
      return { description: { state, deletionAt: undefined, command } };
    case "pending-deletion":
      return { description: { state, deletionAt: start + WEEK_MS, command } };
    case "unavailable":
      return { description: { state, deletionAt: undefined } };
    default:
      return { failure: failure("read the state of", REASONS[state]) };
  }
}

function failure(task: string, reason: FailureReason): Failure {
  return { reason, retryable: false, message: `cannot ${task} key unseal: ${reason}, as the test says` };
}
