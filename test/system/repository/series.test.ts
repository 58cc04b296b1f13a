import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "@jest/globals";
import { createFullFixture } from "../../exporter/full-page.ts";
import { serve } from "../../exporter/serve.ts";
import { root } from "./planted-tree.ts";

/*
 * Every documented series is emitted, and every emitted series is documented. What is emitted is read from a page of
 * clusters in every state, and from the golden pages of a real cluster.
 */

const NAME = /\bsealwatch_[a-z0-9_]+/gu;

/** The name of a recording rule is no series of the exporter. */
const RECORDED = /\w+:sealwatch_\w+:\w+/gu;

const namesIn = (text: string): readonly string[] => [...new Set(text.replaceAll(RECORDED, "").match(NAME) ?? [])];

async function textsOf(folder: string, fits: (name: string) => boolean): Promise<readonly string[]> {
  const names = (await readdir(join(root, folder), { recursive: true })).filter(fits);
  return await Promise.all(names.map(async (name) => await readFile(join(root, folder, name), "utf8")));
}

describe("the series of the exporter", () => {
  let emitted: ReadonlySet<string>;
  let documented: ReadonlySet<string>;

  beforeAll(async () => {
    const fixture = await createFullFixture();
    await using served = await serve({ ...fixture, passthrough: { mode: "all", include: [], exclude: [] } });
    const page = await (await fetch(`${served.url}/metrics`)).text();
    await fixture.stop();
    const goldens = await textsOf("test/fixtures/exposition", (name) => name.endsWith(".txt"));
    const series = [page, ...goldens].flatMap((text) => text.match(/^sealwatch_[a-z0-9_]+/gmu) ?? []);
    emitted = new Set(series);
    const docs = await readFile(join(root, "docs", "reference", "metrics.md"), "utf8");
    documented = new Set(
      [...docs.matchAll(/^\| `(?<name>[a-z0-9_]+)`/gmu)].map(({ groups }) => groups?.["name"] ?? ""),
    );
  });

  it("are all documented", () => {
    expect([...emitted].filter((name) => !documented.has(name))).toEqual([]);
  });

  it("that are documented are all emitted", () => {
    const elsewhere = [...documented].filter((name) => name.startsWith("sealwatch_") && !emitted.has(name));
    // Only with runs, with schedules, with scheduled snapshots, with Slack, with a web configuration file and with something wrong: their tests are test/app/run-metrics.core.test.ts, test/app/schedules.core.test.ts, test/features/snapshot-agent/agent.test.ts, test/slack/metrics, test/config/watch-web-config.core.test.ts and test/app/serve-faults.core.test.ts.
    const ofOthers =
      /^sealwatch_(?:slack_|part_|run_|runs_|runbook_|schedule_|snapshot_|approvals_|break_glass_|cluster_lock_)/u;
    // Only with a PKI or a canary: test/diagnosis/clients. Only with an audit log: test/system/alerts/cases/audit-log.slow.test.ts.
    const ofClients = /^sealwatch_(?:canary|expiry|audit_log)_/u;
    expect(elsewhere.filter((name) => !ofOthers.test(name) && !ofClients.test(name)).toSorted()).toEqual([
      // Only during planned work: test/system/acceptance/maintenance.core.test.ts.
      "sealwatch_maintenance_end_timestamp_seconds",
      "sealwatch_misconfigured",
      // Only with clients: test/diagnosis/outcomes.
      "sealwatch_mount_failures_total",
      "sealwatch_mount_successes_total",
      // Only with clients.secrets: test/features/secret-rotation.
      "sealwatch_prefix_misconfigured",
      // Only where runs can be started: test/app/reload.core.test.ts.
      "sealwatch_runbooks_last_reload_success_timestamp_seconds",
      "sealwatch_runbooks_last_reload_successful",
      // Only with clients.secrets: test/features/secret-rotation.
      "sealwatch_secrets",
      "sealwatch_secrets_checked",
      // Only where the server has process_*: test/system/outages/leader.slow.test.ts.
      "sealwatch_server_max_fds",
      "sealwatch_server_open_fds",
      "sealwatch_server_resident_memory_bytes",
      "sealwatch_server_start_timestamp_seconds",
      "sealwatch_web_config_last_reload_success_timestamp_seconds",
      "sealwatch_web_config_last_reload_successful",
    ]);
  });

  it.each([
    { where: "alerts", ending: ".yaml" },
    { where: "runbooks", ending: ".yaml" },
    { where: "helm", ending: ".yaml" },
    { where: "src/slack", ending: ".ts" },
    { where: "src/web", ending: ".ts" },
  ])("that $where names are all emitted", async ({ where, ending }) => {
    const texts = await textsOf(where, (name) => name.endsWith(ending));
    const named = texts.flatMap(namesIn).filter((name) => !NOT_SERIES.has(name));

    expect(texts).not.toEqual([]);
    expect(named.filter((name) => !emitted.has(name) && !documented.has(name))).toEqual([]);
  });

  it("that the README, ARCHITECTURE, the chart and the changelog name are all emitted", async () => {
    const files = ["README.md", "docs/ARCHITECTURE.md", "CHANGELOG.md", "helm/sealwatch/README.md"];
    const texts = await Promise.all(files.map(async (file) => await readFile(join(root, file), "utf8")));
    const named = texts.flatMap(namesIn).filter((name) => !NOT_SERIES.has(name) && !name.endsWith("_"));

    expect(named.filter((name) => !documented.has(name) && !REMOVED.has(name))).toEqual([]);
  });
});

/** The changelog announces their removal. */
const REMOVED = new Set(["sealwatch_problem_advice_withheld"]);

/** Labels and names of other things that begin alike. */
const NOT_SERIES = new Set(["sealwatch_url", "sealwatch_slack_", "sealwatch_message"]);
