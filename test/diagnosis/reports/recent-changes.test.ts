import { expect, it } from "@jest/globals";
import { parseFilter } from "../../../src/cli/subcommands/changes.ts";
import { withoutLogs } from "../../../src/diagnosis/logs/without-logs.ts";
import { recentChanges } from "../../../src/diagnosis/reports/recent-changes.ts";
import { changesBlocks } from "../../../src/slack/render/changes.ts";
import { changesPage } from "../../../src/web/pages/changes-page.ts";
import { auditOf, changeOf, NOW } from "../audit-samples.ts";

const POLICY = changeOf({ at: NOW - 600_000, caller: "Terraform", address: "192.0.2.10", path: "sys/policies/acl/a" });
const eventOf = (kind, request) => ({ ...request, kind, isDenied: false });
const AUDIT = auditOf([changeOf(), POLICY], [eventOf("policy", POLICY), eventOf("root-token", POLICY)]);

const viewOf = (audit) => ({ cluster: "prod", at: NOW, audit: recentChanges(audit) });
const inSlack = (view, words = []) =>
  JSON.stringify(changesBlocks(view, { cluster: "prod", words, externalUrl: "https://sealwatch.example" }));

it("lists a write once, with all of its events", () => {
  expect(recentChanges(AUDIT)).toMatchObject({
    isComplete: true,
    changes: [{ events: [] }, { events: ["policy", "root-token"] }],
  });
});

it.each([
  ["no log", undefined],
  ["a log that has stopped", { ...AUDIT, isCurrent: false }],
  ["dropped records", { ...AUDIT, sources: new Map([["vault-0", { droppedAt: NOW }]]) }],
])("is not complete with %s", (_what, audit) => {
  expect(recentChanges(audit).isComplete).toBe(false);
});

it.each([
  [{ from: "5m" }, "operator"],
  [{ to: "5m" }, "Terraform"],
  [{ path: "secret/shop" }, "operator"],
  [{ path: "/v1/sys/*" }, "Terraform"],
  [{ caller: "terra" }, "Terraform"],
  [{ caller: "192.0.2.1" }, "operator"],
  [{ event: "root-token" }, "Terraform"],
])("filters by %j", (flags, caller) => {
  expect(recentChanges(AUDIT).changes.filter(parseFilter(flags, NOW))).toMatchObject([{ caller }]);
});

it("keeps the newest event of each kind in a shortened list, and searches all of it", () => {
  const writes = Array.from({ length: 200 }, (_, index) => changeOf({ at: NOW - index, caller: `job${index}` }));
  const denials = Array.from({ length: 30 }, (_, count) => eventOf("denials", { ...changeOf(), at: NOW + 1, count }));
  const view = viewOf(auditOf(writes, [...denials, eventOf("seal", POLICY)]));

  expect(inSlack(view)).toMatch(/job0.*Terraform/u);
  expect(inSlack(view)).not.toContain("job199");
  expect(inSlack(view, ["JOB199", "secret/shop"])).toContain("job199");
});

it("makes no link or mention of a name, and shows none where logs are hidden", () => {
  const name = "tracer` <!channel> <https://x.example|go> <a href=x> [go](https://x.example)";
  const change = changeOf({ caller: name, path: name, fields: [name], address: name });
  const view = viewOf(auditOf([change], [eventOf("seal", { ...change, at: 1 })]));

  for (const shown of [inSlack(view), changesPage([view], { cluster: "", words: "" }).body.text]) {
    expect(shown).toContain("tracer");
    expect(shown).not.toMatch(/<!channel|<https|<a /u);
  }
  expect(inSlack(withoutLogs(view))).not.toContain("tracer");
});
