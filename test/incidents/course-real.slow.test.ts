import { copyFile, rename } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { waitFor } from "../../src/demo/wait-for.ts";
import { describeOnBoth } from "../support/real.ts";
import { recoveryTitle } from "../support/shipped-wording.ts";
import { PEOPLE } from "../support/slack-people.ts";
import { createScreenshots } from "../system/acceptance/screenshots.ts";
import { headersOf, startTeamSetup } from "../system/acceptance/shared-incident/fixture.ts";
import { flawsOf, openPage, PHONE, startChromium } from "../web/browser.ts";
import { sectionOf } from "./postmortem/drafts.ts";

/*
 * A standby restarts with another node's TLS key, and then the other standby is sealed. Each test goes on where the one
 * before ended. alice uses the first replica and bob the second, with JavaScript off.
 */
jest.setTimeout(400_000);

const keyOf = ({ directory, name }) => join(directory, "..", "tls", `${name}.key`);
const LOG_LINE = "private key does not match public key";
const REASON = "a mismatched TLS key";

describeOnBoth(
  ["vault", "openbao", "postgresql", "prometheus", "alertmanager", "chromium"],
  "an incident's course",
  (product) => {
    const stack = new AsyncDisposableStack();
    const { take, saveText } = createScreenshots(`course-${product}`);
    let setup, phones, leader, broken, sealed, run;

    const addressOf = (person) => setup.replicas[person === "alice" ? 0 : 1].address;
    const read = async (person, path) =>
      await (await fetch(addressOf(person) + path, { headers: headersOf(person) })).text();

    /** Reloads the page until its text matches. */
    async function see(person, path, pattern, screen) {
      const page = phones[person];
      let text = "";
      await waitFor(
        `${pattern} on ${path}`,
        async () => {
          await page.goto(addressOf(person) + path);
          text = await page.locator("main").innerText();
          return pattern.test(text) || undefined;
        },
        { timeoutMs: 100_000, everyMs: 2000 },
      ).catch((error) => {
        throw new Error(text, { cause: error });
      });
      if (screen !== undefined) await take(screen, page);
      return page;
    }

    async function incidentPath() {
      return await waitFor(
        "an incident",
        async () => /\/incidents\/prod-\w+/u.exec(await read("alice", "/incidents"))?.[0],
        { timeoutMs: 120_000, everyMs: 2000 },
      );
    }

    async function addNote(person, path, text) {
      const page = await see(person, path, /Notes/u);
      await page.getByLabel("What did you see or do?").fill(text);
      await page.getByRole("button", { name: "Add a note" }).click();
      await page.locator(".notes").getByText(text).waitFor();
    }

    beforeAll(async () => {
      setup = await startTeamSetup(stack, product);
      const browser = stack.use(await startChromium());
      const phone = async (person, more) =>
        (await openPage(browser, addressOf(person), { ...PHONE, extraHTTPHeaders: headersOf(person), ...more })).page;
      phones = {
        alice: await phone("alice"),
        bob: await phone("bob", { javaScriptEnabled: false, colorScheme: "light" }),
      };
      leader = await setup.cluster.activeNode();
      [broken, sealed] = setup.cluster.nodes.filter((node) => node !== leader);
      await see("alice", "/", /Healthy/u);
    });
    afterAll(async () => await stack.disposeAsync());

    it("names the cause in its title, and takes a note before any run", async () => {
      await rename(keyOf(broken), `${keyOf(broken)}.old`);
      await copyFile(keyOf(leader), keyOf(broken));
      await broken.kill("SIGTERM");
      await expect(broken.start()).rejects.toThrow(LOG_LINE);
      const path = await incidentPath();

      const page = await see(
        "alice",
        path,
        new RegExp(`prod is Degraded: ${broken.name} is .*${REASON}`, "u"),
        "degraded",
      );
      expect(await page.locator("h1").innerText()).not.toContain(LOG_LINE);
      await addNote("bob", path, "I rotated the TLS keys just before.");
    });

    it("follows the worst state", async () => {
      const page = await see("alice", `/runbooks/lost-peer?cluster=prod&node=${broken.name}`, /Start here/u);
      await page.getByRole("button", { name: "Start here" }).first().click();
      await page.waitForURL(/\/runs\//u);
      run = new URL(page.url()).pathname;
      await see("alice", run, /exits at startup/u);
      await sealed.kill("SIGTERM");
      await sealed.start();

      await see("alice", await incidentPath(), new RegExp(`prod is Down: ${broken.name} .*${REASON}`, "u"), "down");
      expect(await flawsOf(phones.alice)).toEqual([]);
      await sealed.unseal();
    });

    it("keeps the cause and the colleague's note in the catch-up, once the node runs and another takes charge", async () => {
      await rename(`${keyOf(broken)}.old`, keyOf(broken));
      await broken.start();
      await see("alice", run, recoveryTitle("unseal", { nodes: [broken.name] }));
      const headers = { ...headersOf("carol"), Origin: addressOf("carol") };
      await fetch(addressOf("carol") + run, { method: "POST", body: new URLSearchParams({ type: "assign" }), headers });

      const page = await see("alice", `${run}?catch-up`, /Catch-up/u, "catch-up");
      expect(await page.locator("#catch-up").innerText()).toMatch(new RegExp(`${LOG_LINE}.*bob: I rotated`, "su"));
      await broken.unseal();
    });

    it("shows each node's states and the past tense, and takes notes on both replicas after the run", async () => {
      await see("alice", run, /Draft the post-mortem/u);
      const path = await incidentPath();
      await see("alice", path, /Monitoring/u);
      const notes = { alice: "I put the old key back.", bob: "The rotation script mixed up two hosts." };
      await Promise.all(Object.entries(notes).map(async ([person, text]) => await addNote(person, path, text)));

      await see("alice", path, /mixed up/u, "ended");
      const page = await see("bob", path, /old key back/u, "ended-without-script");
      const statesOf = async ({ name }) =>
        (
          await page
            .locator(".lane", { has: page.locator("b", { hasText: name }) })
            .locator("rect title")
            .allTextContents()
        ).join();
      expect(await page.locator("h1").innerText()).toMatch(
        new RegExp(`^prod was Down: ${broken.name} was .*${REASON}`, "u"),
      );
      expect(await page.locator(".cause").innerText()).toContain(LOG_LINE);
      expect(await statesOf(broken)).toMatch(/standby.*sealed.*not listening/u);
      expect(await statesOf(leader)).not.toMatch(/sealed|not listening/u);
      expect(await flawsOf(phones.alice)).toEqual([]);
    });

    it("takes a note in Slack", async () => {
      const page = phones.alice;
      await page.goto(`${setup.slack.pageUrl}?as=${PEOPLE.alice}`);
      await page.locator("#line").fill("/vault incidents");
      await page.locator("#line").press("Enter");
      const list = page.locator("article", { hasText: "prod was Down" }).last();
      await list.waitFor();
      await take("slack-list", page, list);
      await list.getByRole("button", { name: "Add note" }).click();
      await page.getByRole("dialog").getByRole("textbox").fill("The ticket is OPS-12.");
      await take("slack-form", page);
      await page.getByRole("dialog").getByRole("button", { name: "Add" }).click();

      const shown = await see("bob", await incidentPath(), /OPS-12/u);
      expect(await shown.locator(".notes li").last().innerText()).toMatch(/^alice.*OPS-12/su);
    });

    it("drafts a post-mortem with the notes and what was really done", async () => {
      const draft = await read("bob", `${await incidentPath()}/postmortem.md`);
      await saveText("postmortem.md", draft);

      expect(sectionOf(draft, "Notes")).toMatch(/I rotated.*(?:old key back.*mixed up|mixed up.*old key back)/su);
      expect(sectionOf(draft, "What was done")).toMatch(new RegExp(`${REASON}.*Unseal .${broken.name}`, "su"));
      const explained = sectionOf(draft, "Cause")
        .split("\n")
        .filter((line) => line.includes(REASON));
      const subjects = explained.map((line) => /^- (\S+)/u.exec(line)?.[1]);
      // If a poll saw the cluster without a leader, the cluster's own problem names the reason too.
      expect([[broken.name], [broken.name, "prod"], ["prod", broken.name]]).toContainEqual(subjects);
      expect(draft).not.toMatch(/lost member|no longer a member|was changed after/u);
    });
  },
);
