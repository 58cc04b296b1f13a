import { writeFile } from "node:fs/promises";
import { describe, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { renderRun } from "../../../src/cli/run/render-run.ts";
import { loadTests } from "../../../src/runbook-test/load-tests.ts";
import { executeTest } from "../../../src/runbook-test/execute.ts";
import type { PreparedTest } from "../../../src/runbook-test/test-file.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import { helpOf } from "../../../src/runs/screen/request.ts";
import { runList } from "../../../src/web/pages/run-list.ts";
import { runPage } from "../../../src/web/pages/run-page.ts";
import { postmortemOf, sectionOf } from "../../incidents/postmortem/drafts.ts";
import { render, loaded } from "../../slack/render/render.ts";
import { recoveryTitle } from "../../support/shipped-wording.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { pattern } from "../../support/text-matchers.ts";
import { actor } from "../engine/run-specification.ts";

jest.setTimeout(60_000);

const HEAD = { id: "own", title: "Own", meaning: "-", impact: "-", verify: "-", escalate: "-", rollback: "Xyzzy." };

async function played(steps: readonly object[], test: object): Promise<readonly RunEvent[]> {
  await using folder = await temporaryDirectory();
  const tests = [{ name: "-", ...test, expect: { outcome: "resolved" } }];
  await writeFile(`${folder.path}/own.yaml`, stringify({ ...HEAD, inputs: { cluster: { type: "cluster" } }, steps }));
  await writeFile(`${folder.path}/own.test.yaml`, stringify({ runbook: "own", inputs: { cluster: "prod" }, tests }));
  const { suites, findings } = await loadTests([`${folder.path}/own.yaml`]);
  expect(findings).toEqual([]);
  const { events, problems } = await executeTest(suites[0]?.tests[0] as PreparedTest);
  expect(problems).toEqual([]);
  expect(viewRun(loaded(events).run).state).toBe("resolved");
  return events;
}

const VISITOR = {
  now: 0,
  actor: actor("alice"),
  signInUrl: undefined,
  breakGlass: false,
  onCall: [],
  nodes: [],
  slackUrl: undefined,
  vitals: [],
  findRunbook: (id: string) => ({ runbook: { title: id, inputs: { cluster: { type: "cluster" as const } } } }),
};

function screensOf(events: readonly RunEvent[]): readonly string[] {
  const now = loaded(events);
  const { messages } = render(events);
  return [
    JSON.stringify([messages[0], messages.at(-1)]),
    String(runPage(now, VISITOR).body),
    JSON.stringify(renderRun(now.run, new Set(), false, VISITOR)),
  ];
}

describe("a run that seals the cluster", () => {
  const nodes = ["vault-0", "vault-1", "vault-2"];
  const shipped = [{ id: "fix", include: "emergency-seal", with: { reason: "a leak" } }];
  const own = [
    { id: "look", check: "vault.leader" },
    { id: "seal", do: "vault.seal-cluster", with: { cluster: "${inputs.cluster}" } },
  ];
  const approval = { at: "seal", by: ["approver", "second"], approve: "prod" };
  const endWatch = { at: "fix.rounds[0].guard", skip: "we know enough" };
  const people = [{ at: "fix.measure", answer: "seal everything" }, { ...approval, at: "fix.seal_all" }, endWatch];
  const byStarter = /Sealed by the starter at \d\d:\d\d UTC/u;

  it.each([
    ["through the shipped runbook", shipped, { people }, byStarter],
    ["with a call of its own", own, { people: [approval] }, byStarter],
    [
      "that it found sealed",
      shipped,
      { cluster: { faults: [{ seal: nodes }] }, people: [endWatch] },
      /Sealed on purpose/u,
    ],
  ])("%s says so everywhere, and offers the reopening", async (_how, steps, test, heading) => {
    const events = await played(steps, test);
    const [slack, page, terminal] = screensOf(events);
    const list = String(runList([loaded(events)], { now: 0, mayRead: true }));

    for (const screen of [slack, page, terminal, list, await postmortemOf([events])]) expect(screen).toMatch(heading);
    for (const screen of [slack, page, terminal, list])
      expect(screen).not.toMatch(/\*Resolved|RESOLVED|chip ok|phase good/u);
    expect(slack).toContain(':reopen-after-seal"');
    expect(page).toContain("/runbooks/reopen-after-seal?cluster=prod");
    expect(terminal).toContain("sealwatch run reopen-after-seal cluster=prod");
  });

  it("and unseals it again is resolved", async () => {
    const reopen = { id: "open", manual: "Open it.", watch: { check: "vault.leader", until: "result.known" } };
    const events = await played([...own, reopen], {
      people: [approval],
      changes: [{ when: "open", do: [{ unseal: nodes }] }],
    });

    for (const screen of screensOf(events)) expect(screen).toMatch(/\*Resolved|RESOLVED|chip ok/u);
  });
});

describe("a recovery with peers.json", () => {
  it("states its consequence and its rollback, and never asks for the old nodes afterwards", async () => {
    const events = await played([{ id: "fix", include: "no-leader" }], {
      cluster: { faults: [{ stop: ["vault-1", "vault-2"] }] },
      changes: [
        { when: "fix.stop", after: "1m", do: [{ stop: "vault-0" }] },
        { when: "fix.peers", after: "1m", do: [{ recover: "vault-0" }, { unseal: "vault-0" }] },
      ],
      people: [
        { at: "fix.start_node", answer: "gone" },
        { at: "fix.way", answer: "yes" },
        { at: "fix.bring_back", skip: "the disks are lost" },
        { at: "fix.copies", confirm: true },
        { at: "fix.stop", answer: "continue", refused: "phrase" },
        { at: "fix.stop", answer: "prod" },
        { at: "fix.replace", answer: "finish" },
        { at: "fix.saved_by_hand", confirm: true },
      ],
    });
    const until = (step: string) =>
      events.slice(0, events.findIndex((event) => event.type === "ManualBegun" && event.step === step) + 1);
    const helpAt = (step: string) => JSON.stringify(helpOf(loaded(until(step)).run as OpenRun));
    const undone = sectionOf(await postmortemOf([events]), "Follow-ups");

    for (const screen of screensOf(until("fix.bring_back"))) expect(screen).toContain("You give up vault-1, vault-2");
    expect(helpAt("fix.peers")).toContain("tar -C RAFT_PATH -xzpf");
    expect(helpAt("fix.peers") + helpAt("fix.copies")).not.toMatch(/step-down|Xyzzy/u);
    for (const screen of screensOf(events))
      expect(screen).toMatch(/Do not start or unseal vault-1, vault-2 with old data/u);
    expect(undone).toContain("rejoin empty");
    expect(undone).not.toMatch(pattern`${recoveryTitle("start")}|${recoveryTitle("snapshot")}`);
  });
});
