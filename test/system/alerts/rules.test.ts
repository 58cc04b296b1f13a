import { readdir, readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "@jest/globals";
import { rulesOf, SEVERITIES, shippedRuleFiles } from "../../../src/alerting/rule-files.ts";
import { metricsSections } from "../../../src/app/metric-sections.ts";
import { fill } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { createCollectors } from "../../../src/exporter/registry.ts";
import type { Runbook } from "../../../src/runbook/schema.ts";
import { ALERT_THRESHOLDS } from "../../../src/vocabulary/alert-thresholds.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { ALERTS, readGroups, readRules, readTests, SUBJECTS } from "./read-alerts.ts";

const RUNBOOKS = fileURLToPath(new URL("../../../runbooks/", import.meta.url));
const rules = (await Promise.all(SUBJECTS.map(readRules))).flat();
const groups = (await Promise.all(SUBJECTS.map(readGroups))).flat();

/** The first words of a case's name. `every-case.core.test.ts` makes a case of each kind for each alert. */
const KINDS = [
  "fires",
  "does not fire",
  "absent series",
  "stale ex-leader",
  "two clusters",
  "one node",
  "flapping",
  "Prometheus restarted",
];

async function readRunbook(id: string): Promise<Runbook> {
  return readShipped(id).runbook;
}

const names = (await readdir(RUNBOOKS)).filter((name) => /^[^.]+[.]yaml$/u.test(name));
const shipped = await Promise.all(names.map(async (name) => await readRunbook(name.replace(".yaml", ""))));

/**
 * Returns the `runbook` label. If the label depends on whether the alert names a node, it returns the variant for a
 * node.
 */
function runbookOf({ runbook = "" }: Readonly<Record<string, string>>): string {
  return runbook.replace(/^\{\{ if \$labels.vault_node \}\}([a-z-]+).*/u, "$1");
}

/** The only alerts about sealwatch itself that have a runbook. They concern its token for a cluster. */
const OF_ITS_TOKEN = new Set(["SealwatchCollectorFailing", "SealwatchTokenEndsSoon"]);
const withoutRunbook = rules.filter(({ alert }) => alert.startsWith("Sealwatch") && !OF_ITS_TOKEN.has(alert));
const withRunbook = rules.filter((rule) => !withoutRunbook.includes(rule));
/** The alerts that are generated from problems. Their runbooks are found only by the `runbook` label. */
const written = new Set((await readRules("problems")).map(({ alert }) => alert));

describe("the alerts", () => {
  it("have a name each", () => {
    expect(new Set(rules.map(({ alert }) => alert)).size).toBe(rules.length);
  });

  it("keep the names and severities on which people have built their routes", () => {
    expect(Object.fromEntries(rules.map(({ alert, labels }) => [alert, labels["severity"]]))).toMatchObject({
      SealwatchCollectorFailing: "warning",
      VaultAuditBlocked: "critical",
      VaultBackupStale: "warning",
      VaultKmsUnavailable: "critical",
      VaultNoActiveNode: "critical",
      VaultNodeSealed: "critical",
      VaultNodeUnreachable: "warning",
      VaultQuorumAtRisk: "critical",
    });
  });

  it("read every threshold that the diagnosis does not apply for them, with the configuration's default", async () => {
    const used = (await shippedRuleFiles()).flatMap(rulesOf).flatMap(({ thresholds }) => thresholds);
    const { clientExpiryDays: _clients, kmsKeyExpiryDays: _keys, ...ofRules } = ALERT_THRESHOLDS;

    expect(Object.fromEntries(used.map(({ name, value }) => [name, value]))).toEqual(ofRules);
  });

  it("record each series once, and each threshold from the published one of its name", () => {
    const records = groups.flatMap((group) => group.rules.filter((rule) => "record" in rule));

    expect(new Set(records.map(({ record, labels }) => `${record} ${labels?.["name"]}`)).size).toBe(records.length);
    for (const { labels, expr } of records.filter((each) => each.labels !== undefined))
      expect(expr.match(/(?<=sealwatch_threshold\{name=")\w+/gu)).toEqual([labels?.["name"], labels?.["name"]]);
  });

  it("cover every problem that sealwatch finds", () => {
    const alerts = rules.map(({ alert }) => alert);

    expect(alerts).toEqual(expect.arrayContaining(PROBLEMS.flatMap(({ alert }) => alert ?? [])));
  });

  it("state the problem's own sentence, if they stand for that problem alone", () => {
    const names = {
      cluster: "{{ $labels.vault_cluster }}",
      node: "{{ $labels.vault_node }}",
      mount: "{{ $labels.mount }}",
    };
    const unsaid = rules.filter(({ alert, annotations }) => {
      const [only, other] = PROBLEMS.filter((problem) => problem.alert === alert && problem.hasOwnRule !== true);
      const sentence = only === undefined || other !== undefined ? "" : fill(only.says, names).slice(0, -1);
      return annotations["summary"]?.startsWith(sentence) !== true;
    });

    expect(unsaid.map(({ alert }) => alert)).toEqual([]);
  });

  it("have no line of more than 200 characters", async () => {
    const files = (await readdir(ALERTS, { recursive: true })).filter((name) => /(?<![.]test)[.]yaml$/u.test(name));
    const texts = await Promise.all(files.map(async (name) => await readFile(ALERTS + name, "utf8")));

    expect(texts.flatMap((text) => text.match(/^.{201,}/gmu) ?? [])).toEqual([]);
  });

  it("miss a voter with every problem that may stand in place of quorum-at-risk", () => {
    const causes = PROBLEMS.filter(({ name, explains = [] }) => [name, ...explains].includes("quorum-at-risk"));

    expect(rules.find(({ alert }) => alert === "VaultQuorumAtRisk")?.expr).toContain(
      `"${causes.map(({ name }) => name).join("|")}"`,
    );
  });

  it("miss a leader with every problem that may stand in place of no-leader", () => {
    const leaderless = PROBLEMS.filter(
      ({ alert, explains = [] }) =>
        alert === "VaultNoActiveNode" || explains.some((name) => name === "no-leader" || name === "unseen-leader"),
    );

    const { expr = "" } = rules.find(({ alert }) => alert === "VaultNoActiveNode") ?? {};

    expect(expr.match(/(?<=problem=~")[^"]+/gu)?.join("|")).toBe(leaderless.map(({ name }) => name).join("|"));
  });

  it("have every label from which their runbook takes an input", async () => {
    for (const { name, says, runbook = "diagnose" } of PROBLEMS.filter(({ alert = "" }) => written.has(alert))) {
      const labels = [
        undefined,
        "alertname",
        "vault_cluster",
        "mount",
        ...(says.includes("{node}") ? ["vault_node"] : []),
      ];
      const missing = Object.values((await readRunbook(runbook)).inputs).filter(({ label }) => !labels.includes(label));

      expect({ name, missing }).toEqual({ name, missing: [] });
    }
  });

  it("have no rules without tests, nor tests without rules", async () => {
    const tests = await readdir(`${ALERTS}tests`);

    expect(tests.map((name) => name.replace(".test.yaml", ""))).toEqual(SUBJECTS);
  });
});

describe.each(SUBJECTS)("the cases of %s", (subject) => {
  it("show a rule firing and not firing, and are of known kinds", async () => {
    const { tests } = await readTests(subject);

    const kinds = new Set(tests.map(({ name }) => name.replace(/:.*/u, "")));

    expect([...kinds]).toEqual(expect.arrayContaining(["fires", "does not fire"]));
    expect(KINDS).toEqual(expect.arrayContaining([...kinds]));
  });

  it("are about these rules", async () => {
    expect((await readTests(subject)).rule_files).toEqual([`../${subject}.rules.yaml`]);
  });
});

describe.each(withRunbook)("$alert, which has a runbook,", ({ alert, labels, annotations }) => {
  it("names the runbook and links to it", () => {
    expect(Object.keys(labels).toSorted()).toEqual(["runbook", "severity"]);
    expect(annotations["runbook_url"]).toContain(
      `{{ $externalLabels.sealwatch_url }}/runbooks/${labels["runbook"]}?cluster={{ $labels.vault_cluster }}`,
    );
  });

  it("names a runbook that exists, and no other runbook lists it", () => {
    const listing = shipped.filter(({ alerts }) => alerts.includes(alert)).map(({ id }) => id);

    expect(shipped.map(({ id }) => id)).toContain(runbookOf(labels));
    expect([runbookOf(labels)]).toEqual(expect.arrayContaining(listing));
  });

  it("links to the runbook with names of its inputs only", async () => {
    const { inputs } = await readRunbook(runbookOf(labels));

    const linked = [...(annotations["runbook_url"] ?? "").matchAll(/[?&](?<input>[a-z_]+)=/gu)];

    expect(Object.keys(inputs)).toEqual(expect.arrayContaining(linked.map(({ groups }) => groups?.["input"])));
  });
});

describe.each(withoutRunbook)("$alert, which has no runbook,", ({ alert, labels, annotations }) => {
  it("is about sealwatch, names no runbook, so that it is not routed here, and links to the page of all clusters", () => {
    expect(Object.keys(labels)).toEqual(["severity"]);
    expect(annotations["runbook_url"]).toBe("{{ $externalLabels.sealwatch_url }}/");
  });

  it("is listed by no runbook, which would open a card for it", () => {
    expect(shipped.flatMap(({ alerts }) => alerts)).not.toContain(alert);
  });
});

const sections = [...createCollectors({ backups: [] }), ...(await metricsSections())];
const exported = sections.flatMap(({ families }) => families.map(({ name }) => name));

/** A label, the first of several labels that is set, or the value. */
const PLAIN_VALUE =
  /\{\{ (?:\$labels\.\w+|or(?: \$labels\.\w+| "[\w ]+")+|\$value(?: \| humanize(?:Duration)?)?) \}\}/gu;

/** The remedies that the diagnosis may forbid, and other changes, as an order at the start of a sentence or clause. */
const ORDER =
  /(?:^|[.:;,] )(?:then |do not )?(?:restart|start|stop|kill|unseal|seal|remove|wipe|delete|restore|revoke|enable|renew|run|send)\b/iu;

describe.each(rules)("$alert", ({ labels, annotations }) => {
  it("has a severity, a summary, a description and a link", () => {
    expect(SEVERITIES).toContain(labels["severity"]);
    expect(Object.keys(annotations).toSorted()).toEqual(["description", "runbook_url", "summary"]);
  });

  it.each(["summary", "description"])("has a %s of one or two plain sentences, which gives no order", (name) => {
    const text = annotations[name]?.replaceAll(PLAIN_VALUE, "X") ?? "";

    expect(text).not.toMatch(/[{}<>]/u);
    expect([1, 2]).toContain(text.match(/[.](?: |$)/gu)?.length);
    expect(text).not.toMatch(ORDER);
  });
});

const RECORDED = /\w+:\w+:\w+/gu;

describe.each(groups)("the group $name", (group) => {
  const code = group.rules.map(({ expr }) => expr).join("\n");

  it("uses only series that the exporter writes", () => {
    expect(exported).toEqual(expect.arrayContaining(code.match(/(?<![:\w])sealwatch_\w+/gu) ?? ["none"]));
  });

  it("depends on none of Vault's own metrics, which lie when it matters", () => {
    expect(code).not.toMatch(/\b(?:vault|openbao)_(?!cluster\b|node\b)/u);
  });

  it("reads only what it has recorded in the same evaluation, and names that level:metric:operations", () => {
    const recorded: string[] = [];
    for (const rule of group.rules) {
      if ("record" in rule) recorded.push(rule.record);
      expect(recorded).toEqual(expect.arrayContaining(rule.expr.match(RECORDED) ?? []));
    }

    expect(recorded.filter((name) => !/^[a-z_]+:sealwatch_[a-z_]+:\w+$/u.test(name))).toEqual([]);
  });
});
