import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { sendNotification } from "../../../src/runs/runner/send-notification.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { openSite, startWebhook, writeSite } from "./site.ts";

const KEY = "canary-key-of-the-status-page";

it("reaches a real HTTP server without a gate, and leaves neither its key nor the response in the run", async () => {
  await using directory = await temporaryDirectory();
  await using page = await startWebhook();
  await writeFile(join(directory.path, "key"), KEY, { mode: 0o600 });
  const http = {
    method: "PUT",
    url: `${page.url}/{cluster}`,
    headers: { Authorization: { file: "key" } },
    body: { state: "{state}" },
  };
  const calls = [
    { name: "tell", description: "d", danger: "notification", inputs: { state: { type: "string" } }, http },
  ];
  const clusters = [{ name: "prod", nodes: [{ name: "a", address: page.url }] }];
  const steps = ["down", "up"].map((state) => ({ id: state, do: "tell", with: { state } }));
  const site = await openSite(await writeSite(directory.path, { clusters, calls }, { work: steps }));

  const run = await site.start("work").finally(async () => await site.core.close());

  expect(run).toMatchObject({ result: "resolved", gates: [] });
  expect(page.received.filter(({ line }) => line === "PUT /prod")).toMatchObject([
    { body: '{"state":"down"}', headers: { authorization: KEY } },
    { body: '{"state":"up"}' },
  ]);
  expect(JSON.stringify(run)).not.toContain(KEY);
}, 30_000);

const LOG_LINE = "failed to open /srv/customer-7/audit.log";
const run = {
  runbook: { steps: [{ id: "log", check: "kubernetes.logs" }] },
  included: {},
  results: { log: { lines: [LOG_LINE] } },
  steps: [],
};

it.each([
  ["a token", ["hvs", "CAESIJlWh3kq8Zx1Tn4Yb7Vd0Rf2Gm6Pc9Ue5Sa"].join("."), true],
  ["a log line", `Vault says: ${LOG_LINE}`, true],
  ["a call that the configuration has since given a gate", "up", undefined],
])("does not send %s", async (_name, state, isNotification) => {
  const sent = [];
  const actions = new Map([["tell", { isNotification, perform: async (_context, input) => sent.push(input) }]]);

  await expect(
    sendNotification({ name: "tell", with: { state } }, { actions, context: {}, run }),
  ).rejects.toMatchObject({
    reason: "refused",
  });
  expect(sent).toEqual([]);
});
