import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { createCleanup } from "../../../src/app/app.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startScenarioFixture } from "../../system/acceptance/slack-scenarios-fixture.ts";
import { SECRETS } from "../../support/program/install.ts";
import { startAlertmanager } from "../../support/alertmanager.ts";
import { requireBinary } from "../../support/binaries.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { textOf } from "../fixture.ts";

const NOT_YET_KNOWN = "http://127.0.0.1:0";

type Labels = Readonly<Record<string, string>>;

export type SilenceFixture = Awaited<ReturnType<typeof startSilenceFixture>>;

/** The whole program, the stand-in for Slack, and a real Alertmanager that repeats every second. */
export async function startSilenceFixture() {
  const cleanup = createCleanup();
  const directory = await temporaryDirectory();
  cleanup.add(async () => await directory[Symbol.asyncDispose]());
  const alertmanager = await startAlertmanager({
    directory: directory.path,
    webhookUrl: `${NOT_YET_KNOWN}/alertmanager`,
    bearerToken: SECRETS.WEBHOOK,
    groupBy: ["alertname", "vault_cluster"],
    groupWait: "0s",
    groupInterval: "500ms",
    repeatInterval: "1s",
    resolveTimeout: "30m",
  });
  cleanup.add(alertmanager.stop);
  const { address } = alertmanager;
  const plays = await startScenarioFixture("socket", "shamir", 3, { urls: [address], refresh: "1s" });
  cleanup.add(async () => await plays[Symbol.asyncDispose]());
  // Each needs the other's address, so Alertmanager gets sealwatch's by a reload.
  const file = join(directory.path, "alertmanager.yml");
  await writeFile(file, (await readFile(file, "utf8")).replace(NOT_YET_KNOWN, plays.app.address));
  await fetch(`${address}/-/reload`, { method: "POST" });

  const post = async (all: readonly Labels[], times: object): Promise<void> => {
    const alerts = all.map((labels) => {
      const summary = `${labels["alertname"]} on ${labels["vault_node"] ?? labels["vault_cluster"]}`;
      return { labels, annotations: { summary }, ...times };
    });
    const headers = { "content-type": "application/json" };
    const response = await fetch(`${address}/api/v2/alerts`, { method: "POST", headers, body: JSON.stringify(alerts) });
    if (!response.ok) throw new Error(`Alertmanager refused the alerts: ${await response.text()}`);
  };
  const cards = (alert: string) =>
    plays.slack
      .messages()
      .filter(({ blocks }) => blocks[0]?.["type"] === "header" && JSON.stringify(blocks[0]).includes(alert));
  return {
    ...plays,
    alertmanager,
    cards,
    fire: async (...all: readonly Labels[]) => await post(all, { startsAt: new Date().toISOString() }),
    end: async (...all: readonly Labels[]) => await post(all, { endsAt: new Date().toISOString() }),
    amtool: async (...args: readonly string[]) =>
      (await promisify(execFile)(requireBinary("amtool"), [`--alertmanager.url=${address}`, ...args])).stdout,
    /** Waits until a card of the alert holds all these texts. */
    card: async (alert: string, ...texts: readonly string[]) =>
      await waitFor(`a card of ${alert} with ${texts.join(", ")}`, async () =>
        cards(alert).findLast((card) => texts.every((text) => textOf(card).includes(text))),
      ),
    [Symbol.asyncDispose]: cleanup.run,
  };
}
