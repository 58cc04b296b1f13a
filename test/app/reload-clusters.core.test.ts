import { describe, expect, it } from "@jest/globals";
import { startApp } from "../../src/app/app.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { json, startRawServer } from "../vault/raw-server.ts";
import { recordingLogger } from "./recording-logger.ts";
import { writeSettings } from "./settings-files.ts";

const SEALED = { initialized: true, sealed: true, standby: true, server_time_utc: 1, version: "2.7.2" };

describe("a reload of the clusters", () => {
  it("watches added clusters, drops removed ones, and needs no restart", async () => {
    await using vault = await startRawServer(json(503, SEALED));
    const cluster = (name: string, address: string) => ({ name, nodes: [{ name: "vault-0", address }] });
    await using directory = await temporaryDirectory();
    const files = await writeSettings(directory.path, { clusters: [cluster("prod", "http://127.0.0.1:1")] });
    const { logger, entries } = recordingLogger();
    const app = await startApp({ settings: await files.load(), env: {}, logger });
    const ups = async (): Promise<readonly string[]> => {
      const page = await (await fetch(`${app.address}/metrics`)).text();
      return page.split("\n").filter((line) => line.startsWith("sealwatch_node_up{"));
    };
    try {
      expect(await ups()).toEqual(['sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"} 0']);

      await files.change({ clusters: [cluster("prod", vault.address), cluster("stage", "http://127.0.0.1:1")] });
      expect(await app.reload()).toBe(true);
      expect(await ups()).toEqual([
        'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"} 1',
        'sealwatch_node_up{vault_cluster="stage",vault_node="vault-0"} 0',
      ]);

      await files.change({ clusters: [cluster("prod", vault.address)] });
      expect(await app.reload()).toBe(true);
      expect(await ups()).toEqual(['sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"} 1']);
      expect(await (await fetch(app.address)).text()).not.toContain("stage");

      await files.change({ clusters: [{ name: "prod", nods: [] }] });
      expect(await app.reload()).toBe(false);
      expect(await ups()).toEqual(['sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"} 1']);
      expect(entries.filter(([, message]) => message.includes("next start"))).toEqual([]);
    } finally {
      await app.stop();
    }
  });
});
