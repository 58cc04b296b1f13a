import { writeFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { waitFor } from "../../src/demo/wait-for.ts";
import { ACTIONS } from "../../src/slack/ids.ts";
import { startDrill, type DrillFixture } from "../system/runbooks/drills/drill-fixture.ts";
import { waitForRun } from "../system/runbooks/drills/run-drill.ts";
import { describeWith } from "../support/real.ts";
import { begin, giveUp } from "../support/slack-actions.ts";
import { ACCESS, PEOPLE } from "../support/slack-people.ts";

const EXIT = "Error initializing storage: postgres://vault:hunter2@db/vault: tracer";

const CONFIG = {
  serverLogs: { push: { token: { env: "WEBHOOK" } } },
  access: { people: ACCESS.map((person) => ({ ...person, oidc: person.name })) },
  signIn: { proxy: { userHeader: "X-Person", addresses: ["127.0.0.1"] } },
};

describeWith(["openbao"], "the line with which a node has exited (P18)", () => {
  let fixture: DrillFixture;
  const get = async (path: string, person?: string) =>
    await (await fetch(fixture.app.address + path, { headers: person ? { "x-person": person } : {} })).text();

  /** Starts `recover-cluster`, waits for its first task and this text, and returns what was posted to Slack. */
  async function runUntilTask(text = ":wrench:") {
    const from = fixture.slack.messages().length;
    const id = await begin(fixture, { command: "runbook recover-cluster cluster=prod" });
    const loaded = await waitForRun(
      fixture,
      id,
      "a task",
      ({ run }) => run.status === "open" && run.phase.name === "manual",
    );
    const sent = () => JSON.stringify(fixture.slack.messages().slice(from));
    await waitFor("the task in Slack", async () => sent().includes(text) || undefined);
    await fixture.app.slack?.idle();
    const [task] = fixture.slack
      .messages()
      .slice(from)
      .filter((message) => message.text.includes(":wrench:"));
    const page = await get(`/runs/${id}`, "dave");
    const card = fixture.slack
      .messages()
      .slice(from)
      .find(({ threadTs }) => threadTs === undefined);
    await fixture.slack.as(PEOPLE.dave).click(card?.ts ?? "", ACTIONS.details);
    const details = await waitFor("the details", async () =>
      fixture.slack
        .views(PEOPLE.dave)
        .map((view) => JSON.stringify(view))
        .find((view) => view.includes(id)),
    );
    await giveUp(fixture, loaded, "alice", { what: "abort", reason: "it was read" });
    return { id, page, details, task: JSON.stringify(task), slack: sent() };
  }

  beforeAll(async () => {
    fixture = await startDrill(
      { nodes: 1 },
      {
        runbooks: ["recover-cluster"],
        config: ({ directory }) => {
          const file = join(directory, "session-key");
          writeFileSync(file, "canary-session-key-of-more-than-32-characters");
          return { ...CONFIG, signIn: { ...CONFIG.signIn, sessionKey: { file } } };
        },
      },
    );
    await fixture.cluster.stop();
    const headers = { authorization: `Bearer ${fixture.env["WEBHOOK"]}` };
    await fetch(`${fixture.app.address}/logs/prod/vault-0`, { method: "POST", headers, body: EXIT });
    await waitFor("the stored line", async () => (await fixture.terminal("status")).includes("tracer") || undefined);
  });
  afterAll(async () => await fixture[Symbol.asyncDispose]());

  it.each(["/", "/runbooks/recover-cluster?cluster=prod"])("is on %s for a person with a role alone", async (path) => {
    const pages = [await get(path, "dave"), await get(path, "mallory"), await get(path)];

    expect(pages.map((page) => page.includes("tracer"))).toEqual([true, false, false]);
  });

  it("is in the task, on the run's page and in its record, without the password", async () => {
    const { id, page, task } = await runUntilTask();
    const record = JSON.stringify(await fixture.app.core.store.runs.read(id));

    for (const text of [page, task, record, await fixture.terminal("doctor")]) {
      expect(text).toContain("tracer");
      expect(text).not.toContain("hunter2");
    }
    expect([await get(`/runs/${id}`), await fixture.scrape(), fixture.log()].join(" ")).not.toContain("tracer");
  });

  it("stays out of a channel with a guest, and a person with a role sees it under Details", async () => {
    fixture.slack.changeUser(PEOPLE.mallory, { account: "guest" });
    const startAgain = await fixture.stopApp();
    await startAgain();
    await waitFor("the line on the page", async () => (await get("/", "dave")).includes("tracer") || undefined);
    const { slack, details } = await runUntilTask("has guests");
    fixture.slack.changeUser(PEOPLE.mallory, { account: "member" });

    expect(slack).not.toContain("tracer");
    expect(details).toContain("tracer");
  });

  it("outlasts a restart, and stays out of Slack if the team says so", async () => {
    const startAgain = await fixture.stopApp();
    const config = await readFile(fixture.configFile, "utf8");
    await writeFile(fixture.configFile, config.replace(/^slack:\n/mu, "slack:\n  quoteLogs: false\n"));
    await startAgain();
    await waitFor("the line on the page", async () => (await get("/", "dave")).includes("tracer") || undefined);

    expect((await runUntilTask()).slack).not.toContain("tracer");
  });
});
