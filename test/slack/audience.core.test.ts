import { describe, expect, it } from "@jest/globals";
import type { SlackStandInOptions } from "../support/slack/stand-in.ts";
import { alertActionSelector } from "../../src/diagnosis/advice/alert-action.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { Secret } from "../../src/lib/secret.ts";
import { Runbook } from "../../src/runbook/schema.ts";
import type { RunEvent } from "../../src/runs/engine/events.ts";
import { createAudience } from "../../src/slack/audience.ts";
import { ACTIONS } from "../../src/slack/ids.ts";
import { BOT_TOKEN, byKey, CHANNEL, littleInsight, openBotFixture, until, type BotFixture } from "./fixture.ts";
import { identify, USERS } from "./memory.ts";
import { SEALED } from "./status-views.ts";
import { alertGroup, alice, finished, runbook, started, T0 } from "./timeline.ts";

const QUOTE = {
  node: "vault-2",
  at: T0,
  caption: "vault-2 logs",
  text: "canary-status",
  hint: "",
  relevance: "exit",
} as const;
const VIEW = { ...SEALED, logQuotes: [QUOTE], next: SEALED.next && { ...SEALED.next, logQuotes: [QUOTE] } };
const insight = { ...littleInsight, alertActionSelector, cluster: async () => VIEW };

const POD_LINES = Array.from({ length: 12 }, (_, index) => `canary-pod ${index} ${"of a long line ".repeat(20)}`);
const LOGGED = "canary-monitor: the plugin refuses the user payments";

const READING = Runbook.parse({
  ...runbook,
  steps: [
    { id: "pod", title: "Pod", check: "kubernetes.logs", with: { node: "vault-2" }, fold: false },
    { id: "log", title: "Log", check: "vault.server-log" },
    { id: "clients", title: "Clients", check: "cluster.client-problems" },
    { id: "list", title: "List", check: "investigation.list", with: { list: "leak" }, fold: false },
    { id: "fix", title: "Fix", manual: "Fix it.", watch: { check: "vault.server-log", until: "result.count == 0" } },
  ],
});

/** A run that has read log text in every way, and waits at a task that quotes it. */
function runWithLogText(): readonly RunEvent[] {
  const read = (step: string, result: object, text: string) => [
    { type: "StepStarted", at: T0 + 1000, step, title: step },
    { type: "StepSucceeded", at: T0 + 2000, step, result, text, by: undefined },
  ];
  const fixes = { has_log_names: true, target: "canary-path", fixes: "" };
  return [
    { ...started("R1"), runbook: READING },
    ...read("pod", { lines: POD_LINES }, POD_LINES.join("\n")),
    ...read("log", { error: LOGGED, groups: [`3 × ${LOGGED}`] }, `3 × ${LOGGED.slice(0, 30)}…`),
    ...read("clients", fixes, "Clients fail."),
    ...read("list", { names: ["1: canary-token"] }, "1 token: 1: canary-token."),
    { type: "StepStarted", at: T0 + 4000, step: "fix", title: "Fix" },
    {
      type: "ManualBegun",
      at: T0 + 4000,
      step: "fix",
      text: `Vault logs: \`${LOGGED}\``,
      commands: ["vault kv undelete -mount=secret canary-path", "vault status"],
      watch: { call: { name: "vault.server-log", with: {} }, everyMs: 5000 },
    },
    { type: "Polled", at: T0 + 5000, step: "fix", progress: "Still logged: canary-progress" },
  ] as RunEvent[];
}

async function publish(slack: Partial<SlackStandInOptions>, ...more: readonly RunEvent[]): Promise<BotFixture> {
  const fixture = await openBotFixture({ insight, renderChart: async () => new Uint8Array() }, { slack });
  await fixture.alerts.put(alertGroup());
  fixture.runs.append("R1", ...runWithLogText(), ...more);
  await fixture.bot.idle();
  return fixture;
}

/** The canaries in everything that was ever sent, including uploads and versions that were edited since. */
function canariesIn({ slack }: BotFixture): readonly string[] {
  const sent = JSON.stringify([slack.payloads(), slack.files().map(({ bytes }) => Buffer.from(bytes).toString())]);
  return [...new Set(sent.match(/canary-[a-z]+/gu))].toSorted();
}

const withUser = (user: object) => ({ users: [...USERS, { id: "U0OTHER", name: "other", ...user }] });
const channel = { id: CHANNEL, name: "vault-incidents" };

describe("log text in a channel", () => {
  it.each<{ name: string; slack: Partial<SlackStandInOptions> }>([
    { name: "only members", slack: {} },
    { name: "another app", slack: withUser({ account: "bot" }) },
    {
      name: "no guest, although the workspace has one",
      slack: { ...withUser({ account: "guest" }), channel: { ...channel, members: ["U0BOB"] } },
    },
  ])("is shown if it has $name", async ({ slack }) => {
    await using fixture = await publish(slack);

    expect(canariesIn(fixture)).toEqual(
      ["monitor", "path", "pod", "progress", "status", "token"].map((kind) => `canary-${kind}`),
    );
  });

  it.each<{ name: string; slack: Partial<SlackStandInOptions>; says: string }>([
    { name: "a guest", slack: withUser({ account: "guest" }), says: "has guests" },
    { name: "a visitor", slack: withUser({ teamId: "T0OTHER" }), says: "another company" },
    { name: "another company", slack: { channel: { ...channel, external: true } }, says: "another company" },
    {
      name: "an account that cannot be read",
      slack: { channel: { ...channel, members: ["U0GONE"] } },
      says: "cannot tell",
    },
    {
      name: "members that cannot be listed",
      slack: { scopes: ["chat:write", "files:write", "users:read"] },
      says: "cannot tell",
    },
  ])("is hidden, also after the run, if it has $name", async ({ slack, says }) => {
    await using fixture = await publish(slack);
    const shown = JSON.stringify(fixture.slack.messages());
    fixture.runs.append("R1", { ...finished(), text: `Not fixed: the log still has \`${LOGGED}\`.` } as RunEvent);
    await fixture.bot.idle();

    expect(canariesIn(fixture)).toEqual([]);
    expect([says, "vault status", "sealwatch why --cluster prod"].filter((text) => !shown.includes(text))).toEqual([]);
  });

  it("is behind Details for a person with a role alone", async () => {
    await using fixture = await publish(withUser({ account: "guest" }));
    const card = fixture.slack.messages().find(byKey("run:R1/card"));
    const detailsFor = async (member: string): Promise<string> => {
      await fixture.slack.as(member).click(card?.ts ?? "", ACTIONS.details);
      await fixture.bot.idle();
      return JSON.stringify(fixture.slack.views(member));
    };

    expect(await detailsFor("U0OTHER")).not.toContain("canary-");
    const details = await detailsFor("U0CAROL");
    for (const kind of ["monitor", "path", "pod", "status", "token"]) expect(details).toContain(`canary-${kind}`);
  });

  it("is in the direct message of a call for help only for a person with a role", async () => {
    const to = ["U0BOB", "U0OTHER"].map((id) => ({ id: `slack:${id}`, name: id }));
    const help = { type: "Said", at: T0 + 6000, kind: "help", text: "Please look.", by: alice, to } as const;
    await using fixture = await publish(withUser({ account: "guest" }), help);
    await until(() => fixture.slack.directMessages("U0OTHER").length > 0);

    expect(JSON.stringify(fixture.slack.directMessages("U0BOB"))).toContain("canary-status");
    expect(JSON.stringify([fixture.slack.directMessages("U0OTHER"), fixture.slack.messages()])).not.toContain(
      "canary-",
    );
  });
});

describe("a channel's audience", () => {
  async function open(count: number) {
    const users = Array.from({ length: count }, (_, index) => ({ id: `U0N${index}`, name: `n${index}` }));
    const fixture = await openBotFixture({}, { sameTime: true, slack: { users } });
    const { apiUrl } = fixture.slack;
    const audience = createAudience({
      botToken: new Secret(BOT_TOKEN),
      apiUrl,
      identify,
      ...fixture.time,
      logger: silentLogger,
    });
    const aMinuteLater = async () => {
      await fixture.time.pass(60_000);
      return await audience(CHANNEL);
    };
    return { ...fixture, audience, aMinuteLater };
  }

  it("changes when a member becomes a guest, and back", async () => {
    await using fixture = await open(3);
    expect(await fixture.audience(CHANNEL)).toBeUndefined();
    fixture.slack.changeUser("U0N2", { account: "guest" });
    expect(await fixture.aMinuteLater()).toBe("outsiders");
    fixture.slack.changeUser("U0N2", { account: "member" });
    expect(await fixture.aMinuteLater()).toBeUndefined();
  });

  it("is unknown in a large channel until every account is read, within Slack's rate limit", async () => {
    await using fixture = await open(130);
    const seen = [await fixture.audience(CHANNEL), ...(await Array.fromAsync([1, 2, 3], fixture.aMinuteLater))];

    expect(seen).toEqual(["unknown", "unknown", undefined, undefined]);
  });
});
