import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "@jest/globals";
import { newPersonalToken } from "../../src/people/identity/personal-tokens.ts";
import { ROUTES } from "../../src/web/server/routes.ts";
import { seeRun } from "../support/slack-actions.ts";
import { call } from "../cli/captured-io.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { examplePath } from "./example-path.ts";
import { abortOpenRuns, pageAt, post, startSignInFixture, startToGate, type SignInFixture } from "./sign-in-fixture.ts";

const NAMES = ["alice", "bob", "carol", "dave", "erin", "frank"] as const;

describe("personal tokens", () => {
  const stack = new AsyncDisposableStack();
  const shared = newPersonalToken().reveal();
  const tokens = {
    alice: newPersonalToken().reveal(),
    bob: newPersonalToken().reveal(),
    carol: newPersonalToken().reveal(),
    dave: shared,
    erin: shared,
    frank: "guessable",
  };
  let fixture: SignInFixture;
  let folder = "";

  beforeAll(async () => {
    folder = stack.use(await temporaryDirectory()).path;
    for (const name of NAMES) await writeFile(join(folder, name), `${tokens[name]}\r\n`);
    const people = NAMES.map((name) => ({ name, role: "approver", token: { file: join(folder, name) } }));
    fixture = stack.use(
      await startSignInFixture({ access: { people }, signIn: { sessionKey: { env: "SESSION_KEY" } } }),
    );
  });
  afterEach(async () => await abortOpenRuns(fixture));
  afterAll(async () => await stack.disposeAsync());

  const me = async (token: string) =>
    await fetch(`${fixture.app.address}/api/me`, { headers: { Authorization: `Bearer ${token}` } });
  const signIn = async (token: string, headers = {}, next = "/runs") =>
    await post(fixture, `/sign-in/begin?next=${encodeURIComponent(next)}`, { token }, headers);
  const browserOf = async (token: string) => ({
    Cookie: (await signIn(token)).headers.getSetCookie()[0]?.split(";")[0] ?? "",
  });

  it("lead back to every page, but to no step of the sign-in and to no endpoint", async () => {
    for (const { path, group, access } of ROUTES) {
      const next = `${examplePath(path)}?cluster=prod`;
      const expected = group === "pages" && access !== "sign-in" ? next : "/";
      expect((await signIn(tokens.alice, {}, next)).headers.get("Location")).toBe(fixture.app.address + expected);
    }
  });

  it("let a second person approve from a terminal, and never the starter", async () => {
    const leader = fixture.cluster.leader();
    const { runId, approval } = await startToGate(fixture, (await browserOf(` ${tokens.alice}\n`)) as never);
    const approve = async (name: string) =>
      await call([
        "approve",
        runId,
        `--plan=${approval.planHash.slice(0, 12)}`,
        `--server=${fixture.app.address}`,
        `--id-token-file=${join(folder, name)}`,
      ]);

    expect(await approve("alice")).toMatchObject({ code: 2, err: expect.stringContaining("alice started this run") });
    expect(await approve("bob")).toMatchObject({ code: 0 });

    await seeRun(fixture.app, runId, "has called", () => fixture.cluster.leader() !== leader);
    for (const token of Object.values(tokens)) expect(fixture.log()).not.toContain(token);
  });

  it.each([
    ["no one has", newPersonalToken().reveal(), "no person has it"],
    ["two people share", shared, "several people have it"],
    ["could be guessed", tokens.frank, "fewer than 32 characters"],
  ])("refuse a token that %s", async (_which, token, why) => {
    const [api, form] = [await me(token), await signIn(token)];

    expect([api.status, form.status, form.headers.getSetCookie()]).toEqual([401, 403, []]);
    expect(await api.text()).toContain(why);
    const page = await form.text();
    expect(page).toContain(why);
    expect(page).not.toContain(token);
  });

  it("end with their file, and an empty token never stands for a missing one", async () => {
    expect(await (await me(tokens.carol)).json()).toMatchObject({ id: "carol", role: "approver" });
    await rm(join(folder, "carol"));

    expect([(await me(tokens.carol)).status, (await signIn("")).status]).toEqual([401, 403]);
  });

  it("sign in only from our own form, and lead only to our own pages", async () => {
    const foreign = await signIn(tokens.bob, { Origin: "https://other.example" });
    const offSite = await signIn(tokens.bob, {}, "//other.example");

    expect([foreign.status, foreign.headers.getSetCookie()]).toEqual([403, []]);
    expect(offSite.headers.get("Location")).toBe(`${fixture.app.address}/`);
  });

  it("are offered to a visitor, who can sign out again", async () => {
    expect(await pageAt(fixture, "/sign-in")).toContain("Your personal token");
    const browser = await browserOf(tokens.bob);
    expect(await pageAt(fixture, "/sign-in", browser)).toContain("You are bob");

    await post(fixture, "/sign-in/end", {}, browser);

    expect(await pageAt(fixture, "/sign-in", browser)).toContain("Your personal token");
  });
});
