import { mkdir, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { loadRunbook } from "../../src/app/load-settings.ts";
import { matchGroup } from "../../src/app/open-slack.ts";
import { createReloadable } from "../../src/app/reload.ts";
import { whyMissing } from "../../src/runbook/broken-runbook.ts";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";
import { call } from "../cli/captured-io.ts";
import { ALERT } from "../slack/timeline.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { recordingLogger } from "./recording-logger.ts";
import { writeSettings } from "./settings-files.ts";

const SHIPPED = join(builtinRunbooks, "diagnose.yaml");

function runbook(id: string, { step = "say: hello", alerts = "" } = {}): string {
  const head = `id: ${id}\ntitle: Ours\nalerts: [${alerts}]\nmeaning: m\nimpact: i\nverify: v\nescalate: e\n`;
  return `${head}inputs:\n  cluster: { type: cluster }\nsteps:\n  - { id: one, ${step} }\n`;
}

/** A configuration with this `runbooks` section, and these files beside it. */
async function site(runbooks: object, files: Readonly<Record<string, string>>) {
  const directory = await temporaryDirectory();
  const at = (name: string): string => join(directory.path, name);
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(at(name)), { recursive: true });
    await writeFile(at(name), text);
  }
  const settings = await writeSettings(directory.path, { runbooks });
  return { ...settings, at, [Symbol.asyncDispose]: async () => await directory[Symbol.asyncDispose]() };
}

describe("runbooks.directories", () => {
  it("adds to the shipped runbooks, includes across folders, and lets the last folder replace", async () => {
    await using own = await site(
      { directories: ["a", "b"] },
      {
        "a/ours.yaml": runbook("ours", { step: "include: piece" }),
        "a/diagnose.yaml": runbook("diagnose"),
        "a/piece.yaml": runbook("piece"),
        "b/piece.yaml": runbook("piece", { step: "include: no-leader" }),
      },
    );
    const { runbooks, findings } = await own.load();
    expect(findings).toEqual([]);
    expect(runbooks.get("sealed-node")?.file).toBe(join(builtinRunbooks, "sealed-node.yaml"));
    expect(Object.keys(runbooks.get("ours")?.included ?? {})).toEqual(expect.arrayContaining(["piece", "no-leader"]));

    const said = [
      `${own.at("a/diagnose.yaml")}: replaces ${SHIPPED}`,
      `${own.at("b/piece.yaml")}: replaces ${own.at("a/piece.yaml")}`,
    ];
    for (const command of [
      ["config", "check", own.file],
      ["runbook", "lint", own.at("a"), own.at("b")],
    ]) {
      const { code, out } = await call(command);
      expect([code, out.split("\n").filter((line) => line.includes(": replaces "))]).toEqual([0, said]);
    }
  });

  it.each([
    { when: "has(steps.views)", notes: 1 },
    { when: 'inputs.cluster == "prod"', notes: 0 },
  ])("names the runbooks that lack a step before peers.json which reads $when", async ({ when, notes }) => {
    const step = JSON.stringify({ id: "acme_owner", when, manual: "Ask the owner." });
    const extension = `extends: no-leader\nadd: { before-recovery: [${step}] }`;
    await using own = await site({ directories: ["a"] }, { "a/no-leader.yaml": extension });
    const { code, out } = await call(["config", "check", own.file]);

    expect([code, out.split("\n").filter((line) => /lost-peer.*before-recovery/u.test(line)).length]).toEqual([
      0,
      notes,
    ]);
  });

  it("does not start the shipped runbook in place of a broken replacement, and says so", async () => {
    await using own = await site({ directories: ["a"] }, { "a/diagnose.yaml": "steps: [" });
    const { runbooks, broken } = await own.load();
    expect([runbooks.has("diagnose"), runbooks.has("sealed-node")]).toEqual([false, true]);
    expect(whyMissing("diagnose", { broken: () => broken, isLoaded: () => true })).toContain(
      `it replaces ${SHIPPED}, which is not used in its place`,
    );
  });

  it("reports a folder that cannot be read, also when only one runbook is loaded", async () => {
    await using own = await site({ directories: ["gone"] }, {});
    const { runbooks, findings } = await loadRunbook(await own.load(), "diagnose");
    expect(runbooks.has("diagnose")).toBe(true);
    expect(findings).toMatchObject([{ file: own.at("gone"), message: "cannot be read (ENOENT)" }]);
  });

  it("gives an alert to the team's runbook, although its label names a shipped one", async () => {
    await using own = await site(
      { directories: ["a", "b"] },
      {
        "a/first.yaml": runbook("first", { alerts: "VaultNodeSealed" }),
        "b/second.yaml": runbook("second", { alerts: "VaultNodeSealed" }),
      },
    );
    const { runbooks } = await own.load();
    const runbookFor = (alertname: string, label: string) =>
      matchGroup({ alerts: [{ ...ALERT, labels: { alertname, runbook: label } }] }, runbooks)?.runbook;
    expect(runbookFor("VaultNodeSealed", "sealed-node")).toBe("second");
    expect(runbookFor("VaultNodeSealed", "first")).toBe("first");
    expect(runbookFor("VaultNoActiveNode", "no-leader")).toBe("no-leader");
  });

  it("takes a new folder at a reload, and keeps its replacement while it cannot be read", async () => {
    await using own = await site({}, { "a/diagnose.yaml": runbook("diagnose") });
    const { logger, entries } = recordingLogger();
    const { runbooks, reload } = createReloadable(await own.load(), {}, logger);
    const file = own.at("a/diagnose.yaml");

    await own.change({ runbooks: { directories: ["a"] } });
    expect(await reload()).toBe(true);
    expect(entries).toContainEqual([
      "info",
      "a runbook replaces another",
      { runbook: "diagnose", file, replaces: SHIPPED },
    ]);

    await rename(own.at("a"), own.at("away"));
    expect(await reload()).toBe(false);
    expect(runbooks.current().get("diagnose")?.file).toBe(file);
  });
});

describe("runbooks.directory", () => {
  it("offers no shipped runbook, but lets its own include them", async () => {
    await using own = await site({ directory: "a" }, { "a/ours.yaml": runbook("ours", { step: "include: diagnose" }) });
    const settings = await own.load();
    expect([[...settings.runbooks.keys()], settings.findings]).toEqual([["ours"], []]);
    expect((await loadRunbook(settings, "diagnose")).runbooks.has("diagnose")).toBe(false);
  });
});
