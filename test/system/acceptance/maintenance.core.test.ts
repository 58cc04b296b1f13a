import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { EXTENSION_MS, MAINTENANCE_MS } from "../../../src/runs/engine/maintenance.ts";
import { ACTIONS, KEYS } from "../../../src/slack/ids.ts";
import { call } from "../../cli/captured-io.ts";
import { byKey } from "../../slack/fixture.ts";
import { begin, holds, seeRun } from "../../support/slack-actions.ts";
import { PEOPLE } from "../../support/slack-people.ts";
import { abortOpenRuns, HAND_OVER, LISTED, pageAt, post, startSignInFixture } from "../../web/sign-in-fixture.ts";

jest.setTimeout(120_000);

const PATCH = {
  ...HAND_OVER,
  id: "patch",
  title: "Patch a host",
  inCharge: { procedure: "rolling" },
  steps: [{ id: "reboot", title: "Reboot", manual: "Reboot it.", remedy: { kind: "restart", node: "vault-2" } }],
};
const TOKEN = "the-personal-token-of-bob-with-enough-characters";

let fixture;
let runId;

beforeAll(async () => {
  const people = LISTED.map((each) => (each.name === "bob" ? { ...each, token: { env: "BOB" } } : each));
  fixture = await startSignInFixture({ access: { people } }, [], { BOB: TOKEN });
  await writeFile(join(fixture.directory, "token"), TOKEN);
  await writeFile(join(fixture.directory, "runbooks", "patch.yaml"), stringify(PATCH));
  await fixture.app.reload();
});
beforeEach(async () => {
  await fixture.scrape();
  runId = await begin(fixture, { command: "runbook patch prod" });
  await seeRun(fixture.app, runId, "asks for the reboot", ({ run }) => run.phase?.name === "manual");
  fixture.cluster.seal("vault-2");
});
afterEach(async () => {
  await abortOpenRuns(fixture);
  fixture.cluster.unseal("vault-2");
});
afterAll(async () => await fixture[Symbol.asyncDispose]());

const load = async () => (await fixture.app.core.runs.get(runId)).run;
const END = /^sealwatch_maintenance_end_timestamp_seconds\{.*vault_node="vault-2".*\} (.*)$/mu;

/** Waits until the exporter publishes this time limit, and returns that scrape. */
async function published(until: number | undefined): Promise<string> {
  return await waitFor(`the time limit ${until}`, async () => {
    const page = await fixture.scrape();
    return END.exec(page)?.[1] === (until && String(Math.floor(until / 1000))) ? page : undefined;
  });
}

async function expectExtensionBy(name: string): Promise<void> {
  const { run } = await seeRun(fixture.app, runId, "is extended", (loaded) =>
    loaded.run.notes.some(({ kind }) => kind === "extended"),
  );
  const note = run.notes.find(({ kind }) => kind === "extended");
  expect(note.by.name).toBe(name);
  await published(note.at + EXTENSION_MS);
}

describe("the maintenance of a team's own runbook", () => {
  it("is published for its node, and ends with an abort", async () => {
    const { maintenance } = await load();

    expect(await published(maintenance.since + MAINTENANCE_MS)).toMatch(
      /^sealwatch_problem\{.*problem="sealed-node".*maintenance="true"/mu,
    );
    await abortOpenRuns(fixture);
    expect(await published(undefined)).not.toContain('maintenance="true"');
  });

  it("shows its time limit in Slack, and is extended there", async () => {
    const { slack } = fixture;
    const seconds = Math.floor((await load()).maintenance.until / 1000);
    const card = await slack.waitForMessage((each) => byKey(KEYS.runCard(runId))(each) && holds(each, `^${seconds}^`));

    await slack.as(PEOPLE.carol).click(card.ts, ACTIONS.extend);

    await expectExtensionBy("carol");
  });

  it("shows its time limit on the web, and is extended there by a responder only", async () => {
    const path = `/runs/${runId}`;
    const page = await pageAt(fixture, path, fixture.as("bob"));

    expect(page).toContain(new Date((await load()).maintenance.until).toISOString());
    expect(page).toContain('id="extend"');
    expect(await pageAt(fixture, path, fixture.as("dave"))).not.toContain('id="extend"');
    expect((await post(fixture, path, { type: "extend" }, fixture.as("dave"))).status).toBe(409);
    await post(fixture, path, { type: "extend" }, fixture.as("bob"));
    await expectExtensionBy("bob");
  });

  it("shows its time limit in a terminal, with the command that extends it", async () => {
    const run = await load();
    const printed = renderRun(run)
      .flatMap(({ lines }) => lines)
      .join("\n");
    const words = /sealwatch (extend .*)/u.exec(printed)[1].split(" ");
    const login = ["--server", fixture.app.address, "--id-token-file", join(fixture.directory, "token")];

    expect(printed).toContain(new Date(run.maintenance.until).toISOString().slice(11, 16));
    expect(await call([...words, ...login], fixture.env)).toMatchObject({ code: 0 });
    await expectExtensionBy("bob");
  });

  it("is listed in the history, and opens no incident", async () => {
    const page = await waitFor("the maintenance in the history", async () => {
      await fixture.scrape();
      const text = await pageAt(fixture, "/incidents", fixture.as("bob"));
      return /id="maintenance".*Patch a host: vault-2/su.test(text) ? text : undefined;
    });

    expect(page).not.toContain('href="/incidents/prod-');
  });
});
