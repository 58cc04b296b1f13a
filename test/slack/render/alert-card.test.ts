import { describe, expect, it } from "@jest/globals";
import { alertCard, alertMessages, alertResolved, type AlertCard } from "../../../src/slack/render/alert-card.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { positionOf } from "../../support/position.ts";
import { ALERT, alertGroup, finished, gateOpened, started, T0 } from "../timeline.ts";
import { actionsOf, loaded } from "./render.ts";

const CARD: AlertCard = {
  group: alertGroup(),
  id: "0123456789ab",
  runbook: { id: "sealed-node", title: "A node is sealed" },
  runs: [],
  externalUrl: "https://sealwatch.example",
};
const textOf = (change: Partial<AlertCard>): string => JSON.stringify(alertCard({ ...CARD, ...change }));
const openRun = loaded([started("R1"), ...gateOpened()]).run;

/** Builds a group with alerts for `count` nodes. Every second alert is resolved. */
function ofNodes(count: number): AlertCard["group"] {
  const alerts = Array.from({ length: count }, (_, index) => ({
    ...ALERT,
    status: index % 2 === 0 ? ("firing" as const) : ("resolved" as const),
    labels: { ...ALERT.labels, vault_node: `vault-${index}` },
    annotations: { summary: `vault-${index} is sealed` },
  }));
  return alertGroup("firing", { alerts });
}

describe("the card of an alert", () => {
  it.each([
    { name: "what", says: '"text":"VaultNodeSealed"' },
    { name: "since when", says: ":rotating_light: *Firing* since <!date^" },
    { name: "how bad and where", says: "severity `page` · cluster `prod` · node `vault-2`" },
    { name: "what that means", says: ":red_circle: vault-2 of prod is sealed" },
    { name: "where to read on", says: "<https://sealwatch.example/runbooks/sealed-node|Runbook page>" },
    { name: "that nobody is on it", says: "nobody is on it yet" },
  ])("says $name", ({ says }) => {
    expect(textOf({})).toContain(says);
  });

  it("is headed by a failing client and its error while the alert fires, and still names the alert", () => {
    const summary = `\`shop:tada:\` is denied \`${"a".repeat(200)}\``;
    const quote = { relevance: "client", caption: summary, summary, text: "permission denied", hint: "" };
    const next = { title: "Fix it", advice: "", where: "", command: "", warning: "", logQuotes: [quote] };
    const headerOf = (change) => alertCard({ ...CARD, ...change }).blocks[0].text.text;

    expect(headerOf({ next })).toMatch(/^shop\W+tada.*permission denied$/u);
    expect(headerOf({ next })).not.toContain(":tada:");
    expect(headerOf({ next }).length).toBeLessThanOrEqual(150);
    expect(JSON.stringify(alertCard({ ...CARD, next }).blocks)).toContain("VaultNodeSealed");
    expect(headerOf({ next, group: alertGroup("resolved") })).toBe("VaultNodeSealed");
    expect(headerOf({ next: { ...next, logQuotes: [] } })).toBe("VaultNodeSealed");
  });

  it("shows where a page leads that is not ours", () => {
    const alerts = [{ ...ALERT, annotations: { runbook_url: "https://wiki.example/sealed" } }];
    expect(textOf({ group: alertGroup("firing", { alerts }) })).toContain("|Runbook page (wiki.example)>");
  });

  it.each([
    { annotations: { summary: "", description: "vault-2 does not answer" }, says: "vault-2 does not answer" },
    { annotations: { summary: " \n", description: "", message: "no answer" }, says: "no answer" },
    { annotations: { summary: "" }, says: "VaultNodeSealed" },
  ])("takes an empty annotation for none, and says $says", ({ annotations, says }) => {
    expect(textOf({ group: alertGroup("firing", { alerts: [{ ...ALERT, annotations }] }) })).toContain(
      `:red_circle: ${says}"`,
    );
  });

  it("says the alert's own next step once, as text, where the runbook has no steps for that alert", () => {
    const annotations = { summary: "The disk is nearly full.", description: "2% are free. Next: tell <!channel>." };
    const group = alertGroup("firing", { alerts: ofNodes(3).alerts.map((alert) => ({ ...alert, annotations })) });
    const runbook = { id: "diagnose", title: "Find out what is wrong" };

    expect(textOf({ group, runbook }).split("2% are free. Next: tell &lt;!channel&gt;.")).toHaveLength(2);
    expect(textOf({ group })).not.toContain("Next:");
  });

  it("names the mount in the notification", () => {
    const labels = { alertname: "VaultMountFailing", vault_cluster: "prod", mount: "auth/kubernetes/" };
    expect(alertCard({ ...CARD, group: alertGroup("firing", { alerts: [{ ...ALERT, labels }] }) }).text).toBe(
      "Firing: VaultMountFailing cluster `prod` · mount `auth/kubernetes/`",
    );
  });

  it("takes an empty label for none", () => {
    const alerts = [{ ...ALERT, labels: { alertname: "", vault_cluster: "prod", vault_node: "" } }];
    expect(alertCard({ ...CARD, group: alertGroup("firing", { alerts }) }).text).toBe(
      "Firing: Alert without a name cluster `prod`",
    );
  });

  it("links the pages of nodes that fire first, each by its node", () => {
    const alerts = ofNodes(6).alerts.map((alert, index) => ({
      ...alert,
      annotations: { runbook_url: `https://sealwatch.example/${index}` },
    }));
    expect(textOf({ group: alertGroup("firing", { alerts }) }).match(/Runbook page[^>]*/gu)).toEqual(
      ["vault-0", "vault-2", "vault-4"].map((node) => `Runbook page for ${node}`),
    );
  });

  it("says that a firing notification was treated as a late one", () => {
    expect(textOf({ group: alertGroup("resolved", { lateFiringAt: T0 }) })).toContain("was treated as a late one");
  });

  it("counts what fires and what is over, and puts together what one node has", () => {
    const text = textOf({ group: ofNodes(4) });
    expect(text).toContain("2 firing, 2 resolved");
    expect(text).toContain("*vault-0*\\n:red_circle: vault-0 is sealed");
    expect(positionOf(text, "*vault-2*")).toBeLessThan(positionOf(text, "*vault-1*"));
  });

  it("of many nodes shows some and counts the rest", () => {
    const text = textOf({ group: ofNodes(60) });
    expect(text).toContain("_and 54 more on 54 other nodes_");
    expect(text).toContain("and 50 more");
  });

  it("says who is on it, what their run waits for and where to watch", () => {
    const text = textOf({ runs: [openRun] });
    expect(text).toContain("A node is sealed: :lock: Approve: Make the leader step down");
    expect(text).toContain("*alice* is on it");
    expect(text).toContain("<https://sealwatch.example/runs/R1|web>");
    expect(text).not.toContain("nobody is on it");
  });

  it("opens the runbook at once, or a form where the labels do not give everything", () => {
    const { runbook } = CARD;
    expect(actionsOf(alertCard(CARD))).toEqual([ACTIONS.openRunbook]);
    expect(textOf({})).toContain('"value":"alert:0123456789ab"');
    const needingInputs = runbook === undefined ? undefined : { ...runbook, needsInputs: true };
    expect(actionsOf(alertCard({ ...CARD, runbook: needingInputs }))).toEqual([ACTIONS.openRunbookForm]);
  });

  it("offers the other runbooks that list the alert too", () => {
    const others = [
      { id: "kms-gone", title: "The KMS is gone" },
      { id: "lost-quorum", title: "Quorum is lost" },
    ];
    const text = textOf({ others });
    expect(text).toContain('"value":"alert:0123456789ab:kms-gone"');
    expect(text).toContain('"text":"Quorum is lost…"');
  });

  it("says that no runbook matches it", () => {
    const text = textOf({ runbook: undefined });
    expect(text).toContain("there is no runbook for this alert");
    expect(text).not.toContain("nobody is on it");
    expect(actionsOf(alertCard({ ...CARD, runbook: undefined }))).toEqual([]);
  });

  it("says why the matching runbook cannot be started, and offers no button that would fail", () => {
    const card = { ...CARD, runbook: undefined, broken: "`sealed-node` cannot be started: `x.yaml:1:1: …`" };
    const text = JSON.stringify(alertCard(card));
    expect(text).toContain(":warning: `sealed-node` cannot be started");
    expect(text).not.toContain("there is no runbook for this alert");
    expect(actionsOf(alertCard(card))).toEqual([]);
  });

  it("that is resolved says when and after how long, and opens nothing any more", () => {
    const card = { ...CARD, group: alertGroup("resolved") };
    expect(JSON.stringify(alertCard(card))).toContain(":white_check_mark: *Resolved* <!date^");
    expect(JSON.stringify(alertCard(card))).toContain("after 2m");
    expect(actionsOf(alertCard(card))).toEqual([]);
  });
});

describe("the reply that an alert is resolved", () => {
  const quick = { startsAt: T0 - 30_000 };

  it.each([
    { name: "is due when it fired longer than a minute", group: alertGroup("resolved"), runs: [], due: true },
    {
      name: "is not when it was over before anybody looked",
      group: alertGroup("resolved", quick),
      runs: [],
      due: false,
    },
    {
      name: "is when a run hangs on it, however short",
      group: alertGroup("resolved", quick),
      runs: [openRun],
      due: true,
    },
    { name: "is not while it fires", group: alertGroup("firing"), runs: [openRun], due: false },
  ])("$name", ({ group, runs, due }) => {
    expect(alertResolved({ ...CARD, group, runs }) !== undefined).toBe(due);
  });

  it("is posted once, and says which runs are still open", () => {
    const ended = loaded([started("R2"), finished()]).run;
    const reply = alertResolved({ ...CARD, group: alertGroup("resolved"), runs: [openRun, ended] });
    expect(reply).toMatchObject({ mode: "once", key: `alert:0123456789ab/resolved:${T0 - 120_000}` });
    expect(reply?.text).toContain("*Resolved* after 2m: VaultNodeSealed\n:book: A node is sealed is still open");
    expect(reply?.text.match(/:book:/gu)).toHaveLength(1);
  });
});

describe("the messages of an alert", () => {
  it.each([
    { name: "while it fires: its card", group: alertGroup(), modes: ["live"] },
    {
      name: "once it is over: its card, and a word in its thread",
      group: alertGroup("resolved"),
      modes: ["resolved", "once"],
    },
  ])("are, $name", ({ group, modes }) => {
    const messages = alertMessages({ ...CARD, group });
    expect(messages.map(({ mode }) => mode)).toEqual(modes);
    expect(messages[0]?.key).toBe("alert:0123456789ab/card");
  });
});
