import type { OpenBaoNode, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { oneLine, textsOf } from "../../../../src/runbook-test/evaluate.ts";
import { requireBinary } from "../../../support/binaries.ts";
import type { PersonName } from "../../../support/slack-people.ts";
import {
  answeredBy,
  approvedBy,
  doneBy,
  type DrillResult,
  type StepContext,
  type StepHandler,
  type Script,
} from "./run-drill.ts";
import type { DrillFixture } from "./drill-fixture.ts";

/** The two versions of the drills. */
export const VERSIONS = { vault: { OLD: "1.19.0", NEW: "1.21.4" }, openbao: { OLD: "2.6.2", NEW: "2.7.2" } } as const;

/** What sealwatch offers in these drills. */
export const OFFERED = { runbooks: ["first-look", "upgrade", "rollback-upgrade"] } as const;

/** What people say and confirm before a node is touched. */
export function preparedBy(person: PersonName): Script {
  const kmsWorks = answeredBy(person, "yes");
  return { rehearsed: doneBy(person), snapshot: approvedBy("bob"), "rolling.works": kmsWorks, owner_works: kmsWorks };
}

/** The node whose turn the run says it is. */
export function currentNode({ fixture, loaded: { run } }: StepContext): OpenBaoNode {
  if (run.status !== "open" || !("step" in run.phase)) throw new Error("the run stands at no step");
  const round = run.phase.step.replace(/[.]\w+$/u, "");
  const found = run.results[`${round}.order`]?.["next"];
  if (typeof found !== "string")
    throw new Error(`${round}.order named no node: ${Object.keys(run.results).join(", ")}`);
  return fixture.cluster.node(found);
}

/** The node of this iteration is stopped, gets the new binary, and is started; each is recorded. */
export function upgraded(noted: string[]): StepHandler {
  return async (moment) => {
    const node = currentNode(moment);
    await node.kill("SIGTERM");
    await startedNew(moment.fixture.cluster.product, node, noted);
  };
}

/** Starts a stopped node with the new program. */
export async function startedNew(product: ServerProduct, node: OpenBaoNode, noted: string[]): Promise<void> {
  node.useBinary(requireBinary(product));
  await node.start();
  noted.push(node.name);
}

/** The holders enter their shares at the node of this iteration. */
export const unsealed: StepHandler = async (moment) => await currentNode(moment).unseal();

/** Does this on each node that the recovery's step names. */
export function onRecoveredNodes(work: (node: OpenBaoNode) => Promise<unknown>): StepHandler {
  return async ({ fixture, loaded: { run } }) => {
    if (run.status !== "open" || !("step" in run.phase)) throw new Error("the run stands at no step");
    const names = run.results[run.phase.step.replace(/(?<=recovery[.]).*/u, "next")]?.["nodes"] as string[];
    await Promise.all(names.map(async (name) => await work(fixture.cluster.node(name))));
  };
}

/** Everything that people read of a run, in order, with white space joined. */
export async function saidIn(fixture: DrillFixture, { ended }: DrillResult): Promise<string> {
  const stored = await fixture.app.core.store.runs.read(ended.run.id);
  return stored.flatMap(({ event }) => textsOf(event).map(oneLine)).join("\n");
}
