import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { namesIn } from "../../src/actions/policy.ts";
import { actions, checks } from "../../src/actions/registry.ts";
import { scratchPodGrants } from "../../src/backup/drill/pod/grants.ts";
import { configJsonSchema } from "../../src/config/schema.ts";
import { RestoreDrill } from "../../src/config/sections/backup/restore-drill.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import type { Runbook } from "../../src/runbook/schema.ts";
import { alertmanagerData } from "./alertmanager.ts";
import { kubernetesNeedsData } from "./kubernetes-needs.ts";
import { readValues, valuesSchema, withValuesTable } from "./values.ts";

const CHART = "helm/sealwatch";

/** The generated files of the Helm chart, by their path below the repository. */
export async function chartFiles(
  shipped: readonly Runbook[],
  alertmanagerExample: string,
): Promise<readonly (readonly [string, string])[]> {
  const read = async (name: string): Promise<string> => await readFile(join(packageRoot, CHART, name), "utf8");
  const values = readValues(await read("values.yaml"));
  const needs = kubernetesNeedsData({
    runbooks: shipped.map((runbook) => ({ runbook, uses: namesIn(runbook) })),
    steps: [...checks.values(), ...actions.values()],
    scratchPod: scratchPodGrants({ restoreDrill: RestoreDrill.parse({ pod: { namespace: "drills" } }) }),
  });
  return [
    [`${CHART}/values.schema.json`, valuesSchema(values, configJsonSchema())],
    [`${CHART}/README.md`, withValuesTable(await read("README.md"), values)],
    [`${CHART}/files/alertmanager.json`, alertmanagerData(alertmanagerExample)],
    [`${CHART}/files/kubernetes-needs.json`, needs],
  ];
}
