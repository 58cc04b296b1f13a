import { createHash } from "node:crypto";
import { describe, expect, it } from "@jest/globals";
import { Secret } from "../../../src/lib/secret.ts";
import type { Identity } from "../../../src/people/access/identity.ts";
import type { Admission } from "../../../src/people/identity/session-records.ts";
import { createSessions, revokeAllSessions } from "../../../src/people/identity/sessions.ts";
import { createMemory } from "./session-memory.ts";

const HOUR = 3_600_000;
const BOB: Identity = { via: "oidc", sub: "1", subject: "bob", claims: [] };
const LISTED: Admission = { credential: "c", listed: "bob", roleSources: ["person"] };
const VERIFIER = "v".repeat(43);
const CHALLENGE = createHash("sha256").update(VERIFIER).digest("base64url");

function start(key = "k".repeat(32)) {
  const fixture = { now: Date.UTC(2026, 0, 1), key, loadedAt: 1, admission: LISTED };
  const { memory, texts } = createMemory();
  const sessions = createSessions({
    readKey: async () => new Secret(fixture.key),
    lengthMs: HOUR,
    clock: { now: () => fixture.now },
    readAdmissions: async () => ({ of: () => fixture.admission, loadedAt: fixture.loadedAt }),
    memory,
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
    expect(await use(session)).toEqual(session);

    await revokeAllSessions({ put: async (key, text) => void texts.set(key, text) }, (fixture.now += 1));

    await expect(use(session)).rejects.toThrow("restored");
    expect((await use(sessions.begin(BOB))).identity).toMatchObject(BOB);
  });
});

describe("a session's admission", () => {
  it.each<[string, Partial<Admission>, Partial<Admission>]>([
    ["another credential", {}, { credential: "other" }],
    ["a person who is no longer listed", {}, { listed: undefined }],
    ["a person who is listed now", { listed: undefined }, {}],
    ["a lost source of a role", { roleSources: ["person", "group:night"] }, { roleSources: ["group:night"] }],
    ["a first role", { roleSources: [] }, {}],
  ])("ends for good with %s, even if the session is not used meanwhile", async (_change, before, after) => {
    const { fixture, sessions, session } = start();
    fixture.admission = { ...LISTED, ...before };
    const token = await sessions.write("browser", session);

    fixture.admission = { ...LISTED, ...after };
    expect(await sessions.sweep()).toEqual([]);
    fixture.admission = { ...LISTED, ...before };

    await expect(sessions.read("browser", token)).rejects.toMatchObject({ reason: "denied" });
  });

  it("is refused by a replica with an older configuration, but is not ended by it", async () => {
    const { fixture, sessions, session } = start();
    const token = await sessions.write("browser", session);

    Object.assign(fixture, { loadedAt: 0, admission: { ...LISTED, listed: undefined } });
    await sessions.sweep();
    await expect(sessions.read("browser", token)).rejects.toMatchObject({ reason: "denied" });
    Object.assign(fixture, { loadedAt: 2, admission: LISTED });

    expect(await sessions.read("browser", token)).toEqual(session);
  });

  it("is needed, and is removed from the store some time after the session has expired", async () => {
    const [{ fixture, sessions, texts, session }, other] = [start(), start()];
    const token = await sessions.write("browser", session);
    await expect(other.sessions.read("browser", token)).rejects.toMatchObject({ reason: "denied" });
    await sessions.end(session);

    fixture.now += 3 * HOUR;
    await sessions.sweep();

    expect(texts.size).toBe(0);
  });
});
