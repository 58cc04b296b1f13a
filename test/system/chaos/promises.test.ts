import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import { said, summary } from "../../runs/store/run-fixtures.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { PASTED } from "./crowd.ts";
import { checkRecords, checkSettled } from "./promises.ts";
import type { ChaosFixture } from "./fixture.ts";

const SHARE = "a share of the key";
const READ = { type: "request", request: { operation: "read", path: "sys/key-status" } };
const DENIED = { ...READ, error: "permission denied" };

async function findingsIn({ log = "", posted = "", note = "", audit = READ as object, isTampered = false }) {
  await using directory = await temporaryDirectory();
  await writeFile(join(directory.path, "audit-file-a.log"), `${JSON.stringify(audit)}\n{"type":"requ`);
  const { runs } = createMemoryStore();
  await runs.append("R1", 0, [said(note)], summary());
  const fixture = {
    env: {},
    cluster: { nodes: [{ directory: directory.path }], rootToken: "the root token", unsealKeys: [SHARE] },
    store: { runs: isTampered ? { ...runs, verify: async () => 1 } : runs },
    replicas: [{ output: () => log }],
    slack: { payloads: () => [{ text: posted }] },
  };
  return (await checkRecords(fixture as unknown as ChaosFixture)).findings;
}

describe("the chaos run's check of records", () => {
  it("accepts a read, and the refusal of a token that has expired", async () => {
    expect(await findingsIn({})).toEqual([]);
    expect(await findingsIn({ audit: DENIED })).toEqual([]);
  });

  it.each([
    ["P3: there is a secret in the log", { log: SHARE }],
    ["P3: there is a secret in Slack", { posted: `hvs.${"minted".repeat(4)}` }],
    ["P3: there is a secret in the journals", { note: PASTED }],
    ["P10: the printed policy does not allow sys/key-status", { audit: { ...DENIED, auth: { policies: ["ours"] } } }],
    ["P11: the chain of R1 is broken", { isTampered: true }],
    ["a replica met an error of its own: TypeError: x", { log: "TypeError: x" }],
  ])("finds %s", async (finding, fault) => {
    expect(await findingsIn(fault)).toEqual([finding]);
  });
});

describe("the chaos run's check of a cluster at rest", () => {
  it("finds an alert without a card, and one that still fires", async () => {
    const prometheus = { alerts: async () => [{ labels: { alertname: "VaultNodeSealed" } }] };
    const fixture = { store: createMemoryStore(), slack: { messages: () => [] }, prometheus };

    expect(await checkSettled(fixture as unknown as ChaosFixture, ["Flood0Alert"])).toEqual([
      "P6: the alert Flood0Alert has 0 cards",
      "P8: VaultNodeSealed fires on a healthy cluster",
    ]);
  });
});
