import { inspect } from "node:util";
import { expect, it } from "@jest/globals";
import { systemTimers } from "../../../src/app/system.ts";
import { evaluateKmsKeys } from "../../../src/features/kms-keys/doctor.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createKmsKeyCollector } from "../../../src/features/kms-keys/collector.ts";
import type { Key } from "../../../src/features/kms-keys/key.ts";
import { readKey } from "../../../src/features/kms-keys/read.ts";
import { reportOn } from "../../../src/features/kms-keys/report.ts";
import { createKeyWatch } from "../../../src/features/kms-keys/watch.ts";
import { silentLogger, type LogFacts } from "../../../src/lib/logger.ts";
import { serveHttp } from "../../backup/fault-server.ts";
import { evaluateSketch } from "../../diagnosis/cluster-state.ts";
import { fakeCluster } from "../../exporter/cluster-fixture.ts";
import { outcomeOf } from "../../exporter/scrape.ts";

/** How each fault shows in the metrics and the log, and to `doctor`. No two are alike. */
const FAULTS = {
  disabled: { label: "state", value: "disabled", level: "problem" },
  "pending-deletion": { label: "state", value: "pending-deletion", level: "problem" },
  missing: { label: "reason", value: "not-found", level: "problem" },
  denied: { label: "reason", value: "denied", level: "warning" },
  throttled: { label: "reason", value: "rate-limited", level: "warning" },
  unreachable: { label: "reason", value: "unreachable", level: "warning" },
} as const;

export type KeyFault = keyof typeof FAULTS;

/** `forbidden` means that the key is enabled, and that sealwatch may describe it but not use it. */
export type Situation = KeyFault | "enabled" | "forbidden";

type Provider = {
  /** A key in this situation, with `roundTrip: true` where the provider has one. */
  readonly keyThatIs: (situation: Situation) => Promise<Key>;
  /** The situations that this provider does not have, or that its test server cannot simulate. */
  readonly never?: readonly Situation[];
  readonly hasRoundTrip?: boolean;
  /** Secrets that must not appear in any output. Strings that contain `canary` are checked anyway. */
  readonly secrets?: () => readonly string[];
};

/** The faults that every KMS provider must distinguish, in the check, the log, `doctor` and the metrics. */
export function kmsContract({ keyThatIs, never = [], hasRoundTrip = true, secrets = () => [] }: Provider): void {
  const see = async (situation: Situation) => {
    const seen = await watchOnce(await keyThatIs(situation));
    const everything = inspect(seen, { depth: null, maxStringLength: null });
    expect(everything).not.toMatch(/canary/iu);
    expect(secrets().filter((secret) => everything.includes(secret))).toHaveLength(0);
    return seen;
  };

  it("finds an enabled key, and has nothing to log or to fix", async () => {
    const { report, log, verdict, metrics } = await see("enabled");

    const roundTrip = hasRoundTrip ? "worked" : "not-tried";
    expect(report).toMatchObject({ condition: "enabled", roundTrip, command: undefined });
    expect([log, verdict?.level, metrics.reason]).toEqual([[], "ok", undefined]);
    expect(metrics.samples).toContain('state="enabled"} 1');
  });

  const faults = (Object.keys(FAULTS) as KeyFault[]).filter((fault) => !never.includes(fault));
  it.each(faults)("distinguishes %s from every other fault, in every output", async (fault) => {
    const { report, log, verdict, metrics } = await see(fault);

    const { label, value, level } = FAULTS[fault];
    expect(report).toMatchObject({ condition: fault, roundTrip: "not-tried" });
    expect(report.command !== undefined).toBe(label === "state");
    expect(report.deletionAt !== undefined).toBe(fault === "pending-deletion");
    expect(log).toEqual([expect.objectContaining({ [label]: value })]);
    expect(verdict).toMatchObject({
      level,
      seen: expect.stringMatching(/own identity and network; a node's may differ/u),
    });
    expect(metrics.samples.match(/(?:state|reason)="[^"]+"(?=\} 1$)/gmu)).toEqual([`${label}="${value}"`]);
  });

  if (never.includes("forbidden")) return;
  it("keeps a key enabled when sealwatch may not use it, and says that the round trip was denied", async () => {
    const { report, log, verdict, metrics } = await see("forbidden");

    expect(report).toMatchObject({ condition: "enabled", roundTrip: "failed" });
    expect([log, verdict?.level, metrics.reason]).toEqual([
      [expect.objectContaining({ reason: "denied" })],
      "warning",
      "denied",
    ]);
    expect(metrics.samples).toMatch(/^sealwatch_kms_key_round_trip_failure_info\{.*reason="denied"\} 1$/mu);
  });
}

async function watchOnce(key: Key) {
  const log: (LogFacts | undefined)[] = [];
  const logger = { ...silentLogger, warn: (_: string, facts?: LogFacts) => void log.push(facts) };
  const watch = createKeyWatch({ cluster: "prod", key, refreshMs: 3_600_000, timers: systemTimers, logger });
  watch.start();
  try {
    await waitFor("the key's first read", async () => watch.reading().description ?? watch.reading().failure);
  } finally {
    watch.stop();
  }
  const report = reportOn(key, watch.reading());
  const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "sealed" }] });
  const evaluation = evaluateSketch({ facts: { kmsKeys: { keys: [report], unread: undefined } } });
  const [verdict] = evaluateKmsKeys({ evaluation }, [report]);
  return {
    report,
    log,
    verdict,
    metrics: await outcomeOf(
      cluster,
      createKmsKeyCollector(async () => [watch]),
    ),
  };
}

export async function readOnce(key: Key) {
  const reading = await readKey(key, { timers: systemTimers, signal: new AbortController().signal, timeoutMs: 60_000 });
  return { ...reading, ...reportOn(key, reading) };
}

/** Returns a loopback address at which nothing listens, by starting a server and closing it again. */
export async function closedAddress(): Promise<string> {
  await using server = await serveHttp((response) => void response.end());
  return server.endpoint;
}
