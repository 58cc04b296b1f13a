import type { FoundProblem } from "../../diagnosis/judge.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { prohibitions } from "../../diagnosis/prohibitions.ts";
import { problemAdvice, problemSentence } from "../../diagnosis/told-cluster.ts";
import { problem, splitAdvice, warning, type Verdict } from "../verdict.ts";
import { failureOf, type ClusterExam } from "./examine.ts";

/** Judges one aspect of an examination. It makes no requests. */
export type Rule = {
  /** Appears in the report and in the JSON output: never rename it. */
  readonly name: string;
  readonly judge: (exam: ClusterExam) => readonly Verdict[];
};

/** For what needs the active node. Only the diagnosis says that there is none. */
export function notTried(what: string, { active, judgement }: Pick<ClusterExam, "active" | "judgement">): Verdict {
  const failure = failureOf(active);
  if (judgement.lead.by === "nobody")
    return warning(`${what} was not tried: no node is active`, "see the rule `leader`");
  const why =
    failure === undefined || failure.reason === "no-leader"
      ? "the active node was not reached"
      : splitAdvice(failure.message, "")[0];
  return warning(`${what} was not tried: ${why}`, "see the rule `reachable`, and run doctor again");
}

/** Which rule reports which problems of the diagnosis. The rule `problems` reports all others. */
export const BY_RULE = {
  reachable: ["silent-node", "stopped-node", "unreached-node", "unasked-node", "refusing-node"],
  sealed: [
    "sealed-on-purpose",
    "sealed-node",
    "majority-sealed",
    "rejected-shares",
    "unlike-shares",
    "empty-node",
    "empty-cluster",
  ],
  identity: ["foreign-node", "changed-cluster", "several-clusters"],
  leader: [
    "no-leader",
    "hanging-leader",
    "leader-writes-nothing",
    "two-leaders",
    "unseen-leader",
    "unreachable-leader",
    "hanging-takeover",
    "failing-takeovers",
  ],
  members: [
    "removed-node",
    "misplaced-member",
    "vote-without-node",
    "cut-off-standby",
    "forwarding-fails",
    "missing-key",
    "stalled-standby",
    "stale-node",
    "voteless-nodes",
    "majority-lost",
    "quorum-at-risk",
    "too-few-voters",
  ],
  certificate: [
    "certificate-ended",
    "certificate-ends-soon",
    "certificate-not-begun",
    "certificate-other-name",
    "certificate-unknown-authority",
    "client-certificate-refused",
  ],
  "kms-keys": ["kms-key-disabled", "kms-key-pending-deletion", "kms-key-expires"],
  clock: ["clocks-apart"],
  version: ["mixed-versions", "unfixed-version"],
  telemetry: ["no-telemetry", "gauges-with-host"],
} as const satisfies Readonly<Record<string, readonly string[]>>;

/** These always cause exit code 1, whatever their severity: scripts rely on it. */
const ALWAYS_PROBLEMS: ReadonlySet<string> = new Set([
  ...BY_RULE.reachable,
  ...BY_RULE.sealed,
  ...BY_RULE.identity,
  ...BY_RULE.leader,
  "certificate-not-begun",
  "certificate-other-name",
  "certificate-unknown-authority",
]);

/**
 * Reports a rule's problems in the diagnosis's own words. Problems that only follow from another are included, so that
 * every affected node has a line.
 */
export function tellProblems(exam: Pick<ClusterExam, "judgement">, rule: keyof typeof BY_RULE): readonly Verdict[] {
  return tell(exam, (name) => isOf(rule, name));
}

/** Reports the problems that belong to no other rule. */
export function tellOtherProblems(exam: Pick<ClusterExam, "judgement">): readonly Verdict[] {
  const rules = Object.keys(BY_RULE) as readonly (keyof typeof BY_RULE)[];
  return tell(exam, (name) => rules.every((rule) => !isOf(rule, name)));
}

function isOf(rule: keyof typeof BY_RULE, name: string): boolean {
  return (BY_RULE[rule] as readonly string[]).includes(name);
}

function tell(
  { judgement: { problems, consequences } }: Pick<ClusterExam, "judgement">,
  isWanted: (name: string) => boolean,
): readonly Verdict[] {
  const make = ({ name, severity }: FoundProblem) =>
    severity === "critical" || ALWAYS_PROBLEMS.has(name) ? problem : warning;
  return [
    ...problems
      .filter(({ name }) => isWanted(name))
      .map((found) => ({
        ...make(found)(problemSentence(found), problemAdvice(found), found.node),
        ...(found.forbids.length === 0 ? {} : { notNow: prohibitions([found]).join(" ") }),
      })),
    ...consequences
      .filter(({ name }) => isWanted(name))
      .map((found) => make(found)(problemSentence(found), adviceOn(found, problems), found.node)),
  ];
}

function adviceOn(consequence: FoundProblem, problems: readonly FoundProblem[]): string {
  const causes = causesOf(consequence, problems);
  const isOnPurpose = causes === "" && problems.some(({ name }) => name === "sealed-on-purpose");
  return isOnPurpose ? "expected while it is sealed on purpose" : `fix its cause first: ${causes}`;
}

function causesOf({ name }: FoundProblem, problems: readonly FoundProblem[]): string {
  const causes = PROBLEMS.filter(({ explains = [] }) => explains.includes(name)).map((cause) => cause.name);
  return [...new Set(problems.map((found) => found.name))].filter((each) => causes.includes(each)).join(", ");
}
