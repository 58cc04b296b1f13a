import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from "@jest/globals";
import { terminalUser } from "../../../src/app/system.ts";
import { main } from "../../../src/cli/main.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { ACTIONS, BLOCKS, KEYS, VIEWS } from "../../../src/slack/ids.ts";
import { call, captureIo } from "../../cli/captured-io.ts";
import { buttonsOf, byKey, textOf } from "../../slack/fixture.ts";
import { PEOPLE } from "../../support/slack-people.ts";
import {
  abortOpenRuns,
  fieldOf,
  LISTED,
  pageAt,
  post,
  startSignInFixture,
  startToGate,
  type SignInFixture,
} from "../../web/sign-in-fixture.ts";

jest.setTimeout(120_000);

const PATIENCE_MS = 30_000;
const CATCH_UP = /State:.*Cause:.*So far:.*Next:.*Step down/su;

let fixture: SignInFixture;
let runId: string;

beforeAll(async () => {
  const people = LISTED.map((person) => (person.name === "erin" ? { ...person, cli: terminalUser() } : person));
  fixture = await startSignInFixture({ access: { people } });
});
beforeEach(async () => void ({ runId } = await startToGate(fixture)));
afterEach(async () => await abortOpenRuns(fixture));
afterAll(async () => await fixture[Symbol.asyncDispose]());

const openRuns = async () => (await fixture.app.core.runs.summaries({ open: true, limit: 10 })).length;
const notes = async () =>
  (await fixture.app.core.runs.get(runId))?.run.notes.map(({ kind, by }) => `${kind} ${by?.id}`);
const directTo = async (member: string, part: string) =>
  await waitFor("a direct message", async () =>
    fixture.slack
      .directMessages(member)
      .map(textOf)
      .find((text) => text.includes(part)),
  );

describe("a second person", () => {
  it("joins in Slack, and starts only one more run with two presses", async () => {
    const erin = fixture.slack.as(PEOPLE.erin);
    const reply = async (pattern: RegExp) =>
      await fixture.slack.waitForEphemeral(PEOPLE.erin, ({ text }) => pattern.test(text), PATIENCE_MS);
    await erin.slash("/vault", "runbook hand-over prod");
    const offer = await reply(/alice. is on this/u);
    expect(buttonsOf(offer)).toEqual([ACTIONS.join, ACTIONS.startAnother]);
    fixture.cluster.seal("vault-2");
    await erin.click(offer.ts, ACTIONS.join);
    expect((await reply(CATCH_UP)).text).toMatch(/vault-2.*sealed/u);
    fixture.cluster.unseal("vault-2");
    expect([await openRuns(), await notes()]).toEqual([1, ["joined erin"]]);
    await Promise.all([1, 2].map(async () => await erin.click(offer.ts, ACTIONS.startAnother)));
    await reply(/erin. is on this/u);
    expect(await openRuns()).toBe(2);
  });

  it("joins once on the web, or starts another", async () => {
    const [path, erin] = ["/runbooks/hand-over", fixture.as("erin")];
    const form = { digest: fieldOf(await pageAt(fixture, path, erin), "digest"), "input.cluster": "prod", how: "run" };
    const page = await (await post(fixture, path, form, erin)).text();
    expect(page).toMatch(/alice is on this.*>Join<.*>Start another</su);
    expect(await pageAt(fixture, path)).not.toContain("alice");
    const [joined] = await Promise.all(
      [erin, erin, fixture.as("dave")].map(async (who) => await post(fixture, `/runs/${runId}`, { type: "join" }, who)),
    );
    expect(await pageAt(fixture, joined?.headers.get("Location") ?? "", erin)).toMatch(CATCH_UP);
    expect([await openRuns(), await notes()]).toEqual([1, ["joined erin"]]);
    await post(fixture, path, { ...form, besides: fieldOf(page, "besides") }, erin);
    expect(await openRuns()).toBe(2);
  });

  it.each([
    { name: "joins with Enter", ask: async () => "", open: 1 },
    { name: "starts another", ask: async () => "Start another", open: 2 },
    { name: "starts another from a script", ask: undefined, open: 2 },
  ])("$name in a terminal, and is told of the first", async ({ ask, open }) => {
    const { io, err } = captureIo(ask);
    const following = new AbortController();
    const cli = { io: { ...io, out: () => following.abort() }, env: fixture.env, signal: following.signal };
    await main(["run", "hand-over", "prod", "--config", fixture.configFile], cli);
    expect(err.join("\n")).toContain("alice is on this");
    expect([await openRuns(), CATCH_UP.test(err.join("\n"))]).toEqual([open, open === 1]);
  });

  it("is handed the run in Slack only if permitted, and gets the catch-up", async () => {
    const { slack } = fixture;
    const alice = slack.as(PEOPLE.alice);
    await alice.click(await slack.waitForMessage(byKey(KEYS.runCard(runId)), PATIENCE_MS), ACTIONS.getHelp);
    await waitFor(
      "the form",
      async () => JSON.stringify(slack.views(PEOPLE.alice)).includes(BLOCKS.people) || undefined,
    );
    const send = async (people: string[], ...options: string[]) =>
      (await alice.submit(VIEWS.getHelp, { [BLOCKS.people]: people, [BLOCKS.helpOptions]: options })).outcome;
    expect([await send([]), await send([PEOPLE.mallory]), await send([PEOPLE.dave], "hand-over")]).toEqual(
      Array(3).fill("errors"),
    );
    await send([PEOPLE.erin], "hand-over");
    expect(await directTo(PEOPLE.erin, "handed")).toMatch(CATCH_UP);
    expect(await notes()).toEqual(["assigned alice"]);
  });

  it("is called from the web and a terminal, and the export still verifies", async () => {
    const run = async (...args: string[]) => await call([...args, "--config", fixture.configFile], fixture.env);
    const send = async (form: Record<string, string>) =>
      await post(fixture, `/runs/${runId}`, form, fixture.as("alice"));
    await send({ type: "call-help", "person.bob": "bob", reason: "<!channel> rack 4" });
    expect((await run("call-help", runId, "--escalate")).code).toBe(2);
    await run("call-help", runId, "--to", "bob, carol", "--reason", "rack 5");
    expect((await run("join", runId)).err).toMatch(CATCH_UP);
    await send({ type: "hand-over", person: "erin" });
    expect(await notes()).toEqual(["help alice", "help erin", "joined erin", "assigned alice"]);
    expect(await directTo(PEOPLE.bob, "rack 4")).not.toContain("<!channel>");
    expect(await directTo(PEOPLE.carol, "rack 5")).toMatch(CATCH_UP);
    const file = join(fixture.directory, "export.json");
    await writeFile(file, (await run("run", "export", runId, "--json")).out);
    expect((await call(["run", "verify", "--file", file])).code).toBe(0);
  });
});
