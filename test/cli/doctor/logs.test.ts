import { expect, it } from "@jest/globals";
import { auditLogs, logs } from "../../../src/cli/doctor/rules/logs.ts";
import { logged, started, summarize } from "../../server-log/samples.ts";
import { evaluation, exam } from "./exam.ts";

const healthy = evaluation();
const summary = summarize(started(healthy.at), healthy.at);

const LEASE = "[INFO]  expiration: revoked lease: lease_id=auth/ldap/login/jane/h1";
const fileOf = (lines: readonly string[] | Buffer) => ({ source: "file", summary: summarize(lines, healthy.at) });

it("offers logs once if no node has a source", () => {
  expect(logs.evaluate(exam())).toMatchObject([{ level: "ok" }]);
});

it.each([
  ["arrives", { source: "push", summary }, "ok"],
  ["is quiet", { source: "pod" }, "ok"],
  ["has no source", undefined, "warning"],
  ["was never sent", { source: "push" }, "warning"],
  ["cannot be read any more", { source: "file", summary, error: "cannot read it: why; fix it" }, "warning"],
  ["has only an exit message", fileOf(["Error initializing core: no disk"]), "ok"],
  ["has a wrapper's line", fileOf([...started(healthy.at - 3_600_000), "renewed the certificate"]), "ok"],
  ["is another program's", fileOf(["GET /index.html 200"]), "warning"],
  ["has lost its times", fileOf([LEASE]), "warning"],
  ["has lost its times since it was read", fileOf([...started(healthy.at - 3_600_000), LEASE]), "warning"],
  ["has its times again", fileOf([LEASE, ...started(healthy.at)]), "ok"],
  ["is in an unknown envelope", fileOf([JSON.stringify({ body: logged(healthy.at, "INFO", "a") })]), "warning"],
  ["is UTF-16", fileOf(Buffer.from(`\uFEFF${started(healthy.at).join("\r\n")}`, "utf16le")), "warning"],
  ["comes too fast", { source: "file", summary: { ...summary, droppedAt: healthy.at } }, "warning"],
])("says of a node whose log %s", (_name, log, level) => {
  const evidence = {
    quotes: [],
    standing: [],
    starting: [],
    sources: new Map([log ? ["vault-0", log] : ["vault-1", { source: "pod" }]]),
  };

  expect(logs.evaluate(exam({ evaluation: { ...healthy, logs: evidence } }))[0]).toMatchObject({
    node: "vault-0",
    level,
  });
});

it.each([
  ["arrive", {}, 0],
  ["never came, which only the leader's must", { lastRecordAt: undefined }, 1],
  ["have stopped", { lastRecordAt: healthy.at - 3_600_000 }, 1],
  ["cannot be read", { error: "cannot read it: why; fix it" }, 3],
  ["are late", { lagMs: 60_000 }, 3],
  ["lose records", { dropped: 5, droppedAt: healthy.at }, 3],
  ["lost records yesterday", { dropped: 5, droppedAt: healthy.at - 86_400_000 }, 0],
])("evaluates audit logs that %s", (_name, state, warnings) => {
  const source = { source: "file", lastRecordAt: healthy.at, lagMs: 0, dropped: 0, ...state };
  const audit = { sources: new Map(healthy.nodes.map(({ name }) => [name, source])) };
  const verdicts = auditLogs.evaluate(exam({ evaluation: { ...healthy, audit } }));

  expect(verdicts.filter(({ level }) => level === "warning")).toHaveLength(warnings);
});
