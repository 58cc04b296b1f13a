import { readdir, readFile, writeFile } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { catalogSource } from "../../src/app/load-settings.ts";
import { builtinRunbooks } from "../../src/runbook/catalog/layout.ts";
import { loadSettings } from "./load-settings.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { FEW_RUNBOOKS, writeSettings } from "./settings-files.ts";

describe("loadSettings", () => {
  it("gives the configuration with its defaults, and its runbooks by id", async () => {
    await using directory = await temporaryDirectory();
    const { file } = await writeSettings(directory.path);
    const loading = await loadSettings(file, {});
    expect(loading).toMatchObject({ ok: true, warnings: [], settings: { file, config: { log: { level: "info" } } } });
    expect(loading.ok && [...loading.settings.runbooks.keys()].sort()).toEqual(FEW_RUNBOOKS);
  });

  it("uses the runbooks that sealwatch ships when the configuration names none", async () => {
    await using directory = await temporaryDirectory();
    const { file } = await writeSettings(directory.path, { runbooks: {} });
    const loading = await loadSettings(file, {});
    const shipped = (await readdir(builtinRunbooks)).flatMap((name) => /^([^.]+)\.yaml$/u.exec(name)?.[1] ?? []);
    expect(loading.ok && [...loading.settings.runbooks.keys()].sort()).toEqual(shipped.sort());
    expect(loading.ok && catalogSource(loading.settings).directory).toBe(builtinRunbooks);
  });

  it("passes on warnings, which stop nothing", async () => {
    await using directory = await temporaryDirectory();
    const { file } = await writeSettings(directory.path, {
      clusters: [
        {
          name: "prod",
          nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }],
          backups: [{ name: "late", directory: `${directory.path}/not-mounted-yet` }],
        },
      ],
    });
    expect(await loadSettings(file, {})).toMatchObject({
      ok: true,
      warnings: [{ file, message: expect.stringContaining("not-mounted-yet") as unknown as string }],
    });
  });

  it("refuses a bad configuration before it reads runbooks", async () => {
    await using directory = await temporaryDirectory();
    const { file, runbook } = await writeSettings(directory.path, { lisen: "x" });
    await writeFile(runbook, "steps: [");
    const loading = await loadSettings(file, {});
    expect(loading).toMatchObject({
      ok: false,
      findings: [{ file, message: 'unknown key "lisen"; did you mean "listen"?' }],
    });
  });

  it("returns the other runbooks beside a broken one, and names that with its position", async () => {
    await using directory = await temporaryDirectory();
    const { file, runbook } = await writeSettings(directory.path);
    await writeFile(runbook, (await readFile(runbook, "utf8")).replace("vault.raft-peers", "vault.raft-peesr"));
    const loading = await loadSettings(file, {});
    expect(loading).toMatchObject({
      ok: true,
      settings: {
        findings: [{ file: runbook, rule: "unknown-action" }],
        broken: [{ id: "sealed-node", file: runbook, alerts: ["VaultNodeSealed"] }],
      },
    });
    expect(loading.ok && [...loading.settings.runbooks.keys()]).toContain("lost-peer");
    expect(loading.ok && [...loading.settings.runbooks.keys()]).not.toContain("sealed-node");
  });

  it.each([
    { name: "asks for nothing", alertmanager: {}, says: "set token, basicAuth or clientSans" },
    {
      name: "lacks its password",
      alertmanager: { basicAuth: { username: "a", password: { env: "GONE" } } },
      says: "GONE",
    },
  ])("refuses a webhook that $name", async ({ alertmanager, says }) => {
    await using directory = await temporaryDirectory();
    const { load } = await writeSettings(directory.path, { alertmanager });
    await expect(load()).rejects.toThrow(says);
  });

  it("takes secrets from the environment that it is given, and no other", async () => {
    await using directory = await temporaryDirectory();
    const { file } = await writeSettings(directory.path, { alertmanager: { token: { env: "WEBHOOK" } } });
    expect(await loadSettings(file, { WEBHOOK: "x" })).toMatchObject({ ok: true });
    expect(await loadSettings(file, {})).toMatchObject({
      ok: false,
      findings: [{ message: expect.stringContaining("WEBHOOK") as unknown as string }],
    });
  });
});
