import { describe, expect, it } from "@jest/globals";
import { Secret } from "../../../src/lib/secret.ts";
import type { Identity } from "../../../src/people/access/identity.ts";
import type { RefreshedGrant } from "../../../src/people/identity/oidc-client.ts";
import { createProviderCheck } from "../../../src/people/identity/provider-check.ts";
import { SESSION_KEYS } from "../../../src/people/identity/session-records.ts";
import { createMemory } from "./session-memory.ts";

const BOB: Identity = { via: "oidc", sub: "1", subject: "bob", claims: [{ value: "approvers" }] };
const admission = { credential: "c", roleSources: [] };
const SESSION = { id: "s1", identity: BOB, expiresAt: Number.MAX_SAFE_INTEGER, admission, loadedAt: 0 };

const GRANT: RefreshedGrant = {
  idToken: new Secret("id"),
  refreshToken: new Secret("canary-second"),
  readUserinfo: async () => ({ groups: ["approvers"] }),
};

const down = async (): Promise<never> => await Promise.reject(new Error("the provider is down"));

async function start(respond: () => Promise<RefreshedGrant | undefined>) {
  const { memory, texts } = createMemory();
  const sent: string[] = [];
  let now = 0;
  const { keep, check } = createProviderCheck({
    memory,
    clock: { now: () => now },
    readKey: async () => new Secret("k".repeat(32)),
    refresh: async (token) => {
      sent.push(token.reveal());
      return await respond();
    },
    // Like the real one, it tolerates a failure of the userinfo endpoint.
    verify: async (_token, readUserinfo) =>
      (await readUserinfo().catch(() => undefined))?.["groups"] === undefined ? { ...BOB, claims: [] } : BOB,
  });
  await keep(SESSION.id, new Secret("canary-first"));
  const checkOnTwoReplicas = async (): Promise<void> => {
    now += 60_000;
    await Promise.allSettled([check(SESSION), check(SESSION)]);
  };
  return { texts, sent, checkOnTwoReplicas };
}

describe("the check of a session at the provider", () => {
  it.each<[string, () => Promise<RefreshedGrant | undefined>, boolean]>([
    ["nothing has changed", async () => GRANT, false],
    ["the provider is down", down, false],
    ["the userinfo endpoint is down", async () => ({ ...GRANT, readUserinfo: down }), false],
    ["the refresh token was revoked", async () => undefined, true],
    ["a group is gone", async () => ({ ...GRANT, readUserinfo: async () => ({}) }), true],
  ])("decides whether to end it if %s", async (_case, respond, isEnded) => {
    const { texts, checkOnTwoReplicas } = await start(respond);

    await checkOnTwoReplicas();

    expect(texts.has(SESSION_KEYS.revoked(SESSION.id))).toBe(isEnded);
  });

  it("sends each refresh token once, and stores none in the clear", async () => {
    const { texts, sent, checkOnTwoReplicas } = await start(async () => GRANT);

    await checkOnTwoReplicas();
    await checkOnTwoReplicas();

    expect(sent).toEqual(["canary-first", "canary-second"]);
    expect(JSON.stringify([...texts])).not.toContain("canary");
  });
});
