import { readdir } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "@jest/globals";
import { SEVERITIES, THRESHOLD } from "../../../src/alerting/rule-files.ts";
import { metricsSections } from "../../../src/app/metric-sections.ts";
import { fill } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { createCollectors } from "../../../src/exporter/registry.ts";
import type { Runbook } from "../../../src/runbook/schema.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { ALERTS, readRules, readTests, SUBJECTS } from "./read-alerts.ts";

const RUNBOOKS = fileURLToPath(new URL("../../../runbooks/", import.meta.url));
const rules = (await Promise.all(SUBJECTS.map(readRules))).flat();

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

  it("give a threshold one value and one sentence, wherever it is used", () => {
    const marks = rules.flatMap(({ expr }) => [...expr.matchAll(THRESHOLD)]);

    expect(new Set(marks.map(([mark]) => mark)).size).toBe(new Set(marks.map(({ groups }) => groups?.["name"])).size);
    expect(marks).toHaveLength(rules.flatMap(({ expr }) => expr.match(/#\s*threshold/gu) ?? []).length);
  });

  it("cover every problem that sealwatch finds", () => {
    const alerts = rules.map(({ alert }) => alert);

    expect(alerts).toEqual(expect.arrayContaining(PROBLEMS.flatMap(({ alert }) => alert ?? [])));
  });

  it("use each problem's own text", () => {
    const unsaid = PROBLEMS.filter(({ alert, says, helps, hasOwnRule }) => {
      const text = Object.values(rules.find((rule) => rule.alert === alert)?.annotations ?? {}).join(" ");
      const plain = text.replaceAll(/\{\{ \S+[._](cluster|node|mount) \}\}/gu, "{$1}");
      const isSaid = (own: string) =>
        plain.includes(fill(own, { cluster: "{cluster}", node: "{node}", mount: "{mount}" }));
      return alert !== undefined && hasOwnRule !== true && !(isSaid(says) && isSaid(helps));
    });

    expect(unsaid.map(({ name }) => name)).toEqual([]);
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

    expect(rules.find(({ alert }) => alert === "VaultNoActiveNode")?.expr).toContain(
      `"${leaderless.map(({ name }) => name).join("|")}"`,
    );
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
      `{{ $externalLabels.sealwatch_url }}/runbooks/${labels["runbook"]}?cluster={{ $labels.vault_cluster | urlquery }}`,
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

describe.each(rules)("$alert", ({ expr, labels, annotations }) => {
  it("has a severity, a summary, a link and a description that gives the next step", () => {
    expect(SEVERITIES).toContain(labels["severity"]);
    expect(Object.keys(annotations).toSorted()).toEqual(["description", "runbook_url", "summary"]);
    expect(annotations["description"]).toContain("Next: ");
  });

  it("uses only series that the exporter writes, in its expression and in its text", () => {
    const used = [...`${expr} ${Object.values(annotations).join(" ")}`.matchAll(/sealwatch_[a-z_]+/gu)]
      .map(([name]) => name)
      .filter((name) => name !== "sealwatch_url");

    expect(used).not.toHaveLength(0);
    expect(exported).toEqual(expect.arrayContaining(used));
  });

  it("depends on none of Vault's own metrics, which lie when it matters", () => {
    expect(expr).not.toMatch(/\b(?:vault|openbao)_(?!cluster\b|node\b)/u);
  });
});
