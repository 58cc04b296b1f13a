import { createDiagnosis, DIAGNOSIS_NATIVE, DIAGNOSIS_POLICY, type Diagnosis } from "../../diagnosis/diagnosis.ts";
import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { FACTS } from "../../diagnosis/facts/index.ts";
import type { Operation, Operations } from "../../diagnosis/facts/operations.ts";
import { sealsInForce } from "../../diagnosis/evaluation/intentional-seal.ts";
import { isOfMaintenance, maintenanceOf } from "../../diagnosis/evaluation/maintenance.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { FEATURES } from "../../features/index.ts";
import { AUDIT_LOG_FAMILIES, auditLogFamilies } from "../audit-log-families.ts";
import { CLIENT_FAMILIES, clientFamilies } from "../client-families.ts";
import { gauge, withSamples, type Collector, type Sample } from "../collector.ts";
import { namespaceFamily, namespaceSealed } from "../namespace-family.ts";
import { OUTCOME_FAMILIES, outcomeFamilies } from "../outcome-families.ts";
import { PROCESS_FAMILIES, processFamilies } from "../process-families.ts";

const problem = gauge(
  "sealwatch_problem",
  "1 for each problem that the cluster has now; one that is only the consequence of another is left out. vault_node is empty when it is the whole cluster's, and only a mount's problem has mount. alertname names the problem's alert, if it has one. maintenance is true if the problem only says that a node in maintenance is down. docs/reference/problems.md says what each is.",
  ["problem", "vault_node", "severity", "mount", "alertname", "maintenance"],
);
const evaluated = gauge(
  "sealwatch_problem_judged",
  "1 if enough is known to say whether the cluster has this problem, 0 if not: without it a missing sealwatch_problem says nothing.",
  ["problem"],
);

const operation = gauge(
  "sealwatch_operation_start_timestamp_seconds",
  "Unix time when a run sealed the cluster or vault_node on purpose (seal), began to reopen it (reopen) or began an upgrade (upgrade). No sample once that is over.",
  ["operation", "vault_node", "run"],
);

const maintenanceEnd = gauge(
  "sealwatch_maintenance_end_timestamp_seconds",
  "Unix time when the maintenance of vault_node expires. There is a sample only while a run has taken the node down on purpose and nothing else has failed. The node's own alerts do not fire meanwhile.",
  ["vault_node", "run"],
);

const OF_FEATURES = FEATURES.flatMap(({ diagnosisMetrics }) => diagnosisMetrics ?? []);

/** The policy rules of the facts that are read with these collectors. */
function policyWith(enabled: readonly string[]): Collector["policy"] {
  const read = Object.values(FACTS).filter(({ collector }) => collector === undefined || enabled.includes(collector));
  const paths = new Set(read.flatMap(({ policy }) => policy.map(({ path }) => path)));
  return DIAGNOSIS_POLICY.filter(({ path }) => paths.has(path));
}

/** `enabled` are the collectors in use; default: all. */
export function createProblemsCollector(
  diagnosis: Diagnosis = createDiagnosis(),
  enabled?: readonly string[],
): Collector {
  return {
    name: "problems",
    help: "What is wrong with the cluster, in the same words as everywhere in sealwatch.",
    families: [
      problem,
      evaluated,
      operation,
      maintenanceEnd,
      namespaceSealed,
      ...OUTCOME_FAMILIES,
      ...PROCESS_FAMILIES,
      ...CLIENT_FAMILIES,
      ...OF_FEATURES.flatMap(({ families }) => families),
      ...AUDIT_LOG_FAMILIES,
    ],
    policy: enabled === undefined ? DIAGNOSIS_POLICY : policyWith(enabled),
    native: DIAGNOSIS_NATIVE,
    graceMs: 100,
    async collect(context) {
      const evaluation = await diagnosis.poll(context);
      const unknown = [...evaluation.unknown, ...(evaluation.unchecked ?? [])];
      return [
        withSamples(problem, problemSamples(evaluation)),
        withSamples(
          evaluated,
          PROBLEMS.map(({ name }) => ({
            labels: { problem: name },
            value: Number(unknown.every((each) => each.name !== name)),
          })),
        ),
        withSamples(operation, operationSamples(evaluation.operations)),
        withSamples(maintenanceEnd, maintenanceSamples(evaluation)),
        namespaceFamily(evaluation.namespaces),
        ...outcomeFamilies(evaluation.outcomes),
        ...processFamilies(evaluation.processes),
        ...clientFamilies(evaluation),
        ...OF_FEATURES.flatMap(({ collect }) => collect(evaluation)),
        ...auditLogFamilies(evaluation.audit),
      ];
    },
  };
}

function problemSamples(evaluation: Evaluation): readonly Sample[] {
  // An intentional outage still alerts, and the alert rules find it by these problems.
  const problems = [...evaluation.problems, ...evaluation.consequences.filter(({ isIntended }) => isIntended)];
  return problems.map((found) => {
    const { name, node, mount, severity, alert } = found;
    return {
      labels: {
        problem: name,
        vault_node: node ?? "",
        severity,
        ...(mount && { mount }),
        ...(alert && { alertname: alert }),
        ...(isOfMaintenance(found, evaluation) && { maintenance: "true" }),
      },
      value: 1,
    };
  });
}

function maintenanceSamples(evaluation: Evaluation): readonly Sample[] {
  const maintenance = maintenanceOf(evaluation);
  if (maintenance === undefined) return [];
  const { nodes, run, until } = maintenance;
  return nodes.map((node) => ({ labels: { vault_node: node, run }, value: Math.floor(until / 1000) }));
}

/** People's names are left out, because `/metrics` may be open to readers who may not see runs. */
function operationSamples(operations: Operations | undefined): readonly Sample[] {
  const sample = (kind: string, { run, at }: Operation, node = ""): Sample => ({
    labels: { operation: kind, vault_node: node, run },
    value: Math.floor(at / 1000),
  });
  return [
    ...sealsInForce(operations).map((seal) =>
      sample(seal.reopening ? "reopen" : "seal", seal.reopening ?? seal, seal.node),
    ),
    ...(operations?.upgrade === undefined ? [] : [sample("upgrade", operations.upgrade)]),
  ];
}
