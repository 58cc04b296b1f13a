import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Rule } from "../../src/alerting/rule-files.ts";
import { actions, checks } from "../../src/actions/registry.ts";
import { scratchPodGrants } from "../../src/features/restore-drill/pod/grants.ts";
import { configJsonSchema } from "../../src/config/schema.ts";
import { RestoreDrill } from "../../src/features/restore-drill/config.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import type { WrittenRunbook } from "../../src/runbook/assembly/written.ts";
import { builtinRunbooks, filesIn, isRunbookFile, PARTS_FOLDER } from "../../src/runbook/catalog/layout.ts";
import { parseFile } from "../../src/runbook/parse.ts";
import { alertmanagerData } from "./alertmanager.ts";
import { kubernetesNeedsData } from "./kubernetes-needs.ts";
import { ruleNeedsData } from "./rule-needs.ts";
import { routesData } from "./routes.ts";
import { readValues, valuesSchema, withValuesTable } from "./values.ts";

const CHART = "helm/sealwatch";

/** The generated files of the Helm chart, by their path below the repository. */
export async function chartFiles(
  alertmanagerExample: string,
  rules: readonly Rule[],
): Promise<readonly (readonly [string, string])[]> {
  const read = async (name: string): Promise<string> => await readFile(join(packageRoot, CHART, name), "utf8");
  const values = readValues(await read("values.yaml"));
  const needs = kubernetesNeedsData({
    files: await readShippedFiles(),
    steps: [...checks.values(), ...actions.values()],
    scratchPod: scratchPodGrants({ restoreDrill: RestoreDrill.parse({ pod: { namespace: "drills" } }) }),
  });
  return [
    [`${CHART}/values.schema.json`, valuesSchema(values, configJsonSchema())],
    [`${CHART}/README.md`, withValuesTable(await read("README.md"), values)],
    [`${CHART}/files/alertmanager.json`, alertmanagerData(alertmanagerExample)],
    [`${CHART}/files/kubernetes-needs.json`, needs],
    [`${CHART}/files/rule-needs.json`, ruleNeedsData(rules)],
    [`${CHART}/files/routes.json`, routesData()],
  ];
}

async function readShippedFiles(): Promise<readonly WrittenRunbook[]> {
  const files = (await filesIn(builtinRunbooks, [PARTS_FOLDER])).filter(isRunbookFile);
  return await Promise.all(
    files.map(async (file) => {
      const parsing = parseFile(file, await readFile(file, "utf8"));
      if (parsing.ok && "written" in parsing.parsed) return parsing.parsed.written;
      throw new Error(`cannot read ${file} as a runbook or a part; check it with \`sealwatch runbook lint\``);
    }),
  );
}
