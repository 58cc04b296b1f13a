import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { policyFor } from "../src/actions/policy.ts";
import { actions, checks } from "../src/actions/registry.ts";
import { rulesOf, shippedRuleFiles, type RuleFile } from "../src/alerting/rule-files.ts";
import { declarations } from "../src/app/core.ts";
import { metricsSections } from "../src/app/metric-sections.ts";
import { policyOfClients } from "../src/app/read-access.ts";
import { EXIT, type Io } from "../src/cli/io.ts";
import { createProgram } from "../src/cli/main.ts";
import type { Cli } from "../src/cli/options.ts";
import { mintingCommands, mintingFor, operatorPolicy, operatorSetups } from "../src/cli/subcommands/policy.ts";
import { configJsonSchema } from "../src/config/schema.ts";
import { DEFAULT_COLLECTORS } from "../src/config/sections/exporter.ts";
import type { Problem } from "../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../src/diagnosis/problems/index.ts";
import { createCollectors } from "../src/exporter/registry.ts";
import { packageRoot } from "../src/lib/package/files.ts";
import { builtinRunbooks } from "../src/runbook/catalog/layout.ts";
import { mergePolicy, renderPolicy, withinScope } from "../src/vocabulary/vault-policy.ts";
import { runbookTestJsonSchema } from "../src/runbook-test/test-file.ts";
import { loadWithShipped } from "../src/app/load-settings.ts";
import { SNAPSHOT_POLICY } from "../src/vault/endpoints/raft.ts";
import { withInhibitions } from "./alerts/inhibitions.ts";
import { problemAlerts } from "./alerts/problem-alerts.ts";
import { chartFiles } from "./chart/chart-files.ts";
import { dashboardFiles } from "./dashboards/index.ts";
import { actionsPage } from "./docs/actions-page.ts";
import { alertsPage } from "./docs/alerts-page.ts";
import { cliPage } from "./docs/cli-page.ts";
import { configurationPage } from "./docs/configuration-page.ts";
import { wrapProse } from "./docs/markdown.ts";
import { metricsPage } from "./docs/metrics-page.ts";
import { problemsPage } from "./docs/problems-page.ts";
import { referencePage } from "./docs/reference-page.ts";
import { runbookJsonSchema } from "./docs/runbook-schema.ts";
import { runbookPages } from "./docs/runbooks-page.ts";
import { manifestFiles } from "./docs/slack-manifests.ts";

/**
 * The commands are only described, and never run. `env` is empty, so that no variable of this shell appears as a
 * default.
 */
const NO_TERMINAL: Cli = {
  io: {
    out: () => {},
    exact: () => {},
    err: () => {},
    ask: async () => await Promise.resolve(undefined),
    interactive: false,
  },
  env: {},
  signal: new AbortController().signal,
  done: () => {},
};

/** Gives every generated file, by its path below the repository. */
export async function generatedFiles(problems: readonly Problem[] = PROBLEMS): Promise<ReadonlyMap<string, string>> {
  const collectors = createCollectors({ backups: [] });
  const byDefault = createCollectors({ backups: [], enabled: DEFAULT_COLLECTORS });
  const { runbooks } = await loadWithShipped({ directory: builtinRunbooks, declarations });
  const sources = { runbooks: [...runbooks.values()].map(({ runbook }) => runbook), checks, actions };
  const takesNode = (id: string): boolean => runbooks.get(id)?.runbook.inputs["node"]?.type === "node";
  const alertmanager = withInhibitions(await readAlerts("alertmanager.example.yaml"), problems);
  const ruleFiles = await updatedRuleFiles(problems, takesNode);
  const rules = ruleFiles.flatMap(rulesOf);
  const files: readonly (readonly [string, string])[] = [
    ["docs/reference/metrics.md", metricsPage(collectors, await metricsSections())],
    ["docs/reference/problems.md", problemsPage(problems)],
    ["docs/reference/alerts.md", alertsPage(rules)],
    ["alerts/alertmanager.example.yaml", alertmanager],
    ["docs/reference/actions.md", actionsPage([...checks.values()], [...actions.values()])],
    ["docs/reference/runbook-reference.md", referencePage()],
    ...runbookPages([...runbooks.values()], rules, sources),
    ["docs/reference/cli.md", cliPage(createProgram(NO_TERMINAL))],
    ["docs/reference/configuration.md", configurationPage(configJsonSchema())],
    ["docs/runbook.schema.json", `${JSON.stringify(runbookJsonSchema(declarations), undefined, 2)}\n`],
    ["docs/runbook-test.schema.json", `${JSON.stringify(runbookTestJsonSchema(), undefined, 2)}\n`],
    ["docs/config.schema.json", `${JSON.stringify(configJsonSchema(), undefined, 2)}\n`],
    [
      "docs/policies/exporter.hcl",
      renderPolicy(
        mergePolicy(withinScope([...byDefault.flatMap(({ policy }) => policy), ...policyOfClients({})], [])),
      ),
    ],
    ["docs/policies/runbooks.hcl", renderPolicy(policyFor({ ...sources, config: { clusters: [], calls: [] } }))],
    ["docs/policies/snapshots.hcl", renderPolicy(SNAPSHOT_POLICY)],
    ...mintingFiles(),
    ...manifestFiles(),
    ...dashboardFiles(),
    ...(await chartFiles(alertmanager, rules)),
    ...ruleFiles.map(({ name, text }) => [`alerts/${name}`, text] as const),
  ];
  return new Map(files.map(([path, text]) => [path, path.endsWith(".md") ? wrapProse(text) : text]));
}

/**
 * The policies for minting tokens, for all actions. `sealwatch policy actions` prints only those of the actions in use.
 */
function mintingFiles(): readonly (readonly [string, string])[] {
  const [setup] = operatorSetups({ clusters: [] });
  if (setup === undefined) return [];
  const policies = [...actions.values()]
    .filter(({ grants }) => grants.length > 0)
    .map(({ name, grants }) => ({ action: name, rules: mergePolicy(withinScope(grants, [])) }));
  return [
    ["docs/policies/operator.hcl", renderPolicy(operatorPolicy([setup]))],
    ["docs/policies/actions.sh", mintingCommands(mintingFor(setup, policies), setup.program)],
  ];
}

/** Every rule file, with the new content of the generated one. */
async function updatedRuleFiles(
  problems: readonly Problem[],
  takesNode: (id: string) => boolean,
): Promise<readonly RuleFile[]> {
  const generated = { name: "problems.rules.yaml", text: problemAlerts(problems, takesNode) };
  const handWritten = (await shippedRuleFiles()).filter(({ name }) => name !== generated.name);
  return [...handWritten, generated].sort((left, right) => (left.name < right.name ? -1 : 1));
}

async function readAlerts(name: string): Promise<string> {
  return await readFile(join(packageRoot, "alerts", name), "utf8");
}

/** Writes the generated files, or with `check` says which are not current; exit code 1 when one is not. */
export async function writeDocs(io: Io, check: boolean): Promise<number> {
  let stale = 0;
  for (const [path, text] of await generatedFiles()) {
    const file = join(packageRoot, path);
    const current = await readFile(file, "utf8").catch(() => undefined);
    if (current === text) continue;
    stale++;
    if (check) io.err(`${path} is not current; run: npm run generate`);
    else await write(file, text);
  }
  io.out(check ? `${stale} file(s) not current` : `${stale} file(s) written`);
  return check && stale > 0 ? EXIT.failed : EXIT.fine;
}

async function write(file: string, text: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}
