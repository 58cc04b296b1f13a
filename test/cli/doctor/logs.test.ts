import { expect, it } from "@jest/globals";
import { logs } from "../../../src/cli/doctor/rules/logs.ts";
import { started, summarize } from "../../server-log/samples.ts";
import { evaluation, exam } from "./exam.ts";

const healthy = evaluation();
const summary = summarize(started(healthy.at), healthy.at);

it("offers logs once if no node has a source", () => {
  expect(logs.evaluate(exam())).toMatchObject([{ level: "ok" }]);
});

it.each([
  ["arrives", { source: "push", summary }, "ok"],
  ["is quiet", { source: "pod" }, "ok"],
  ["has no source", undefined, "warning"],
  ["was never sent", { source: "push" }, "warning"],
  ["cannot be read any more", { source: "file", summary, error: "cannot read it: why; fix it" }, "warning"],
  ["comes too fast", { source: "file", summary: { ...summary, droppedAt: healthy.at } }, "warning"],
])("says of a node whose log %s", (_name, log, level) => {
  const evidence = { quotes: [], failingStarts: [], sources: new Map(log ? [["vault-0", log]] : []) };

  expect(logs.evaluate(exam({ evaluation: { ...healthy, logs: evidence } }))[0]).toMatchObject({
    node: "vault-0",
    level,
  });
});
