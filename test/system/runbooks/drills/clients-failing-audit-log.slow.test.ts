/* Four callers fail at once. Each run follows one of them, and the person runs what it prints. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { describeRun } from "../../../../src/features/assistant/describe-run.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { ACTIONS } from "../../../../src/slack/ids.ts";
import { every } from "../../outages/application.ts";
import { allow, createEnvironment, PASSWORD, withAuditLogs } from "../../outages/client-environment.ts";
import { readCard, readPage } from "../../outages/client-screens.ts";
import { CHANNEL } from "../../../support/program/install.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { PEOPLE } from "../../../support/slack-people.ts";
import { startDrill } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import { abortedBy, answeredBy, runDrill } from "./run-drill.ts";

jest.setTimeout(300_000);

const CALLERS = ["checkout", "billing", "nightly", "ledger"];

describeOnBoth(["vault", "openbao", "postgresql"], "runbooks with the audit log", (product) => {
  const stack = new AsyncDisposableStack();
  const [apps, requests] = [{}, {}];
  let fixture, environment, shell;

  const waitForTask = async (text) =>
    await fixture.slack.waitForMessage(
      (message) =>
        message.threadTs !== undefined &&
        message.text.includes(":wrench:") &&
        JSON.stringify(message.blocks).includes(text),
      30_000,
    );

  /** If the task only names a setting and has no repair command, `undo` is the repair that the person makes. */
  async function drill(caller, beginning, undo = async (_task) => {}) {
    const fix = async (moment) => {
      const task = JSON.stringify((await waitForTask(":page_facing_up:")).blocks);
      expect(CALLERS.filter((each) => task.includes(each))).toEqual([caller]);
      expect(task).not.toContain("*Cause:*");
      expect(JSON.stringify(describeRun(moment.loaded, undefined).workForAPerson)).not.toContain(caller);
      await expect(requests[caller]()).rejects.toThrow(/^4/u);
      const login = `export VAULT_ADDR=${fixture.cluster.nodes[0].address} VAULT_TOKEN=$(cat ${fixture.directory}/token)`;
      for (const command of commandsOf(moment)) {
        const { code, printed } = await shell(`${login}; ${command}`);
        expect({ command, code }).toEqual({ command, code: 0 });
        const { credentials } = apps[caller];
        credentials.secret_id = /secret_id +(\S+)/u.exec(printed)?.[1] ?? credentials.secret_id;
      }
      await undo(task);
    };
    const carried = await runDrill(fixture, beginning, { fix_caller: fix });
    await requests[caller]();
    const story = {
      cluster: "1 node; audit log",
      begun: beginning.alert ?? "/vault runbook",
      fault: `${caller} fails`,
    };
    await endDrill(fixture, carried, { ...story, name: `clients-failing-${caller}`, verified: "its request succeeds" });
    return carried.ended.run.result;
  }

  beforeAll(async () => {
    const options = {
      ...withAuditLogs(),
      runbooks: ["first-look", "clients-failing", "lease-explosion"],
      readInterval: "5s",
    };
    fixture = stack.use(await startDrill({ product, nodes: 1, tls: false }, options));
    shell = await openShell(fixture);
    environment = await createEnvironment(fixture.cluster, stack);
    const { admin, operator, createApplication } = environment;
    await writeFile(join(fixture.directory, "token"), admin.token, { mode: 0o600 });
    await admin.write("pki/roles/ledger", { allow_any_name: true, ttl: "1h", key_type: "ec" });
    for (const name of CALLERS) {
      apps[name] = await createApplication(name, name === "nightly" ? { secret_id_ttl: 45 } : {}, 1);
      const {
        instances: [client],
        credentials,
        secret,
      } = apps[name];
      const special = {
        nightly: async () => await client.login(credentials),
        ledger: async () => await client.write("pki/issue/ledger", { common_name: "a.example.org" }),
      };
      requests[name] = special[name] ?? (async () => await client.read(secret));
      stack.use(every(500, requests[name]));
    }
    stack.use(every(5000, fixture.scrape));
    const patience = { timeoutMs: 180_000, everyMs: 2000 };
    await waitFor("the expiry", async () => await requests.nightly().then(() => undefined, String), patience);
    await operator.send("DELETE", apps.checkout.secret);
    await operator.write("sys/policies/acl/billing", allow("secret/data/other"));
    await operator.write("pki/roles/ledger", { allow_any_name: false, ttl: "1h", key_type: "ec" });
    await waitFor(
      "four failures",
      async () => (await fixture.scrape()).match(/^sealwatch_problem\{.*mount="[^"]/gmu)?.[3],
      patience,
    );
  }, 300_000);
  afterAll(async () => await stack.disposeAsync());

  it("lists the changes in the terminal, behind the card's button, and on the web for a person with a role", async () => {
    const [{ changes, complete }] = JSON.parse(await fixture.terminal("changes", "--caller=operator", "--json"));
    await fixture.alert("firing", { alertname: "VaultClientErrors", mount: "secret/", runbook: "clients-failing" });
    const card = await fixture.slack.waitForMessage(
      ({ blocks }) => JSON.stringify(blocks).includes(ACTIONS.changes),
      30_000,
    );
    await fixture.slack.as(PEOPLE.alice).click(card.ts, ACTIONS.changes);
    await waitFor(
      "the list",
      async () => /operator.*ledger/u.exec(JSON.stringify(fixture.slack.views(PEOPLE.alice)))?.[0],
    );
    const pages = [
      await readPage(fixture, "/changes"),
      await readCard(fixture, "changes operator"),
      await (await fetch(`${fixture.app.address}/changes`)).text(),
    ];

    expect(complete).toBe(true);
    expect(changes).toMatchObject([
      { path: "pki/roles/ledger", fields: ["allow_any_name"] },
      { path: "sys/policies/acl/billing", events: ["policy"] },
      { path: "secret/data/checkout/db", operation: "delete" },
    ]);
    expect(pages.map((page) => page.includes("ledger"))).toEqual([true, true, false]);
    expect(pages[0]).not.toContain(PASSWORD);
  });

  it("names no caller or path in a channel of another company, and gives them to a person with a role", async () => {
    const { slack } = fixture;
    const sent = () =>
      JSON.stringify([slack.messages(), slack.files().map(({ bytes }) => Buffer.from(bytes).toString())]);
    slack.setChannel({ id: CHANNEL, name: "vault", external: true });
    await slack.waitForMessage(({ blocks }) => JSON.stringify(blocks).includes("another company"), 60_000);
    const fix = async (moment) => {
      await waitForTask("sealwatch why");
      const card = slack.messages().findLast(({ blocks }) => JSON.stringify(blocks).includes(ACTIONS.takeOver));
      await slack.as(PEOPLE.dave).click(card.ts, ACTIONS.details);
      const details = () => JSON.stringify(slack.views(PEOPLE.dave));
      await waitFor("the command", async () => /undelete\/checkout/u.exec(details())?.[0]);
      expect(await fixture.terminal("why", "--cluster", "prod")).toMatch(/undelete\/checkout/u);
      expect(sent()).not.toMatch(new RegExp(CALLERS.join("|"), "u"));
      await abortedBy("alice", "it was read")(moment);
    };
    await runDrill(
      fixture,
      { command: "runbook clients-failing prod alert=VaultClientErrors mount=secret/" },
      { fix_caller: fix },
    );
    const end = await slack.waitForMessage(({ blocks }) => JSON.stringify(blocks).includes(ACTIONS.postmortem), 30_000);
    await slack.as(PEOPLE.dave).click(end.ts, ACTIONS.postmortem);
    await waitFor("the draft", async () => slack.files().find(({ name }) => name.endsWith("postmortem.md")));

    expect(sent()).not.toMatch(new RegExp(CALLERS.join("|"), "u"));
    slack.setChannel({ id: CHANNEL, name: "vault" });
    await slack.waitForMessage(({ blocks }) => JSON.stringify(blocks).includes("checkout"), 60_000);
  });

  it("undeletes the secret that the alert is about, although a policy fails at the same mount", async () => {
    const labels = { mount: "secret/", runbook: "clients-failing" };

    expect(await drill("checkout", { alert: "VaultClientErrors", labels })).toBe("resolved");
  });

  it("adds the stanza that the policy has lost", async () => {
    const command = "runbook clients-failing prod mount=secret";

    expect(await drill("billing", { command })).toBe("resolved");
  });

  it("names the role's field that was changed, and by whom", async () => {
    const undo = async (task) => {
      expect(task).toMatch(/operator.*allow_any_name/u);
      await environment.operator.write("pki/roles/ledger", { allow_any_name: true, ttl: "1h", key_type: "ec" });
    };

    expect(await drill("ledger", { command: "runbook clients-failing prod mount=pki" }, undo)).toBe("resolved");
  });

  it("replaces the secret ID, and unlocks the role", async () => {
    expect(await drill("nightly", { command: "runbook clients-failing prod" })).toBe("resolved");
  });

  it("names the caller behind the leases", async () => {
    const { instances, credentials } = await environment.createApplication("flood", {}, 1);
    for (let login = 0; login < 500; login++) await instances[0].login(credentials);
    let task;
    const source = async (moment) => {
      task = await waitForTask(":page_facing_up:");
      await abortedBy("alice", "the caller is known")(moment);
    };
    await runDrill(
      fixture,
      { command: "runbook lease-explosion prod" },
      { which: answeredBy("alice", "this one"), source },
    );

    expect(JSON.stringify(task.blocks)).toContain(`flood from ${instances[0].address} at auth/approle/login`);
  });
});
