import { createHash, randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "@jest/globals";
import { decodeJwt } from "jose";
import { parseDocument } from "yaml";
import { waitFor } from "../../src/demo/wait-for.ts";
import { formatIsoTime } from "../../src/lib/iso-time.ts";
import { call } from "../cli/captured-io.ts";
import { abortOpenRuns, pageAt, post, startSignInFixture, startToGate, type SignInFixture } from "./sign-in-fixture.ts";

let fixture: SignInFixture;
const newToken = (): string => randomBytes(24).toString("hex");

beforeAll(async () => {
  const people = [{ name: "alice", role: "approver", token: { env: "NOT_SET" } }];
  fixture = await startSignInFixture({ access: { people }, signIn: { sessionKey: { env: "SESSION_KEY" } } });
});
afterEach(async () => await abortOpenRuns(fixture));
afterAll(async () => await fixture[Symbol.asyncDispose]());

type Entry = { name: string; token: string; file?: string; slack?: string; tokenExpires?: string };

/** Lists these approvers, and returns whether the reload accepted them. */
async function configure(...entries: readonly Entry[]): Promise<boolean> {
  const people = entries.map(async ({ token, name, file = name, ...rest }) => {
    await writeFile(join(fixture.directory, file), `${token}\n`);
    return { ...rest, name, role: "approver", token: { file } };
  });
  const config = parseDocument(await readFile(fixture.configFile, "utf8"));
  config.setIn(["access", "people"], await Promise.all(people));
  await writeFile(fixture.configFile, String(config));
  return await fixture.app.reload();
}

async function signIn(token: string): Promise<{ Cookie: string }> {
  const response = await post(fixture, "/sign-in/begin", { token }, {});
  return { Cookie: response.headers.getSetCookie()[0]?.split(";")[0] ?? "" };
}

const storedRun = async (id: string): Promise<string> => JSON.stringify(await fixture.app.core.store.runs.read(id));

describe("a pasted personal token without a prefix", () => {
  it.each([
    ["hex", ""],
    ["base64", "+/a=="],
    ["punctuation", '&<"$\\'],
  ])("is refused and not repeated by the web and the terminal: %s", async (_form, suffix) => {
    const [own, canary] = [newToken(), newToken()];
    const token = canary + suffix;
    await configure({ name: "alice", token: own }, { name: "bob", token });
    const browser = await signIn(own);
    const { runId, path } = await startToGate(fixture, browser as never);
    const abort = ["abort", runId, `--reason=use${token}`, `--id-token-file=${join(fixture.directory, "alice")}`];

    const refusals = [
      await (await post(fixture, path, { type: "note", text: `use ${token}.` }, browser)).text(),
      (await call([...abort, `--server=${fixture.app.address}`])).err,
      (await call([...abort, `--config=${fixture.configFile}`], fixture.env)).err,
    ];

    expect(refusals.map((text) => text.includes("sealwatch token"))).toEqual([true, true, true]);
    const search = await pageAt(fixture, `/runs?q=${encodeURIComponent(token)}`, browser);
    const outputs = [
      ...refusals,
      search,
      await storedRun(runId),
      fixture.log(),
      JSON.stringify(fixture.slack.payloads()),
    ];
    expect(outputs.findIndex((text) => text.includes(canary))).toBe(-1);
  });

  it.each(["message", "command"])("is noticed in a Slack %s as soon as its file has it", async (way) => {
    await configure({ name: "alice", slack: "U0ALICE", token: newToken() });
    const token = newToken();
    await writeFile(join(fixture.directory, "alice"), token);
    const [alice, sent] = [fixture.slack.as("U0ALICE"), fixture.slack.payloads().length];
    const replies = (): string => JSON.stringify(fixture.slack.payloads().slice(sent));

    await (way === "message" ? alice.say(`mine is ${token}`) : alice.slash("/vault", `runbook ${token}`));

    await waitFor("the warning", async () => replies().includes("sealwatch token") || undefined, { timeoutMs: 10_000 });
    expect(replies()).not.toContain(token);
  });
});

describe("a renamed starter", () => {
  it.each([
    ["the same file", { file: "carol" }],
    ["a renamed file", {}],
    ["a new token in the same file", { file: "carol", token: newToken() }],
  ])("cannot approve with %s, and another person can", async (_how, change) => {
    const [token, bob] = [newToken(), { name: "bob", token: newToken() }];
    await configure({ name: "carol", token }, bob);
    const { runId, path, approval } = await startToGate(fixture, (await signIn(token)) as never);
    const caroline = { name: "caroline", token, ...change };
    await configure(caroline, bob);

    const own = await post(fixture, path, approval, await signIn(caroline.token));

    expect(await own.text()).toContain("who started this run");
    expect((await post(fixture, path, approval, await signIn(bob.token))).status).toBe(303);
    for (const trace of [token, createHash("sha256").update(token).digest("hex")])
      expect(await storedRun(runId)).not.toContain(trace.slice(0, 12));
  });
});

describe("tokenExpires", () => {
  it("invalidates the token and its earlier sessions", async () => {
    const alice = { name: "alice", token: newToken() };
    await configure(alice);
    const browser = await signIn(alice.token);
    const { runId, path } = await startToGate(fixture, browser as never);
    await configure({ ...alice, tokenExpires: "2020-01-01" });

    const api = await fetch(`${fixture.app.address}/api/me`, { headers: { Authorization: `Bearer ${alice.token}` } });
    await post(fixture, path, { type: "note", text: "too late" }, browser);

    expect([api.status, await api.text()]).toEqual([401, expect.stringContaining("expired at 2020-01-01")]);
    expect(await signIn(alice.token)).toEqual({ Cookie: "" });
    expect(await storedRun(runId)).not.toContain("too late");
    expect(await pageAt(fixture, "/sign-in", browser)).toContain("expired at 2020-01-01");
  });

  it("limits a new session, so that the next token's date does not revive it", async () => {
    const alice = { name: "alice", token: newToken(), tokenExpires: formatIsoTime(Date.now() + 600_000) };
    await configure(alice);

    const [, session = ""] = (await signIn(alice.token)).Cookie.split("=");

    expect(decodeJwt(session).exp).toBe(Date.parse(alice.tokenExpires) / 1000);
  });

  it.each(["90d", "2027-02-30", "2027-03-01T10:00"])("refuses %s", async (tokenExpires) => {
    expect(await configure({ name: "alice", token: newToken(), tokenExpires })).toBe(false);
  });
});
