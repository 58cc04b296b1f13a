import { stringify } from "yaml";
import { gateDemand, type Danger } from "../../vocabulary/danger.ts";
import { flowYaml, type Starter } from "./starters.ts";

/** The user's answers to `runbook new`. */
export type Answers = {
  readonly id: string;
  readonly title: string;
  readonly alert: string | undefined;
  readonly task: { readonly kind: "look" } | { readonly kind: "manual"; readonly work: string } | ActionTask;
};

export type ActionTask = {
  readonly kind: "action";
  readonly action: { readonly name: string; readonly summary: string; readonly danger: Danger };
  readonly starter: Starter;
  readonly approvals: number;
  /** For a custom call: the file that declares it, as a path from the test. */
  readonly config?: string;
};

/** The texts of the two files, and the names of the inputs that a run needs. */
export type Draft = { readonly runbook: string; readonly test: string; readonly inputs: readonly string[] };

/** Writes a runbook, and a test that takes every branch of it. */
export function draftOf({ id, title, alert, task }: Answers): Draft {
  const body =
    task.kind === "look" ? READ_ONLY_BODY : task.kind === "manual" ? manualBody(task.work) : actionBody(task);
  const { inputs = {}, rollback, cluster } = task.kind === "action" ? task.starter : {};
  const clusterName = task.kind === "action" ? clusterNameOf(task) : "prod";
  const own = Object.entries(inputs);
  const runbook = [
    `id: ${scalar(id)}`,
    `title: ${scalar(title)}`,
    ...(alert === undefined ? [] : [`alerts: [${JSON.stringify(alert)}]`]),
    "meaning: TODO Say what has happened, or why somebody starts this runbook.",
    "impact: TODO Say who is affected, and how badly.",
    "verify: TODO Say how to see that it is over.",
    "escalate: TODO Say whom to call, and when.",
    ...(rollback === undefined ? [] : [`rollback: ${scalar(rollback)}`]),
    "inputs:",
    `  cluster: { type: cluster${alert === undefined ? "" : ", label: vault_cluster"} }`,
    ...own.map(([name, { spec }]) => `  ${name}: ${spec}`),
    ...(body.names.length === 0 ? [] : ["names: # short names for what the steps below read"]),
    ...body.names.map((name) => `  ${name}: steps.look.${name}`),
    `steps:${FIRST_LOOK}${body.steps}`,
  ];
  const test = [
    `runbook: ${scalar(id)}`,
    `inputs: { ${[`cluster: ${flowYaml(clusterName)}`, ...own.map(([name, { example }]) => `${name}: ${example}`)].join(", ")} }`,
    ...(cluster === undefined ? [] : [`cluster: ${cluster}`]),
    ...(body.setting ?? []),
    `tests:${body.tests}`,
  ];
  return {
    runbook: `${runbook.join("\n")}\n`,
    test: `${test.join("\n")}\n`,
    inputs: ["cluster", ...Object.keys(inputs)],
  };
}

/** Any text as one line of YAML, in quotes where it needs them. */
function scalar(text: string): string {
  return stringify(text, { lineWidth: 0, blockQuote: false }).trimEnd();
}

/** Escapes text for a field in which `${` would begin an expression. */
function literal(text: string): string {
  return scalar(text.replaceAll("${", () => "$${"));
}

/** `names` are the outputs of `first-look` that the steps read. */
type Body = {
  readonly names: readonly string[];
  readonly steps: string;
  /** Lines of the test file that hold for every test. */
  readonly setting?: readonly string[];
  readonly tests: string;
};

const FIRST_LOOK = `
  - id: look
    title: Check the cluster
    include: first-look`;

const NO_LEADER = `
  - id: no_leader
    title: Stop without a leader
    when: "!leader.known"
    say: No leader. Repair that first, with the runbook no-leader.
    offer: no-leader
    finish: stopped`;

const NO_LEADER_TEST = `

  - name: there is no leader, so the run stops
    cluster: { faults: [{ stop: [vault-1, vault-2] }] }
    expect:
      reaches: [no_leader]
      outcome: stopped
      says: [No leader. Repair that first]`;

const READ_ONLY_BODY: Body = {
  names: ["leader", "problems"],
  steps: `${NO_LEADER}
  - id: voters
    title: Can the cluster lose a node?
    check: vault.raft-peers
    expect: result.margin > 0
    shows:
      yes: It can lose \${count(result.margin, "voter")}.
      no: It cannot lose any voter.
    otherwise:
      finish: stopped
      say: The next loss stops the cluster. Do not restart any node.
  - id: report
    title: What was found
    say:
      - The node \`\${leader.node}\` is active.
      - when: problems.count > 0
        say: The check found \${count(problems.count, "problem")}.
      - else: No problem is known.`,
  tests: `
  - name: the cluster is healthy
    expect:
      reaches: [report]
      outcome: resolved
      says: [It can lose 1 voter., No problem is known.]

  - name: a node is down, so the cluster cannot lose another
    cluster: { faults: [{ stop: vault-2 }] }
    expect:
      neverReaches: [report]
      outcome: stopped
      says: [Do not restart any node.]${NO_LEADER_TEST}

  - name: the voters cannot be read, and a person aborts
    cluster: { faults: [{ deny: reading }] }
    people: [{ at: voters, abort: the token lacks its policy }]
    expect:
      neverReaches: [report]
      failures: [{ step: voters, reason: denied }]
      outcome: aborted`,
};

function manualBody(work: string): Body {
  return {
    names: ["problems"],
    steps: `
  - id: work
    title: Do the work
    manual:
      - ${literal(work)}
      - when: problems.count > 0
        warning: Take care, the cluster has \${count(problems.count, "problem")}.
    commands: # for people to copy; sealwatch never runs them
      - \${program} status
  - id: after
    title: Is the cluster healthy now?
    check: cluster.problems
    expect: result.count == 0
    shows:
      yes: No problem is known.
      no: \${result.says}
    otherwise:
      finish: stopped
      say: The cluster is not healthy. \${result.helps}`,
    tests: `
  - name: a person does the work, and the cluster is healthy
    people: [{ at: work, confirm: true }]
    expect:
      reaches: [after]
      outcome: resolved
      commands: [bao status]

  - name: the work is skipped, and a node stays sealed
    cluster: { faults: [{ seal: vault-2 }] }
    people: [{ at: work, skip: nobody has time }]
    expect:
      reaches: [after]
      outcome: stopped
      says: [Take care, The cluster is not healthy.]

  - name: a person aborts
    people: [{ at: work, abort: it was a mistake }]
    expect:
      neverReaches: [after]
      outcome: aborted`,
  };
}

function actionBody(task: ActionTask): Body {
  const { action, starter, approvals, config } = task;
  const { reads, shows, own } = starter;
  const check =
    reads === undefined
      ? ""
      : `
  - id: ${reads.id}
    title: ${reads.title}
    check: ${reads.check}
    shows: ${scalar(reads.shows)}`;
  const given = Object.entries(starter.with).map(([name, value]) => `\n      ${name}: ${scalar(value)}`);
  const others = APPROVERS.slice(2, approvals).map((name) => `  ${name}: { role: approver }`);
  return {
    names: callsVault(task) ? ["leader"] : [],
    steps: `${callsVault(task) ? NO_LEADER : ""}${check}
  - id: change
    title: ${literal(action.summary.trim().split("\n")[0] ?? action.name)}
    do: ${scalar(action.name)}${given.length === 0 ? "" : `\n    with:${given.join("")}`}
    gate: { approvals: ${approvals} }${shows === undefined ? "" : showsLines(shows)}`,
    setting: [
      ...(config === undefined ? [] : [`config: ${scalar(config)}`]),
      ...(own === undefined
        ? []
        : ["answers: # what the call answers in these tests; nothing is sent", `  - ${own.answer}`]),
      ...(others.length === 0 ? [] : ["people:", ...others]),
    ],
    tests: actionTests(task),
  };
}

function showsLines(shows: NonNullable<Starter["shows"]>): string {
  const lines = stringify({ shows }, { lineWidth: 0 }).trimEnd().split("\n");
  return lines.map((line) => `\n    ${line}`).join("");
}

function callsVault({ starter }: ActionTask): boolean {
  return starter.own?.callsVault ?? true;
}

function clusterNameOf({ starter }: ActionTask): string {
  return starter.own?.clusterName ?? "prod";
}

/** Every test knows the first two. */
const APPROVERS = ["approver", "second", "third", "fourth", "fifth"];

function actionTests(task: ActionTask): string {
  const { action, starter, approvals } = task;
  const sent = starter.own?.sent ?? [`${action.name} on vault-0`];
  const [hindrance, change] = callsVault(task)
    ? ["sealwatch lacks the permission", "{ deny: actions }"]
    : ["a file of the call is missing", `{ answers: [{ call: ${flowYaml(action.name)}, missing: true }] }`];
  const phrase = gateDemand(action.danger).typedPhrase ? flowYaml(clusterNameOf(task)) : "true";
  const approve = `{ at: change, by: [${APPROVERS.slice(0, approvals).join(", ")}], approve: ${phrase} }`;
  const refused = `
      failures: [{ step: change, reason: refused }]
      outcome: aborted`;
  return `
  - name: ${approvals === 1 ? "one person approves" : `${approvals} people approve`}, and the call is made
    people: [${approve}]
    expect:
      gates: [{ step: change, danger: ${action.danger}, approvals: ${approvals}, outcome: agreed }]
      calls: [${sent.map(flowYaml).join(", ")}]
      outcome: resolved${callsVault(task) ? NO_LEADER_TEST : ""}

  - name: an approver says no, so no call is made
    people:
      - { at: change, by: approver, reject: not today }
      - { at: change, abort: it was rejected }
    expect:
      gates: [{ step: change, outcome: rejected }]${refused}

  - name: nobody answers in time, so no call is made
    people:
      - { at: change, expire: true }
      - { at: change, abort: nobody answered }
    expect:
      gates: [{ step: change, outcome: expired }]${refused}

  - name: ${hindrance}, so nobody is asked
    changes: [{ when: start, do: [${change}] }]
    people: [{ at: change, abort: the call cannot be made }]
    expect:${refused}

  - name: ${hindrance} by the time people approve, so their approval is void
    changes: [{ when: change, is: gate, do: [${change}] }]
    people:
      - ${approve}
      - { at: change, abort: the call cannot be made }
    expect:
      gates: [{ step: change, outcome: voided }]${refused}`;
}
