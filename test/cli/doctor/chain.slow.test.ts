import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import * as fc from "fast-check";
import { parse, stringify } from "yaml";
import { parseRouting, routesOf } from "../../../src/alerting/routing.ts";
import { shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { holds } from "../../support/slack-actions.ts";
import { postAlerts, startAlertmanagerWith } from "../../support/alertmanager.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeWith } from "../../support/real.ts";
import { json, startRawServer } from "../../vault/raw-server.ts";
import { startSignInFixture } from "../../web/sign-in-fixture.ts";
import { call } from "../captured-io.ts";

jest.setTimeout(180_000);

const CHAIN = ["prometheus", "silences", "alertmanager", "slack", "oidc", "on-call", "test-alert"];
const EXAMPLE = parse(await readFile("alerts/alertmanager.example.yaml", "utf8"));
const [FIRST, TEST, ...OTHERS] = EXAMPLE.route.routes;

describeWith(["prometheus", "alertmanager"], "doctor beside a real Prometheus and Alertmanager", () => {
  let fixture;
  let pager;
  let folders = 0;
  beforeAll(async () => {
    fixture = await startSignInFixture();
    pager = await startRawServer(json(200, {}));
  });
  afterAll(async () => {
    await fixture[Symbol.asyncDispose]();
    await pager[Symbol.asyncDispose]();
  });

  const folder = async () => {
    const path = join(fixture.directory, `${(folders += 1)}`);
    await mkdir(path);
    return path;
  };

  /** Starts Alertmanager with the example's routes. Every receiver except `sealwatch` leads to the pager. */
  const startRouting = async ({ routes = EXAMPLE.route.routes, hook = {}, to = fixture } = {}) => {
    const ours = {
      url: `${to.app.address}/alertmanager`,
      http_config: { authorization: { credentials: to.env.WEBHOOK } },
      ...hook,
    };
    const receivers = EXAMPLE.receivers.map(({ name }) => ({
      name,
      webhook_configs: [name === "sealwatch" ? ours : { url: pager.address }],
    }));
    return await startAlertmanagerWith(await folder(), { ...EXAMPLE, route: { ...EXAMPLE.route, routes }, receivers });
  };

  const doctor = async ({ alertmanager, prometheus, at = fixture }, ...flags) => {
    const file = join(await folder(), "sealwatch.yaml");
    const config = parse(await readFile(at.configFile, "utf8"));
    if (alertmanager) config.alertmanager.api = { urls: [alertmanager.address], timeout: "8s" };
    await writeFile(file, stringify({ ...config, ...(prometheus && { prometheus: { url: prometheus.address } }) }));
    const { out, err } = await call(["doctor", "--json", "--config", file, ...flags], at.env);
    expect(out + err).not.toContain("canary");
    const rows = JSON.parse(out).filter(({ rule }) => CHAIN.includes(rule));
    const lines = rows.map(({ level, rule, seen, fix }) => `${level} ${rule}: ${seen}${fix ? ` → ${fix}` : ""}`);
    if (process.env["SHOW"]) process.stderr.write(`${err}\n${lines.join("\n")}\n\n`);
    return { lines, findings: lines.filter((line) => !line.startsWith("ok")) };
  };

  const startScraping = async ({ target = new URL(fixture.app.address).host, hasRules = true, alertmanager }) => {
    const directory = await folder();
    const files = hasRules ? await shippedRuleFiles() : [];
    for (const { name, text } of files) await writeFile(join(directory, name), text);
    const rules = files.map(({ name }) => join(directory, name));
    const scrape = [{ job: "sealwatch", targets: [target], intervalMs: 8000 }];
    const prometheus = await startPrometheus({ directory, scrape, rules, alertmanager });
    await waitFor("a scrape", async () => (await prometheus.query("up")).length > 0 || undefined, {
      timeoutMs: 60_000,
    });
    return prometheus;
  };

  it("finds the examples in order, and its test alert reaches its card and resolves, twice, without a page", async () => {
    await using alertmanager = await startRouting();
    // Its alerts go nowhere, so that only the test alert could page.
    await using prometheus = await startScraping({ alertmanager: "http://127.0.0.1:1" });

    for (const _time of [1, 2]) {
      const { lines } = await doctor({ alertmanager, prometheus }, "--test-alert");
      expect(lines).toEqual([
        "ok prometheus: it scrapes sealwatch, and has the metrics of prod",
        expect.stringMatching(/^ok prometheus: it has all \d+ alert rules that this configuration needs$/u),
        "ok prometheus: it is set to send alerts to 127.0.0.1:1",
        expect.stringMatching(/^ok silences/u),
        expect.stringMatching(/^ok alertmanager: it routes all \d+ alerts with a runbook to the receiver sealwatch$/u),
        expect.stringMatching(/^ok slack/u),
        "ok test-alert: it went through Alertmanager to its card in Slack, and resolved",
      ]);
    }

    const card = await fixture.slack.waitForMessage(
      (message) => holds(message, "SealwatchTestAlert") && !holds(message, "firing again"),
      1000,
    );
    expect(card.text).toMatch(/resolved/iu);
    expect([await alertmanager.alerts(), pager.received]).toEqual([[], []]);
  });

  it("sees the test alert arrive without Slack", async () => {
    await using plain = await startSignInFixture({ slack: undefined });
    await using alertmanager = await startRouting({ to: plain });
    const { lines } = await doctor({ alertmanager, at: plain }, "--test-alert");
    expect(lines.at(-1)).toBe("ok test-alert: it went through Alertmanager to sealwatch, and resolved");
  });

  it.each([
    {
      fault: "no route for the test",
      routes: [FIRST, ...OTHERS],
      says: /would also notify notes → .*SealwatchTestAlert/u,
    },
    {
      fault: "the pager's route first",
      routes: [OTHERS[0], FIRST, TEST],
      says: /^problem alertmanager: no route sends these critical/u,
    },
    { fault: "no last route", routes: [FIRST, TEST], says: /reach only sealwatch.* pager/u },
    { fault: "no route", routes: OTHERS, says: /no route sends sealwatch's alerts/u },
    { fault: "no credentials", hook: { http_config: {} }, says: /sends no credentials/u },
    { fault: "no send_resolved", hook: { send_resolved: false }, says: /send_resolved/u },
    {
      fault: "a wrong secret",
      hook: { http_config: { authorization: { credentials: "wrong" } } },
      says: /did not reach sealwatch.*401/u,
    },
  ])("has one finding for an Alertmanager with $fault, and pages no one", async ({ says, ...faulty }) => {
    await using alertmanager = await startRouting(faulty);
    expect((await doctor({ alertmanager }, "--test-alert")).findings).toEqual([expect.stringMatching(says)]);
    expect([await alertmanager.alerts(), pager.received]).toEqual([[], []]);
  });

  it("only warns of an Alertmanager that is used for nothing but silences", async () => {
    const noReceivers = { route: { receiver: "none" }, receivers: [{ name: "none" }] };
    await using alertmanager = await startAlertmanagerWith(await folder(), noReceivers);
    expect((await doctor({ alertmanager })).findings).toEqual([expect.stringMatching(/^warning .*no receiver posts/u)]);
  });

  it.each([
    {
      fault: "a wrong target",
      target: "127.0.0.1:1",
      says: /^problem .*scrape of 127.0.0.1:1 \(job sealwatch\) fails: .*connection refused/u,
    },
    { fault: "no rules", hasRules: false, says: /^problem .*none of sealwatch's alert rules/u },
    { fault: "no Alertmanager", alertmanager: undefined, says: /no Alertmanager/u },
  ])("has one finding for a Prometheus with $fault", async ({ says, ...faulty }) => {
    await using prometheus = await startScraping({ alertmanager: "http://127.0.0.1:1", ...faulty });
    expect((await doctor({ prometheus })).findings).toEqual([expect.stringMatching(says)]);
  });

  it("chooses the same receivers as Alertmanager, in random trees of routes", async () => {
    const [name, value] = [fc.constantFrom("a", "b"), fc.constantFrom("x", "1", "true", "x|1", 'q"\\\\', "")];
    const matcher = fc
      .tuple(name, fc.constantFrom("=", "!=", "=~", "!~"), value)
      .map(([n, o, v]) => `${n}${o}${JSON.stringify(v)}`);
    const keys = {
      receiver: fc.constantFrom("r1", "r2", "r3"),
      continue: fc.boolean(),
      matchers: fc.array(matcher, { maxLength: 1 }),
    };
    const older = {
      match: fc.dictionary(name, value, { maxKeys: 1 }),
      match_re: fc.dictionary(name, fc.constant("x|1"), { maxKeys: 1 }),
    };
    const leaf = fc.record({ ...keys, ...older }, { requiredKeys: [] });
    const tree = fc.record({ ...keys, routes: fc.array(leaf, { maxLength: 3 }) }, { requiredKeys: [] });
    const trees = await fc.sample(fc.array(tree, { minLength: 1, maxLength: 3 }), { seed: 1, numRuns: 40 });
    const route = { receiver: "r0", routes: trees.map((routes, at) => ({ matchers: [`tree="${at}"`], routes })) };
    const receivers = ["r0", "r1", "r2", "r3"].map((each) => ({ name: each }));
    await using alertmanager = await startAlertmanagerWith(await folder(), { route, receivers });
    const sets = [{}, { a: "x" }, { a: "1", b: "true" }, { b: 'q"\\\\' }, { a: "x|1", b: "x" }];
    await postAlerts(
      alertmanager.address,
      trees.flatMap((_, at) => sets.map((set) => ({ labels: { ...set, tree: `${at}` } }))),
    );
    const read = async (path) => await (await fetch(`${alertmanager.address}/api/v2/${path}`)).json();

    const { root } = parseRouting((await read("status")).config.original);

    const alerts = await read("alerts");
    expect(alerts).toHaveLength(200);
    for (const { labels, receivers: chosen } of alerts)
      expect(routesOf(root, labels).map(({ receiver }) => receiver)).toEqual(chosen.map((each) => each.name));
  });
});
