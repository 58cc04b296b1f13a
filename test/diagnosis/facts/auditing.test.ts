import { expect, it } from "@jest/globals";
import type { FactReads } from "../../../src/diagnosis/facts/fact.ts";
import { auditing, classifyAuditError, readAudited, type AuditingStatus } from "../../../src/diagnosis/facts/audit.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { responseFailure } from "../../../src/vault/response-failure.ts";
import type { VaultNode } from "../../../src/vault/node.ts";

/** Polls a leader whose audited read takes `tookMs`. The poll waits 3 s for that read. */
async function resultAfter(tookMs: number, before?: Omit<AuditingStatus, "leader">, healthMs = 5) {
  return (await poll(tookMs, { before, healthMs })).answer;
}

/** `logins` is the number of logins that sealwatch has made. It is set only if sealwatch logs in by itself. */
async function poll(tookMs: number, { before, healthMs = 5, logins, anonymousMs = 2 }) {
  let now = 0;
  const read = async ({ token }, { timeoutMs }: { timeoutMs: number }) => {
    const ms = token === "none" ? anonymousMs : tookMs;
    now += Math.min(ms, timeoutMs);
    if (ms > timeoutMs) throw new FailureError({ reason: "timeout", retryable: true, message: "no answer" });
    if (token === "none") throw new FailureError({ reason: "denied", retryable: false, message: "no token" });
  };
  const reads = {
    timeoutMs: 7500,
    cluster: { node: () => ({ read }), authStats: logins === undefined ? undefined : () => ({ logins }) },
    observation: { at: 0 },
    clock: { now: () => now },
    active: async () => ({ name: "vault-0" }),
    auditedRead: async () =>
      await readAudited({ read } as unknown as VaultNode, { now: () => now }, { timeoutMs: 3000 }),
    everyProbe: async () => [{ node: { name: "vault-0" }, healthMs }],
    slowly: () => undefined,
  } as unknown as FactReads;
  return await auditing.read(reads, before && { at: 0, value: { leader: "vault-0", ...before } });
}

it.each([
  [999, "answered"],
  [1000, "slow"],
  [5000, "waits"],
])("calls a read of %d ms %s", async (tookMs, response) => {
  expect(await resultAfter(tookMs)).toBe(response);
});

it("does not blame auditing for a delay that an unaudited request has too", async () => {
  await expect(resultAfter(1200, undefined, 1100)).rejects.toMatchObject({ reason: "timeout" });
});

it.each([2, 3, 4])("does not blame auditing for the %d round trips of a new connection", async (trips) => {
  await expect(resultAfter(trips * 600 + 30, undefined, 600)).rejects.toMatchObject({ reason: "timeout" });
});

it("goes on calling reads slow until the one that outlasts this poll has ended", async () => {
  expect(await resultAfter(5000, { answer: "slow" })).toBe("slow");
  expect(await resultAfter(5000, { answer: "answered" })).toBe("waits");
});

it("does not take a slow login for a blocked device, and gives the login until a second poll", async () => {
  const first = await poll(5000, { logins: 0 });
  const second = await poll(5000, { logins: 0, before: first });

  expect([first, second].map(auditing.isFirst)).toEqual([true, false]);
  expect(second).toMatchObject({ answer: "answered", slowLogin: "lasting" });
});

it("finds a blocked device without a token, if that is why the login hangs", async () => {
  const status = await poll(5000, { logins: 0, anonymousMs: 5000 });

  expect([status.answer, auditing.isFirst(status)]).toEqual(["waits", false]);
});

it.each([
  [500, "internal error", "refused"],
  [500, "local node not active but active cluster node not found", undefined],
  [502, "Bad Gateway", undefined],
  [503, "overloaded, try again later", undefined],
  [503, "API access to this namespace has been locked by an administrator", undefined],
  [504, "Gateway Timeout", "never"],
])("takes the response %d %j for this sign of failing audit devices: %s", (statusCode, message, sign) => {
  const call = {
    method: "GET",
    path: "auth/token/lookup-self",
    nodeName: "vault-0",
    address: "http://a:8200",
  } as const;

  expect(
    classifyAuditError(responseFailure(call, { statusCode, headers: {}, text: "", body: { errors: [message] } })),
  ).toBe(sign);
});
