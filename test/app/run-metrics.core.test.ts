import { describe, expect, it } from "@jest/globals";
import { startReadyApp } from "../../src/app/app.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { REFUSALS } from "../../src/runs/engine/commands.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { writeSettings } from "./settings-files.ts";

describe("/metrics of the program", () => {
  it("exports open runs from the store, and counts approval outcomes from 0", async () => {
    await using directory = await temporaryDirectory();
    const settings = await (await writeSettings(directory.path)).load();
    const app = await startReadyApp({ settings, env: {}, logger: silentLogger });
    try {
      await app.core.runs.request({
        type: "approve",
        runId: "R404",
        gateId: "none",
        by: { id: "bob", name: "bob", role: "approver", groups: [] },
      });
      const page = await (await fetch(`${app.address}/metrics`)).text();
      for (const { name } of settings.config.clusters)
        expect(page).toContain(`sealwatch_runs_unknown{vault_cluster="${name}"} 0\n`);
      expect(page).toContain("sealwatch_runs_readable 1\n");
      expect(page).toContain("sealwatch_break_glass_total 0\n");
      expect(page).toContain('sealwatch_approvals_refused_total{reason="no-such-run"} 1\n');
      for (const reason of [...REFUSALS, "secret"])
        expect(page).toContain(`sealwatch_approvals_refused_total{reason="${reason}"}`);
      for (const id of settings.runbooks.keys())
        expect(page).toContain(`sealwatch_runs_finished_total{runbook="${id}",result="resolved"} 0\n`);
    } finally {
      await app.stop();
    }
  });

  it("exports a run as a post-mortem, and reports an unknown run as missing", async () => {
    await using directory = await temporaryDirectory();
    const settings = await (await writeSettings(directory.path)).load();
    const app = await startReadyApp({ settings, env: {}, logger: silentLogger });
    try {
      const inputs = { cluster: "prod", node: "vault-0" };
      const by = { id: "bob", name: "bob", role: "approver", groups: [] } as const;
      const result = await app.core.runs.start({ runbook: "sealed-node", inputs, by, origin: { surface: "cli" } });
      if (!result.ok) throw new Error(result.why);
      const exported = await fetch(`${app.address}/runs/${result.runId}/export.json`);
      expect(exported.status).toBe(200);
      expect(await exported.json()).toMatchObject({ runId: result.runId, verification: { whole: true } });
      expect((await fetch(`${app.address}/runs/${result.runId}/export.md`)).status).toBe(200);
      expect((await fetch(`${app.address}/runs/R404/export.md`)).status).toBe(404);
    } finally {
      await app.stop();
    }
  });
});
