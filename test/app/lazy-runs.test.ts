import { describe, expect, it } from "@jest/globals";
import { openRuns } from "../../src/app/core.ts";
import { createLazyRunService } from "../../src/app/lazy-runs.ts";
import { openStore } from "../../src/app/open-store.ts";
import { createReloadable } from "../../src/app/reload.ts";
import { openMonitoring } from "../../src/app/monitoring.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { silentLogger as logger } from "../../src/lib/logger.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { writeSettings } from "./settings-files.ts";

describe("the runs of a server without Slack", () => {
  it("begin with the first open run, which a terminal may have left", async () => {
    await using directory = await temporaryDirectory();
    const settings = await (await writeSettings(directory.path)).load();
    const { config, runbooks } = settings;
    const watching = openMonitoring({ config, reloadable: createReloadable(settings, {}, logger), env: {}, logger });
    const store = await openStore(config.store, { env: {}, logger });
    watching.store.use(store);
    const runs = createLazyRunService(watching, "server");
    const driver = async () => (await store.runs.list({ open: true, limit: 1 }))[0]?.summary.driver;
    try {
      await runs.beginIfOpen();
      // An instance that carries runs says that it lives.
      expect(await store.holders.isAlive("server", Date.now())).toBe(false);

      const terminal = openRuns(
        { config, env: {}, catalog: () => runbooks, logger, holder: "terminal" },
        { store, clusters: watching.clusters.byName, diagnosis: watching.diagnosis },
      );
      const inputs = { cluster: "prod", node: "vault-0" };
      const by = { id: "bob", name: "bob", role: "approver", groups: [] } as const;
      await terminal.start({ runbook: "sealed-node", inputs, by, origin: { surface: "cli" } });
      await terminal.stop();
      expect(await driver()).toBe("terminal");

      await runs.beginIfOpen();
      await waitFor("the run taken over", async () => ((await driver()) === "server" ? true : undefined));
    } finally {
      await runs.stop();
      await watching.clusters.close();
      await store.close();
    }
  });
});
