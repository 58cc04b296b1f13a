import { expect, it } from "@jest/globals";
import { startReadyApp } from "../../src/app/app.ts";
import { openStore } from "../../src/app/open-store.ts";
import type { Settings } from "../../src/app/load-settings.ts";
import { silentLogger as logger } from "../../src/lib/logger.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { writeSettings } from "./settings-files.ts";

/** Runs the server for one scrape, and gives since when it says that no node leads. */
async function seenInOneLife(settings: Settings): Promise<unknown> {
  const app = await startReadyApp({ settings, env: {}, logger });
  await (await fetch(`${app.address}/metrics`)).text();
  await app.stop();
  const store = await openStore(settings.config.store, { env: {}, logger });
  const [prod] = await store.diagnoses.list();
  await store.close();
  return (JSON.parse(prod?.memory ?? "{}") as { readonly since?: object }).since;
}

it("a server that was started again knows since when there is a problem", async () => {
  await using directory = await temporaryDirectory();
  const settings = await (await writeSettings(directory.path)).load();
  const first = await seenInOneLife(settings);
  expect(first).toMatchObject({ "no-leader ": expect.any(Number) });
  expect(await seenInOneLife(settings)).toEqual(first);
});
