import { parse } from "yaml";
import { actions, checks } from "../../../src/actions/registry.ts";
import { Runbook } from "../../../src/runbook/schema.ts";
import { flowOf } from "../../../src/runs/engine/flow.ts";
import type { Flow } from "../../../src/runs/engine/flow-model.ts";

const HEADER = { title: "t", meaning: "m", impact: "i", verify: "v", escalate: "e" };

function runbook(id: string, yaml: string): Runbook {
  return Runbook.parse({ id, ...HEADER, inputs: { cluster: { type: "cluster" } }, ...(parse(yaml) as object) });
}

const inner = runbook(
  "inner",
  `
gives: { problems: steps.problems }
names: { is_bad: steps.problems.critical > 0 }
steps:
  - { id: problems, check: cluster.problems }
  - { id: well, when: steps.problems.count == 0, say: All is well., finish: resolved }
  - { id: bad, when: is_bad, say: It is bad., finish: stopped }`,
);

/** The flow of a runbook in YAML, which may include `inner`. */
export function flow(yaml: string, inputs: Readonly<Record<string, string>> = {}): Flow {
  return flowOf({ runbook: runbook("own", yaml), included: { inner } }, { checks, actions }, inputs);
}
