import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { startReadyApp } from "../../src/app/app.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { newPersonalToken } from "../../src/people/identity/personal-tokens.ts";
import { call } from "../cli/captured-io.ts";
import { settingsOf } from "../support/program/settings.ts";
import { ALL, deriveCredentials } from "./credentials.ts";
import { newVisitor } from "./providers/visit.ts";
import {
  abortOpenRuns,
  gateOf,
  HAND_OVER,
  pageAt,
  post,
  startSignInFixture,
  startToGate,
  type SignInFixture,
} from "./sign-in-fixture.ts";

const entry = (name: string, more: object = {}) => ({ name, role: "approver", token: { file: name }, ...more });
const [ALICE, BOB, CAROL] = [entry("alice"), entry("bob"), entry("carol")];
const BOB_BY_GROUP = entry("bob", { role: undefined });
const NIGHT = { name: "night", role: "approver", people: ["bob"] };

describe("with personal tokens", () => {
  let fixture: SignInFixture;
  const fileOf = (name: string): string => join(fixture.directory, name);
  const newToken = async (name: string) => await writeFile(fileOf(name), newPersonalToken().reveal());

  async function reload(access: object, more: object = {}): Promise<boolean> {
    await fixture.configure({ listen: new URL(fixture.app.address).host, access, ...more });
    return await fixture.app.reload();
  }
  const list = async (...people: readonly object[]) => await reload({ people: [ALICE, ...people, CAROL] });

  async function signIn(name: string, address = fixture.app.address) {
    const visit = newVisitor();
    await visit(`${address}/sign-in/begin`, { form: { token: await readFile(fileOf(name), "utf8") } });
    const working = await deriveCredentials(address, visit);
    expect(await working()).toEqual(ALL);
    return working;
  }

  async function cookieOf(name: string) {
    const response = await post(fixture, "/sign-in/begin", { token: await readFile(fileOf(name), "utf8") }, {});
    return { Cookie: response.headers.getSetCookie()[0]?.split(";")[0] ?? "" };
  }

  beforeAll(async () => {
    fixture = await startSignInFixture({ access: { people: [ALICE] }, signIn: { sessionKey: { env: "SESSION_KEY" } } });
    const [leader, down] = HAND_OVER.steps;
    const steps = [leader, { ...down, gate: { approvals: 2 } }];
    await writeFile(fileOf("runbooks/hand-over.yaml"), stringify({ ...HAND_OVER, steps }));
  });
  beforeEach(async () => {
    for (const name of ["alice", "bob", "carol"]) await newToken(name);
  });
  afterEach(async () => await abortOpenRuns(fixture));
  afterAll(async () => await fixture[Symbol.asyncDispose]());

  it.each<[string, () => Promise<unknown>]>([
    ["replacing the token's file", async () => await newToken("bob")],
    ["deleting the token's file", async () => await rm(fileOf("bob"))],
    ["deleting the entry", async () => expect(await list()).toBe(true)],
    ["removing the role", async () => expect(await list(entry("bob", { role: undefined }))).toBe(true)],
    ["removing the token", async () => expect(await list(entry("bob", { token: undefined }))).toBe(true)],
    ["an expiry in the past", async () => await list(entry("bob", { tokenExpires: "2020-01-01" }))],
    ["a misspelt role", async () => await list(entry("bob", { role: "veiwer" }))],
    ["a second entry", async () => await list(BOB, { name: "bob", role: "viewer" })],
    ["an edit beside a bad cluster", async () => await reload({ people: [ALICE, CAROL] }, { clusters: [] })],
    ["deleting the entry of a group's member", async () => await reload({ people: [ALICE, CAROL], groups: [NIGHT] })],
    [
      "an entry that is not YAML",
      async () => {
        const text = await readFile(fixture.configFile, "utf8");
        await writeFile(fixture.configFile, text.replace(/(name: bob\n +)role: approver/u, "$1role"));
        expect(await fixture.app.reload()).toBe(false);
      },
    ],
  ])("%s ends only that person's sign-ins, and undoing it revives none", async (_how, revoke) => {
    await list(BOB);
    const [token, bob, carol] = [await readFile(fileOf("bob")), await signIn("bob"), await signIn("carol")];

    await revoke();

    expect([await bob(), await carol()]).toEqual([[], ALL]);
    await writeFile(fileOf("bob"), token);
    await list(BOB);
    expect([await bob(), await carol()]).toEqual([[], ALL]);
    await signIn("bob");
  });

  it("revives no sign-in that was not used while its person was out of their group", async () => {
    const people = [ALICE, BOB_BY_GROUP];
    await reload({ people, groups: [NIGHT] });
    const bob = await signIn("bob");

    expect(await reload({ people, groups: [{ ...NIGHT, people: [] }] })).toBe(true);
    await reload({ people, groups: [NIGHT] });

    expect(await bob()).toEqual([]);
  });

  it("revives no sign-in across restarts, and starts with a bad entry", async () => {
    await list(BOB);
    const [bob, carol] = [await signIn("bob"), await signIn("carol")];
    const restartWith = async (person: object): Promise<void> => {
      const start = await fixture.stopApp();
      await fixture.configure({ listen: new URL(fixture.app.address).host, "access.people": [person, CAROL] });
      await start();
    };

    await restartWith(entry("bob", { rol: "viewer" }));
    await restartWith(BOB);

    expect([await bob(), await carol()]).toEqual([[], ALL]);
  });

  it("ends a sign-in on a replica that has not reloaded", async () => {
    await list(BOB);
    const settings = await settingsOf(fixture.configFile, fixture.env);
    const config = { ...settings.config, listen: "127.0.0.1:0", slack: undefined };
    const replica = await startReadyApp({ settings: { ...settings, config }, env: fixture.env, logger: silentLogger });
    await using stack = new AsyncDisposableStack();
    stack.defer(replica.stop);
    const bob = await signIn("bob", replica.address);

    await list();

    expect(await bob()).toEqual([]);
  });

  it("keeps a sign-in when its person gets another role", async () => {
    await list(BOB);
    const bob = await signIn("bob");

    await list(entry("bob", { role: "viewer", cli: "bob" }));

    expect(await bob()).toEqual(ALL);
  });

  it.each<[string, "browser" | "token", () => Promise<unknown>]>([
    ["a replaced token", "browser", async () => await newToken("bob")],
    ["a replaced token", "token", async () => await newToken("bob")],
    ["a person who was removed and listed again", "browser", async () => (await list()) && (await list(BOB))],
  ])("makes no call with the approval of %s, given with the %s", async (_what, way, revoke) => {
    await list(BOB);
    const leader = fixture.cluster.leader();
    const { runId, path, approval } = await startToGate(fixture, (await cookieOf("alice")) as never);
    const remote = [`--server=${fixture.app.address}`, `--id-token-file=${fileOf("bob")}`];
    const approve = ["approve", runId, `--plan=${approval.planHash.slice(0, 12)}`, ...remote];
    await (way === "browser" ? post(fixture, path, approval, await cookieOf("bob")) : call(approve));
    expect(gateOf(await fixture.app.core.runs.get(runId))?.votes).toHaveLength(1);

    await revoke();
    await post(fixture, path, approval, await cookieOf("carol"));

    await waitFor("a new gate or the call", async () => {
      const { id = approval.gateId } = gateOf(await fixture.app.core.runs.get(runId)) ?? {};
      return id !== approval.gateId || fixture.cluster.leader() !== leader || undefined;
    });
    expect(fixture.cluster.leader()).toBe(leader);
  });

  it("counts the approval of a person who has signed out since", async () => {
    await list(BOB);
    const [leader, bob] = [fixture.cluster.leader(), await cookieOf("bob")];
    const { path, approval } = await startToGate(fixture, (await cookieOf("alice")) as never);
    await post(fixture, path, approval, bob);

    await post(fixture, "/sign-in/end", {}, bob);
    await post(fixture, path, approval, await cookieOf("carol"));

    expect(await waitFor("the call", async () => fixture.cluster.leader() !== leader || undefined)).toBe(true);
  });

  it("signs out in a second tab without a refusal", async () => {
    await list(BOB);
    const bob = await cookieOf("bob");
    await post(fixture, "/sign-in/end", {}, bob);

    const again = [await post(fixture, "/sign-in/end", {}, bob), await post(fixture, "/sign-in/end", {}, {})];

    expect(again.map(({ status }) => status)).toEqual([303, 303]);
  });

  it("shows a refused reload on the overview, in Slack and in the metrics, and its text only to people with a role", async () => {
    await list(BOB);
    const [alice, sent] = [await cookieOf("alice"), fixture.slack.payloads().length];
    const inSlack = (): string => JSON.stringify(fixture.slack.payloads().slice(sent));

    await reload({ people: [ALICE, entry("canary-person", { canaryKey: 1 })] }, { "store.canaryOption": 1 });

    await waitFor("the notice", async () => inSlack().includes("config check") || undefined, { timeoutMs: 10_000 });
    const [anonymous, metrics] = [await pageAt(fixture, "/"), await fixture.scrape()];
    expect(await pageAt(fixture, "/", alice)).toMatch(/reload[^]*canaryOption/u);
    expect(anonymous).toContain("reload");
    expect(metrics).toMatch(/^sealwatch_config_last_reload_successful 0$/mu);
    expect([anonymous, metrics, inSlack()].join()).not.toMatch(/canary-person|canaryKey|canaryOption/u);
    await list(BOB);
    expect(await pageAt(fixture, "/", alice)).not.toMatch(/canaryOption|canaryKey/u);
    expect(await fixture.scrape()).not.toMatch(/^sealwatch_misconfigured/mu);
  });
});

describe("behind a proxy", () => {
  it("ends the tokens of a person who is listed again, and all tokens with the proxy's secret", async () => {
    await using fixture = await startSignInFixture();
    const derive = async (name: string) => await deriveCredentials(fixture.app.address, newVisitor(), fixture.as(name));
    const [bob, carol] = [await derive("bob"), await derive("carol")];

    await fixture.configure({ "access.people": [{ name: "carol", oidc: "carol", role: "viewer" }] });
    await fixture.app.reload();
    await fixture.configure({});
    await fixture.app.reload();

    expect([await bob(), await carol()]).toEqual([["browser"], ALL]);
    fixture.env["PROXY"] = "another-secret-of-the-proxy";
    expect(await carol()).toEqual([]);
  });
});
