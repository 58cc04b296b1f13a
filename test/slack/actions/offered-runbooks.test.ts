import { describe, expect, it } from "@jest/globals";
import type { Runbook } from "../../../src/runbook/schema.ts";
import { offeredRunbooks } from "../../../src/slack/actions/open-runbook.ts";
import { fakeBot } from "../fake-bot.ts";
import { alertGroup, runbook } from "../timeline.ts";

const more = (id: string, alerts: readonly string[]): Runbook => ({ ...runbook, id, title: id, alerts: [...alerts] });
const catalogOf =
  (...all: readonly Runbook[]) =>
  () =>
    new Map(all.map((held) => [held.id, { runbook: held }] as const));

describe("the runbooks that an alert's card offers", () => {
  it("are the one that matches it, and the others that list one of its alerts", () => {
    const catalog = catalogOf(more("kms-gone", ["VaultNodeSealed"]), runbook, more("leases", ["VaultLeases"]));
    expect(offeredRunbooks(fakeBot({ catalog }), alertGroup())).toEqual({
      runbook: { id: "sealed-node", title: "A node is sealed", needsInputs: false },
      others: [{ id: "kms-gone", title: "kms-gone" }],
    });
  });

  it.each([
    { name: "the alert names it", broken: { id: "sealed-node", alerts: [] }, labels: { runbook: "sealed-node" } },
    { name: "it lists the alert", broken: { id: "own", alerts: ["VaultNodeSealed"] }, labels: {} },
    { name: "the whole folder cannot be read", broken: { id: undefined, alerts: [] }, labels: {} },
  ])("are none, with the reason, when the one that should match is broken: $name", ({ broken, labels }) => {
    const file = "own.yaml";
    const findings = [{ file, line: 7, column: 1, rule: "yaml-syntax", message: "it ends in the middle" }];
    const files = { isLoaded: () => true, broken: () => [{ ...broken, file, findings }] };
    const group = alertGroup();
    const [alert] = group.alerts;
    if (alert === undefined) throw new Error("the group has no alert");
    const named = { ...group, alerts: [{ ...alert, labels: { ...alert.labels, ...labels } }] };
    const bot = fakeBot({ match: () => undefined, catalog: catalogOf() });
    const offered = offeredRunbooks({ ...bot, files }, named);
    expect(offered).toMatchObject({ runbook: undefined, others: [] });
    expect(offered.broken).toContain("own.yaml:7:1: it ends in the middle");
  });

  it("come with a warning when the team's own, which would have matched, is broken", () => {
    const findings = [{ file: "own.yaml", line: 7, column: 1, rule: "yaml-syntax", message: "it ends" }];
    const own = { id: "own", alerts: ["VaultNodeSealed"], file: "own.yaml", layer: 1, findings };
    const bot = fakeBot({ catalog: catalogOf(runbook) });
    const offered = offeredRunbooks({ ...bot, files: { isLoaded: () => true, broken: () => [own] } }, alertGroup());
    expect(offered).toMatchObject({ runbook: { id: "sealed-node" }, broken: expect.stringContaining("own.yaml:7:1") });
  });

  it("ask where the alerts differ, although the input has a default", () => {
    const own = { ...runbook, inputs: { destination: { type: "string", default: "nightly" } } } as const;
    const match = () => ({ runbook: runbook.id, inputs: {}, choices: { destination: ["nightly", "s3"] } });
    const bot = fakeBot({ match, catalog: catalogOf(own) });
    expect(offeredRunbooks(bot, alertGroup()).runbook).toMatchObject({ needsInputs: true });
  });

  it("include those that match other alerts of the group", () => {
    const match = () => ({ runbook: runbook.id, inputs: {}, others: ["diagnose"] });
    const bot = fakeBot({ match, catalog: catalogOf(runbook, more("diagnose", [])) });
    expect(offeredRunbooks(bot, alertGroup()).others).toEqual([{ id: "diagnose", title: "diagnose" }]);
  });

  it("ask for what no label gives", () => {
    const match = () => ({ runbook: runbook.id, inputs: { cluster: "prod" } });
    expect(offeredRunbooks(fakeBot({ match }), alertGroup()).runbook).toMatchObject({ needsInputs: true });
  });

  it.each([
    { name: "none answers it", match: () => undefined },
    { name: "the one that answers it is gone", match: () => ({ runbook: "gone", inputs: {} }) },
  ])("are none when $name", ({ match }) => {
    const catalog = catalogOf(more("kms-gone", ["VaultNodeSealed"]));
    expect(offeredRunbooks(fakeBot({ match, catalog }), alertGroup())).toEqual({ runbook: undefined, others: [] });
  });
});
