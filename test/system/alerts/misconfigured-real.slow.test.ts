import { readFile, writeFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { writeSettings } from "../../app/settings-files.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeWith } from "../../support/real.ts";
import { impatient, writeRules } from "../../support/rules.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

describeWith(["prometheus"], "SealwatchMisconfigured", () => {
  it("fires for a runbook that was saved half-written, and resolves when the complete one is loaded", async () => {
    await using directory = await temporaryDirectory();
    const files = await writeSettings(directory.path);
    const whole = await readFile(files.runbook, "utf8");
    await writeFile(files.runbook, whole.slice(0, 200));
    await using serve = await serveProcess(files.file, {}, { whole: false });
    const rules = await writeRules(directory.path, await impatient(["SealwatchMisconfigured"]));
    const scrape = [{ job: "sealwatch", targets: [new URL(serve.address).host] }];
    await using prometheus = await startPrometheus({ directory: directory.path, scrape, rules });

    const [alert] = await prometheus.waitForAlert("SealwatchMisconfigured", "firing", 60_000);
    await writeFile(files.runbook, whole);
    expect(await serve.get("/-/reload", { method: "POST" })).toBe("reloaded\n");

    expect(alert?.labels).toMatchObject({ part: "runbook sealed-node", severity: "warning" });
    expect(alert?.annotations["summary"]).toBe("sealwatch cannot use runbook sealed-node as it is written.");
    await prometheus.waitForAlert("SealwatchMisconfigured", "inactive", 60_000);
  });

  it("fires for a runbook, and for a configuration, of which a reload has kept the last good version", async () => {
    await using directory = await temporaryDirectory();
    const files = await writeSettings(directory.path);
    await using serve = await serveProcess(files.file, {}, { whole: false });
    const rules = await writeRules(directory.path, await impatient(["SealwatchMisconfigured"]));
    const scrape = [{ job: "sealwatch", targets: [new URL(serve.address).host] }];
    await using prometheus = await startPrometheus({ directory: directory.path, scrape, rules });

    for (const [file, part] of [
      [files.runbook, "runbook sealed-node"],
      [files.file, "its configuration"],
    ] as const) {
      const good = await readFile(file, "utf8");
      await writeFile(file, `${good}\nmisspelt: true\n`);
      await serve.get("/-/reload", { method: "POST" });
      const alerts = await prometheus.waitForAlert("SealwatchMisconfigured", "firing", 60_000);
      await writeFile(file, good);
      await serve.get("/-/reload", { method: "POST" });

      expect(alerts.map(({ labels }) => labels["part"])).toEqual([part]);
      await prometheus.waitForAlert("SealwatchMisconfigured", "inactive", 60_000);
    }
  });
});
