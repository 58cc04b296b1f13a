import { createHash } from "node:crypto";
import { describe, expect, it } from "@jest/globals";
import { Secret } from "../../../src/lib/secret.ts";
import type { Identity } from "../../../src/people/access/identity.ts";
import { createSessions, revokeAllSessions } from "../../../src/people/identity/sessions.ts";

const HOUR = 3_600_000;
const BOB: Identity = { via: "oidc", sub: "1", subject: "bob", claims: [] };
const VERIFIER = "v".repeat(43);
const CHALLENGE = createHash("sha256").update(VERIFIER).digest("base64url");

function start(key = "k".repeat(32)) {
  const fixture = { now: Date.UTC(2026, 0, 1), key };
  const [texts, used] = [new Map<string, string>(), new Set<string>()];
  const sessions = createSessions({
    readKey: async () => new Secret(fixture.key),
    lengthMs: HOUR,
    clock: { now: () => fixture.now },
    memory: {
      get: async (name) => texts.get(name),
      put: async (name, text) => void texts.set(name, text),
      first: async (name) => !used.has(name) && Boolean(used.add(name)),
    },
  });
  return { fixture, sessions, texts, session: sessions.begin(BOB) };
}

describe("a session's token", () => {
  it("works until the session's length is over", async () => {
    const { fixture, sessions, session } = start();
    const token = await sessions.write("browser", session);

    fixture.now += HOUR - 1000;
    expect(await sessions.read("browser", token)).toEqual(session);
    fixture.now += 1000;
    await expect(sessions.read("browser", token)).rejects.toThrow("it has expired");
  });

  it("is refused by a sealwatch with another key", async () => {
    const { sessions, session } = start();

    const reading = start("o".repeat(32)).sessions.read("browser", await sessions.write("browser", session));

    await expect(reading).rejects.toThrow("did not sign it");
  });

  it("is refused without its signature", async () => {
    const { sessions, session } = start();
    const [, claims] = (await sessions.write("browser", session)).reveal().split(".");
    const header = Buffer.from('{"alg":"none","typ":"sealwatch+jwt"}').toString("base64url");

    await expect(sessions.read("browser", new Secret(`${header}.${claims}.`))).rejects.toThrow("did not sign it");
  });

  it.each(["browser", "terminal"] as const)("of an assistant is no use to a %s", async (purpose) => {
    const { sessions, session } = start();

    await expect(sessions.read(purpose, await sessions.write("assistant", session))).rejects.toThrow("another use");
  });

  it("ends with the sign-out, and so does the assistant's", async () => {
    const { sessions, session } = start();
    const token = await sessions.write("assistant", session);

    await sessions.end(session);

    await expect(sessions.read("assistant", token)).rejects.toThrow("signed out");
  });

  it("is not made with a short key", async () => {
    const { sessions, session } = start("short");

    await expect(sessions.write("browser", session)).rejects.toThrow("fewer than 32 characters");
  });
});

describe("a terminal's code", () => {
  it("works once, however it is typed, and is not stored", async () => {
    const { sessions, session, texts } = start();
    const code = await sessions.offerCode(session, CHALLENGE);

    const redeemed = await sessions.redeemCode(code.toLowerCase().replace("-", " "), VERIFIER);

    expect(redeemed).toMatchObject({ identity: BOB, expiresAt: session.expiresAt });
    await expect(sessions.redeemCode(code, VERIFIER)).rejects.toThrow("used already");
    expect(JSON.stringify([...texts])).not.toContain(code);
  });

  it("works in no other terminal, and not after five minutes", async () => {
    const { fixture, sessions, session } = start();
    const code = await sessions.offerCode(session, CHALLENGE);

    await expect(sessions.redeemCode(code, "w".repeat(43))).rejects.toThrow("another terminal");
    fixture.now += 5 * 60_000;
    await expect(sessions.redeemCode(code, VERIFIER)).rejects.toThrow("expired");
  });
});

describe("the end of a session", () => {
  it("in the browser ends its terminals and its codes, and no other session", async () => {
    const { sessions, session } = start();
    const own = await sessions.redeemCode(await sessions.offerCode(session, CHALLENGE), VERIFIER);
    const [code, other] = [await sessions.offerCode(session, CHALLENGE), sessions.begin(BOB)];

    await sessions.end(session);

    await expect(sessions.read("terminal", await sessions.write("terminal", own))).rejects.toThrow("signed out");
    await expect(sessions.redeemCode(code, VERIFIER)).rejects.toThrow("signed out");
    expect(await sessions.read("browser", await sessions.write("browser", other))).toEqual(other);
  });

  it("by a restore reaches every earlier session, and no later one", async () => {
    const { fixture, sessions, texts, session } = start();
    const use = async (held: typeof session) => await sessions.read("browser", await sessions.write("browser", held));
    const ofVersionOne = { ...session, beganAt: undefined };
    expect(await use(ofVersionOne)).toEqual(ofVersionOne);

    await revokeAllSessions({ put: async (key, text) => void texts.set(key, text) }, (fixture.now += 1));

    for (const earlier of [session, ofVersionOne]) await expect(use(earlier)).rejects.toThrow("restored");
    expect((await use(sessions.begin(BOB))).identity).toEqual(BOB);
  });
});
