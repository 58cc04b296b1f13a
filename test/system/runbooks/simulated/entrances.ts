/* Compares what `status` advises with the first thing that each runbook asks of people, on the simulated cluster. */
import { isAlertOfProblem } from "../../../../src/diagnosis/evaluation/firing.ts";
import { alertActionSelector } from "../../../../src/diagnosis/advice/alert-action.ts";
import type { NextAction } from "../../../../src/diagnosis/advice/next-action.ts";
import { PROBLEMS } from "../../../../src/diagnosis/problems/index.ts";
import { buildStatusView, type ClusterStatusView } from "../../../../src/diagnosis/views/status-view.ts";
import type { ClusterSetting } from "../../../../src/runbook-test/cluster-setting.ts";
import { oneLine, textsOf } from "../../../../src/runbook-test/evaluate.ts";
import { executeTest } from "../../../../src/runbook-test/execute.ts";
import type { TestSuite } from "../../../../src/runbook-test/load-tests.ts";
import type { PreparedTest } from "../../../../src/runbook-test/test-file.ts";
import { marksOf } from "../../../../src/runbook/assembly/marks.ts";
import { parentOf, stepAtPath } from "../../../../src/runbook/steps.ts";

/** A way to start a runbook, and the next action that people were shown before they started it. */
type Entrance = {
  readonly from: string;
  readonly shown: NextAction;
  readonly runbook: string;
  readonly inputs: object;
};

/**
 * The first thing that a runbook asks of people. `step` is set if that is a recovery step, and `text` is all that it
 * shows.
 */
type FirstRequest = {
  readonly at: string;
  readonly step?: { readonly kind: string; readonly nodes: readonly string[] };
  readonly text: string;
};

type NamedSetting = readonly [name: string, setting: ClusterSetting];

const REQUESTS = new Set(["ManualBegun", "AskBegun", "GateOpened", "RunFinished"]);

/** `findDisagreements` for many named settings. */
export async function compareEntrances(suites: readonly TestSuite[], settings: readonly NamedSetting[]) {
  const disagreements: string[] = [];
  const runbooks = new Set<string>();
  for (const [name, setting] of settings) {
    const found = await findDisagreements(suites, setting);
    disagreements.push(...found.disagreements.map((line) => `${name}: ${line}`));
    for (const runbook of found.runbooks) runbooks.add(runbook);
  }
  return { disagreements, runbooks: [...runbooks] };
}

/** One line for each entrance that begins with another action than `status`. Also returns what was compared. */
export async function findDisagreements(suites: readonly TestSuite[], setting: ClusterSetting) {
  const prepare = (runbook: string, inputs: object): PreparedTest => {
    const [template] = suites.find(({ entry }) => entry.runbook.id === runbook).tests;
    const known = Object.entries(inputs).filter(([name, value]) => value && name in template.entry.runbook.inputs);
    const test = { ...template.test, changes: [], people: [], dryRun: false, attended: true, by: "starter" };
    return { ...template, test, setting, inputs: { cluster: "prod", ...Object.fromEntries(known) } };
  };
  const view = await readStatus(prepare("first-look", {}));
  const entrances = entrancesOf(view);
  const disagreements: string[] = [];
  for (const { from, shown, runbook, inputs } of entrances) {
    const first = await firstRequest(prepare(runbook, inputs), shown);
    if (!agrees(shown, first))
      disagreements.push(
        `${from} says "${shown.title || shown.advice}", but ${runbook} begins at ${first.at}: ${first.text.slice(0, 120)}`,
      );
  }
  return { disagreements, runbooks: entrances.map(({ runbook }) => runbook) };
}

async function readStatus(prepared: PreparedTest): Promise<ClusterStatusView> {
  let view: ClusterStatusView;
  const checks = observing(prepared, "cluster.problems", async ({ services, cluster, signal }) => {
    view = buildStatusView(await services.diagnose(cluster, { signal }));
  });
  await executeTest({ ...prepared, checks });
  return view;
}

function observing({ checks }: PreparedTest, name: string, observe): PreparedTest["checks"] {
  const check = checks.get(name);
  const read = async (context, input) => {
    const output = await check.read(context, input);
    await observe(context, output, input);
    return output;
  };
  return new Map([...checks, [name, { ...check, read }]]);
}

/** `status`, `diagnose`, and for each alert both its card's button and the link in its rule. */
function entrancesOf(view: ClusterStatusView): readonly Entrance[] {
  const { next, problems } = view;
  if (next?.runbook == null || problems.every(({ isMaintenance }) => isMaintenance)) return [];
  const ofAlerts = problems.flatMap(({ name, node }) => {
    const problem = PROBLEMS.find((each) => each.name === name);
    const { alert, runbook } = problem;
    if (alert === undefined || runbook === undefined || !isAlertOfProblem(alert, problem)) return [];
    const { next: shown, recovery } = alertActionSelector(
      [{ alertname: alert, vault_node: node ?? "" }],
      runbook,
    )(view);
    const needsNode = node === undefined && ["lost-peer", "sealed-node"].includes(recovery ?? runbook);
    const down = view.nodes.filter(({ state }) => state !== "active" && state !== "standby").map((each) => each.name);
    return (needsNode ? down : [node]).map((each) => ({
      from: alert,
      shown,
      runbook: recovery ?? runbook,
      inputs: { node: each, alert },
    }));
  });
  const all = [
    { from: "status", shown: next, runbook: next.runbook.id, inputs: next.runbook.inputs },
    { from: "status", shown: next, runbook: "diagnose", inputs: {} },
    ...ofAlerts,
  ];
  return [...new Map(all.map((each) => [JSON.stringify([each.runbook, each.inputs, each.shown]), each])).values()];
}

/**
 * Returns a run's first request. A wait counts only if `shown` is a wait too, because a run waits for a node before it
 * shows the node's problem.
 */
async function firstRequest(prepared: PreparedTest, shown: NextAction): Promise<FirstRequest> {
  const steps: FirstRequest["step"][] = [];
  const checks = observing(prepared, "cluster.next-step", (_context, output, input) => {
    if (input.outcome !== "") steps.push(output);
  });
  const waitsFirst = (): boolean => shown.step === "wait" && steps[0]?.kind === "wait";
  const people = (_test, { events }) => ({
    act: async () => {
      const request = events.find(({ type }) => REQUESTS.has(type));
      const isComplete = request?.watch === undefined || events.at(-1).at > request.at + 10_000;
      const isOver = waitsFirst() || (request !== undefined && (isComplete || events.at(-1).type === "Polled"));
      return isOver ? { did: "problem", why: "seen" } : { did: "nothing" };
    },
    leftOver: () => [],
  });
  const { events } = await executeTest({ ...prepared, checks }, undefined, people);
  const index = events.findIndex(({ type }) => REQUESTS.has(type));
  if (index === -1) return { at: "a wait", step: steps[0], text: "" };
  const request = events[index];
  const at = request.step ?? request.gate?.step ?? "its end";
  const title = request.step === undefined ? "" : stepAtPath(prepared.entry, at).title;
  const text = oneLine([title, ...events.slice(index).flatMap(textsOf)].join(" "));
  const isOfRecovery = request.type === "RunFinished" ? steps.at(-1)?.is_final : isInRecovery(prepared, at);
  return { at, text, ...(isOfRecovery && { step: steps.at(-1) }) };
}

function isInRecovery({ entry }: PreparedTest, path: string | undefined): boolean {
  if (path === undefined) return false;
  return marksOf(stepAtPath(entry, path)).part === "recovery-loop" || isInRecovery({ entry }, parentOf(path)?.path);
}

function agrees(shown: NextAction, { step, text }: FirstRequest): boolean {
  if (step !== undefined && shown.step !== "advice")
    return step.kind === shown.step && String(step.nodes.toSorted()) === String(shown.nodes.toSorted());
  const advice = shown.advice.replace(/^Do not [^.]*\. /u, "");
  const openings = [shown.title, advice].map((each) => each.split(/[.,:?](?: |$)/u)[0]);
  return openings.some((opening) => opening !== "" && text.includes(opening));
}

const NODE_FAULTS = ["stop", "seal", "freeze", "empty", "expel", "sever"] as const;

/**
 * Lists every combination of at most one fault on each of three nodes. The two standbys are interchangeable, so only
 * one order is listed.
 */
export function everySetting(seal: string, product: "vault" | "openbao"): readonly NamedSetting[] {
  const choices = [undefined, ...NODE_FAULTS];
  const ofStandbys = choices.flatMap((first, index) => choices.slice(index).map((second) => [first, second]));
  const combinations = choices
    .filter((fault) => fault !== "expel")
    .flatMap((ofLeader) => ofStandbys.map((faults) => [ofLeader, ...faults]));
  const kmsFaults = seal === "shamir" ? [[]] : [[], [{ kms: "down" }]];
  return combinations.flatMap((byNode) =>
    kmsFaults.map((kms) => {
      const onNodes = byNode.flatMap((fault, index) => (fault ? [{ [fault]: [`vault-${index}`] }] : []));
      // A removal needs a leader.
      const faults = [...onNodes.filter((each) => each.expel), ...kms, ...onNodes.filter((each) => !each.expel)];
      return [JSON.stringify(faults), { seal, product, faults }] as const;
    }),
  );
}

/** Faults that leave every node running and show in one reading, alone and beside a node that is down. */
export function otherSettings(): readonly NamedSetting[] {
  const settings: readonly ClusterSetting[] = [
    ...["disabled", "pending-deletion"].map((state) => ({ seal: "awskms", kmsKey: { state } })),
    ...["blocks", "fails", "slow"].map((audit) => ({ faults: [{ audit }] })),
    { storage: "consul", faults: [{ storage: "down" }] },
    { faults: [{ ceremony: "root token" }] },
    { faults: [{ clockBehind: ["vault-1"] }] },
    { faults: [{ migrate: ["vault-1"] }] },
    { faults: [{ certificate: { "vault-1": "ended" } }] },
    { faults: [{ stop: ["vault-1"] }, { logs: { "vault-1": "failed to open bolt file: permission denied" } }] },
    { faults: [{ seal: ["vault-1"] }, { logs: { "vault-1": "write vault.db: no space left on device" } }] },
  ];
  return settings
    .flatMap((setting) => [setting, { ...setting, faults: [...(setting.faults ?? []), { stop: ["vault-2"] }] }])
    .map((setting) => [JSON.stringify(setting), setting]);
}
