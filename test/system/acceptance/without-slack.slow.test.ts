import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import type { Browser, Page } from "playwright-core";
import { stringify } from "yaml";
import { main } from "../../../src/cli/main.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { call, captureIo } from "../../cli/captured-io.ts";
import { startDrill, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { flawsOf, openPage, PHONE, startChromium } from "../../web/browser.ts";
import { gateOf, HAND_OVER, LISTED } from "../../web/sign-in-fixture.ts";
import { holds, seeRun } from "../../support/slack-actions.ts";
import { startOidcProvider, type OidcProvider } from "./oidc-provider.ts";

/* A real cluster of three nodes, people who sign in at a real server's OIDC provider, and no Slack. */
jest.setTimeout(240_000);

const [CHECK_STEP, STEP_DOWN] = HAND_OVER.steps;
const BY_TWO = { ...HAND_OVER, steps: [CHECK_STEP, { ...STEP_DOWN, gate: { approvals: 2 } }] };

describeOnBoth(["vault", "openbao", "openssl", "chromium"], "while Slack is unavailable", (product) => {
  const stack = new AsyncDisposableStack();
  let provider: OidcProvider;
  let fixture: DrillFixture;
  let browser: Browser;
  let home: string;

  beforeAll(async () => {
    home = stack.use(await temporaryDirectory()).path;
    provider = stack.use(await startOidcProvider(product, ["alice", "bob", "carol"]));
    await mkdir(join(home, "runbooks"));
    await writeFile(join(home, "runbooks", "hand-over.yaml"), stringify(BY_TWO));
    await writeFile(join(home, "client-secret"), provider.clientSecret);
    await writeFile(join(home, "session-key"), "canary-session-key-of-more-than-32-characters");
    const config = () => ({
      runbooks: { directory: join(home, "runbooks") },
      access: {
        people: LISTED,
        oidc: { issuer: provider.issuer, audience: provider.clientId, subjectClaim: "username" },
      },
      signIn: {
        sessionKey: { file: join(home, "session-key") },
        oidc: { clientSecret: { file: join(home, "client-secret") }, scopes: ["user"] },
      },
    });
    fixture = stack.use(await startDrill({ product, nodes: 3 }, { config }));
    await provider.allow(fixture.app.address);
    browser = stack.use(await startChromium());
    fixture.slack.down();
  });
  afterAll(async () => await stack.disposeAsync());

  async function browserOf(person: string, options = {}) {
    const opened = await openPage(browser, fixture.app.address, options);
    await provider.signsIn(opened.page, person);
    return opened;
  }

  it("one browser starts a run and two approve it", async () => {
    const leader = (await fixture.cluster.activeNode()).name;
    const [bob, carol] = [await browserOf("bob", PHONE), await browserOf("carol", { javaScriptEnabled: false })];
    const alice = await browserOf("alice");
    await alice.page.goto(`${fixture.app.address}/runbooks/hand-over?cluster=prod`);
    await alice.page.getByRole("link", { name: "Sign in to start here" }).click();
    await alice.page.getByRole("button", { name: "Start here" }).click();
    await alice.page.getByText(/alice may not approve|started this run/u).waitFor();
    await signInAtRun(bob, alice.page.url());
    await approve(bob.page);
    await bob.page.getByText("1 of 2").first().waitFor();
    expect([...bob.faults, ...(await flawsOf(bob.page))]).toEqual([]);

    await signInAtRun(carol, bob.page.url());
    await approve(carol.page);
    await bob.page.getByRole("link", { name: /post-mortem/iu }).waitFor();
    expect(await bob.page.title()).toMatch(/^resolved/u);
    expect((await fixture.cluster.activeNode()).name).not.toBe(leader);
    expect(carol.faults).toEqual([]);
  });

  /** Signs a terminal in, and returns its environment. */
  async function terminalOf(person: string) {
    const env = { HOME: join(home, person), SEALWATCH_SERVER: fixture.app.address };
    const { page } = await browserOf(person);
    await page.goto(fixture.app.address);
    await page.getByRole("link", { name: "Sign in" }).first().click();
    const terminal = captureIo(async () => {
      await page.goto(/http\S+/u.exec(terminal.err.join("\n"))?.[0] ?? "");
      await page.getByRole("button", { name: "Show the code" }).click();
      return (await page.locator("pre").innerText()).toLowerCase();
    });
    await main(["login"], { io: terminal.io, env, signal: new AbortController().signal });
    expect(terminal.out).toEqual([expect.stringContaining(`as ${person}, with the role`)]);
    return env;
  }

  it("terminals do the same, and one that signed out can no longer", async () => {
    const [alice, bob, carol] = [await terminalOf("alice"), await terminalOf("bob"), await terminalOf("carol")];

    const following = call(["run", "hand-over", "cluster=prod"], alice);
    const { id } = await waitFor(
      "the run",
      async () =>
        JSON.parse((await call(["runs", "--json"], carol)).out).find(
          ({ state }: { state: string }) => state === "waiting",
        ),
      { timeoutMs: 90_000, everyMs: 500 },
    );
    await seeRun(fixture.app, id, "waits at its gate", (loaded) => gateOf(loaded) !== undefined, 90_000);
    expect(await call(["approve", id], bob)).toMatchObject({ code: 0 });
    expect(await call(["approve", id], bob)).toMatchObject({ code: 2 });
    expect(await call(["approve", id], carol)).toMatchObject({ code: 0 });

    expect(await following).toMatchObject({ code: 0, out: expect.stringMatching(/resolved/iu) });
    expect((await call(["run", "export", id, "--postmortem"], carol)).out).toMatch(/Who decided[^#]*bob[^#]*carol/u);
    expect(await call(["logout"], carol)).toMatchObject({ code: 0 });
    expect((await call(["runs"], carol)).err).toContain("you are not signed in");
  });

  it("Slack catches up afterwards", async () => {
    const runs = await fixture.app.core.runs.list({ limit: 10 });

    fixture.slack.up();

    expect(runs).toHaveLength(2);
    for (const { run } of runs)
      await fixture.slack.waitForMessage((message) => holds(message, ACTIONS.postmortem, run.id), 120_000);
    expect(
      [provider.clientSecret, ...fixture.secrets()].filter((secret) => fixture.log().includes(secret)).length,
    ).toBe(0);
  });

  it("a run's page goes on over a restart, with its sign-in and what was typed", async () => {
    const { page } = await browserOf("alice");
    await page.goto(`${fixture.app.address}/runbooks/hand-over?cluster=prod`);
    await page.getByRole("link", { name: "Sign in to start here" }).click();
    await page.getByRole("button", { name: "Start here" }).click();
    await page.getByText("Add a note…").click();
    await page.getByLabel("For the timeline").fill("half a thought");
    const startAgain = await fixture.stopApp();
    await page.getByText("sealwatch does not answer").waitFor();
    await startAgain();
    await page.getByText("sealwatch does not answer").waitFor({ state: "hidden" });
    const [open] = await fixture.app.core.runs.list({ open: true, limit: 1 });
    await call(["note", open?.run.id ?? "", "from elsewhere"], {
      HOME: join(home, "bob"),
      SEALWATCH_SERVER: fixture.app.address,
    });

    await page.getByText("from elsewhere").filter({ visible: true }).first().waitFor();
    expect(await page.getByLabel("For the timeline").inputValue()).toBe("half a thought");
  });
});

/** The run's page is refused until the person has signed in, and the browser reports that refusal as an error. */
async function signInAtRun({ page, faults }: Awaited<ReturnType<typeof openPage>>, url: string): Promise<void> {
  expect((await page.goto(url))?.status()).toBe(403);
  await page.getByRole("link", { name: "Sign in" }).first().click();
  expect(faults.splice(0).filter((fault) => !fault.includes("403"))).toEqual([]);
}

async function approve(page: Page): Promise<void> {
  await page.getByLabel("I have read the call").check();
  await page.getByRole("button", { name: "Approve" }).click();
}
