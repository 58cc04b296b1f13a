import { expect, it } from "@jest/globals";
import { createDiagnosis, createDiagnosisMemory, DIAGNOSIS_NATIVE } from "../../src/diagnosis/diagnosis.ts";
import { pollUntilDecided } from "../../src/diagnosis/poll-until-decided.ts";
import { auditDeviceBlocks } from "../../src/diagnosis/problems/audit-device-blocks.ts";
import { slowRequests } from "../../src/diagnosis/problems/slow-requests.ts";
import { createReads } from "../../src/exporter/cluster-reads.ts";
import { wait } from "../../src/lib/clock.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { tokenLookupSelf } from "../../src/vault/endpoints/tokens.ts";
import type { VaultNode } from "../../src/vault/node.ts";
import { fakeCluster } from "../exporter/cluster-fixture.ts";
import { createManualTime } from "../runs/runner/manual-time.ts";

/** The audited read takes `firstMs` at the first poll, and `laterMs` from then on. */
async function diagnose(firstMs: number, laterMs: number) {
  const { clock, timers, advance } = createManualTime();
  const { signal } = new AbortController();
  const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "active" }] });
  const { read: readAtOnce } = cluster.node("vault-0");
  let looks = 0;
  const read: VaultNode["read"] = async (endpoint, call) => {
    if (endpoint.path === tokenLookupSelf.path) {
      const [tookMs, timeoutMs = Infinity] = [looks === 1 ? firstMs : laterMs, call?.timeoutMs];
      await wait(Math.min(tookMs, timeoutMs), timers, signal);
      if (tookMs > timeoutMs) throw new FailureError({ reason: "timeout", retryable: true, message: "no answer" });
    }
    return await readAtOnce(endpoint, call);
  };
  Object.assign(cluster.node("vault-0"), { read });
  const diagnosis = createDiagnosis(createDiagnosisMemory(), [auditDeviceBlocks, slowRequests]);
  const poll = async () => {
    looks += 1;
    return await diagnosis.poll(createReads(cluster, { clock, signal, timeoutMs: 5500, native: DIAGNOSIS_NATIVE }));
  };

  const deciding = pollUntilDecided(poll, { clock, timers, signal });
  await advance(0);
  for (let second = 0; second < 20; second++) await advance(1000);
  return { problems: (await deciding).problems.map(({ name }) => name), looks };
}

it.each([
  [10, 10, [], 1],
  [1500, 1500, ["slow-requests"], 2],
  [3000, 3000, ["slow-requests"], 2],
  [7000, 7000, ["slow-requests"], 2],
  [20_000, 20_000, ["audit-device-blocks"], 2],
  [Infinity, Infinity, ["audit-device-blocks"], 2],
  [Infinity, 10, [], 2],
])("takes audited reads of %d ms and then %d ms for %j, in %d polls", async (firstMs, laterMs, problems, looks) => {
  expect(await diagnose(firstMs, laterMs)).toEqual({ problems, looks });
});
