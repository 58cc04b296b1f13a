import { z } from "zod";
import type { ClientFailure } from "../../diagnosis/audit/audit-evidence.ts";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import type { FoundProblem, Evaluation } from "../../diagnosis/evaluation/evaluate.ts";
import { isAlertOfProblem } from "../../diagnosis/evaluation/firing.ts";
import type { Dated } from "../../diagnosis/facts/fact.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { problemSentence } from "../../diagnosis/views/status-view.ts";
import type { WhyEntry, WhyAnswer } from "../../diagnosis/why/answer.ts";
import { writeFixes } from "../../vocabulary/client-fixes.ts";
import { defineCheck } from "../action.ts";
import { diagnose } from "../shared/diagnosis.ts";
import { asPrefix, OptionalMount } from "../shared/clients/find-mount.ts";

/**
 * The problems that clients meet even while the nodes are healthy. If several are open, the first in this list is
 * handled.
 */
const CLIENT_PROBLEMS: readonly string[] = PROBLEMS.flatMap(({ name, traits }) =>
  traits?.clientRank === undefined ? [] : [{ name, rank: traits.clientRank }],
)
  .toSorted((left, right) => left.rank - right.rank)
  .map(({ name }) => name);

const NOT_AUDITED = { cause: "", locked_out: false, log_topics: [], fixes: "", has_log_names: false };

export const clusterClientProblems = defineCheck({
  name: "cluster.client-problems",
  summary: "Say which clients fail, and at which mount",
  input: z.strictObject({
    mount: OptionalMount,
    alert: z.string().default("").describe("Of several failures in the audit log, take that of this alert or problem."),
    client: z
      .string()
      .max(200)
      .optional()
      .describe(
        "A caller or a path, as for `sealwatch why`. With it, even empty, a failure that raises no alert counts too.",
      ),
  }),
  output: z.object({
    state: z.enum(["there", "not-there", "unknown"]).describe("Whether clients fail."),
    problem: z.string().describe("The name of the first such problem; empty if there is none."),
    mount: z.string().describe("The given mount, or else that problem's mount or its canary's path; may be empty."),
    says: z.string().describe("That problem in a sentence, or why it is not known whether there is one."),
    helps: z.string().describe("What helps against it."),
    quota: z.string().describe("The rate limit quota that causes it; empty if none does."),
    others: z.int().describe("How many more such problems there are."),
    watches_delivery: z.boolean().describe("Whether `cluster.secret-delivery` has anything to check."),
    has_audit_log: z.boolean().describe("Whether the leader's audit log arrives."),
    cause: z
      .string()
      .describe(
        "What preceded the failure in the audit log, such as `secret-deleted` or `unknown`; empty if it shows no failure.",
      ),
    locked_out: z.boolean().describe("Whether a lockout has followed the first error."),
    log_topics: z
      .array(z.string())
      .describe("Digests of the failing callers. The run's screens quote the audit log on them."),
    fixes: z
      .string()
      .describe("The commands that fix it, for `fixCommand`; empty if there is none, or the run may not record names."),
    has_commands: z.boolean().describe("Whether `sealwatch why` has a command for it."),
    is_problem: z.boolean().describe("Whether a problem is open. Only `client` finds a failure that is none."),
    has_log_names: z.boolean().describe("Whether `fixes` has names from the log."),
  }),
  sentence: ({ says }) => says,
  policy: DIAGNOSIS_POLICY,
  read: async (context, { mount: typed, alert, client }) => {
    const evaluation = await diagnose(context);
    const wanted = asPrefix(typed);
    const found = CLIENT_PROBLEMS.flatMap((name) =>
      [...evaluation.problems, ...evaluation.consequences].filter(
        (each) => each.name === name && (isOfUnknownMount(each) || concerns(locationOf(each, evaluation), wanted)),
      ),
    );
    const alerted = PROBLEMS.filter((problem) => problem.name === alert || isAlertOfProblem(alert, problem)).map(
      ({ name }) => name,
    );
    const asked = found.find(({ name }) => alerted.includes(name));
    const common = {
      watches_delivery: watchesDelivery(evaluation),
      has_audit_log: evaluation.audit?.isCurrent === true,
      others: Math.max(0, found.length - 1),
      has_commands: false,
      is_problem: true,
    };
    const mayName = context.services.logQuotes !== undefined && context.services.hidesLogs !== true;
    const { answer, entry, failure } = await chooseClient(evaluation, {
      client,
      wanted,
      asked,
      hasProblem: found.length > 0,
    });
    if (failure !== undefined)
      return {
        ...common,
        ...describeFailure(failure, found, evaluation),
        ...withFixes(failure, mayName),
      };
    if (entry !== undefined) return { ...common, ...describeEntry(entry), mount: wanted, ...withFixes(entry, mayName) };
    const first = evaluation.audit?.failures.length ? (asked ?? found[0]) : found[0];
    return { ...common, ...NOT_AUDITED, ...describeProblem(first, evaluation, { wanted, answer }) };
  },
});

type Choice = {
  readonly client: string | undefined;
  readonly wanted: string;
  readonly asked: FoundProblem | undefined;
  readonly hasProblem: boolean;
};

/**
 * Chooses the failing client to work on. An open problem takes precedence, unless a person has named a client. `entry`
 * is the first relevant entry of the `why` report.
 */
async function chooseClient(evaluation: Evaluation, { client, wanted, asked, hasProblem }: Choice) {
  const [{ audit }, named] = [evaluation, client?.trim() ?? ""];
  const answer = hasProblem && named === "" ? undefined : await audit?.why.answer(named || wanted);
  // Long-standing and dormant failures are ignored, unless a person has named the client.
  const ignored = named === "" ? ["over", "dormant", "standing"] : ["over"];
  const entry = client === undefined ? undefined : answer?.entries.find(({ rank }) => !ignored.includes(rank));
  if (named === "") return { answer, entry, failure: chooseFailure(evaluation, wanted, asked) };
  const failure = audit?.failures.find(({ ids }) => ids.some((id) => entry?.ids.includes(id)));
  // Several callers can share one failure. Use the advice and fixes for the caller that was named.
  return { answer, entry, failure: failure && entry && { ...failure, advice: entry.advice, fixes: entry.fixes } };
}

function withFixes({ fixes }: Pick<WhyEntry, "fixes">, mayName: boolean) {
  const has_commands = fixes.length > 0;
  return { fixes: mayName ? writeFixes(fixes) : "", has_commands, has_log_names: mayName && has_commands };
}

function describeEntry({ advice, cause, ids }: WhyEntry) {
  const says = "The audit log shows a client in trouble, although that raises no alert.";
  return {
    ...NOT_AUDITED,
    state: "there" as const,
    problem: "",
    says,
    helps: advice,
    quota: "",
    cause,
    log_topics: [...ids],
    is_problem: false,
  };
}

/**
 * Chooses the failure that `status` lists first at the wanted mount. A wanted path below the mount, or the problem of
 * an alert (`asked`), narrows the choice.
 */
function chooseFailure(
  { audit, problems }: Evaluation,
  wanted: string,
  asked: FoundProblem | undefined,
): ClientFailure | undefined {
  const atMount = (audit?.failures ?? []).filter(({ mount }) => concerns(mount, wanted));
  const atPath = atMount.filter(({ namespace, path }) =>
    [path, path.replace("/data/", "/")].some((each) => `${namespace}${each}/`.startsWith(wanted)),
  );
  const candidates = atPath.length > 0 ? atPath : atMount;
  const rank = ({ problem, mount }: ClientFailure): number => {
    const index = problems.findIndex((each) => each.name === problem && (each.mount ?? "") === mount);
    return index === -1 ? problems.length : index;
  };
  if (asked === undefined) return candidates.toSorted((left, right) => rank(left) - rank(right))[0];
  const own = candidates.filter(({ mount }) => mount === (asked.mount ?? ""));
  return own.find(({ problem }) => problem === asked.name) ?? own[0];
}

/** If the audit log shows no cause, `helps` and `quota` come from a problem that was measured at the same mount. */
function describeFailure(failure: ClientFailure, found: readonly FoundProblem[], evaluation: Evaluation) {
  const { mount, problem, cause, advice, isLockedOut, ids } = failure;
  const atMount = found.filter((each) => (each.mount ?? "") === mount);
  const own = atMount.find(({ name }) => name === problem);
  const measured = atMount.find(({ name }) => ["mount-unavailable", "pki-expiry-imminent"].includes(name));
  const first = (cause === "unknown" ? measured : undefined) ?? own;
  return {
    state: "there" as const,
    problem: first?.name ?? problem,
    mount,
    says: first?.says ?? "The audit log shows failing clients.",
    helps: first === undefined || first === own ? advice : first.helps,
    quota: first !== undefined && cause === "unknown" ? quotaOf(first, evaluation) : "",
    cause,
    locked_out: isLockedOut,
    log_topics: [...ids],
  };
}

type Sought = { readonly wanted: string; readonly answer: WhyAnswer | undefined };

function describeProblem(first: FoundProblem | undefined, evaluation: Evaluation, { wanted, answer }: Sought) {
  if (first !== undefined)
    return {
      state: "there" as const,
      problem: first.name,
      mount: wanted || locationOf(first, evaluation),
      says: problemSentence(first),
      helps: first.helps,
      quota: quotaOf(first, evaluation),
    };
  const doubt = evaluation.unknown.find(
    ({ name, reason }) => CLIENT_PROBLEMS.includes(name) && reason !== "not-reported",
  );
  const says =
    doubt === undefined
      ? describeAbsence(wanted && ` at ${wanted}`, answer)
      : `Not known whether clients fail: ${doubt.why}.`;
  const state = doubt === undefined ? ("not-there" as const) : ("unknown" as const);
  return { state, is_problem: false, problem: "", mount: wanted, says, helps: "", quota: "" };
}

/** Says that no client problem is open. The text names no caller, because a run records it. */
function describeAbsence(where: string, answer: WhyAnswer | undefined): string {
  const { entries = [], dormant = 0, isComplete = true } = answer ?? {};
  if (dormant > 0 || entries.some(({ rank }) => rank !== "over"))
    return `No client problem is open${where}, but the audit log has failures that raise no alert. \`sealwatch why\` lists them.`;
  return isComplete
    ? `sealwatch sees no failing clients${where}.`
    : `No client problem is open${where}, but a part of the audit log was not read.`;
}

/** Requests that hang in an unknown namespace may be those of the wanted mount. */
function isOfUnknownMount({ name, mount }: FoundProblem): boolean {
  return name === "mount-slow" && mount === undefined;
}

function locationOf({ name, node, mount }: FoundProblem, { clients }: Evaluation): string {
  const canary = name === "canary-failing" ? clients?.canaries.find((each) => each.name === node) : undefined;
  return mount ?? asPrefix(canary?.path ?? "");
}

function quotaOf({ name }: FoundProblem, { outcomes }: Evaluation): string {
  return name === "clients-refused" && outcomes !== undefined && "value" in outcomes
    ? (outcomes.value.quotas[0] ?? "")
    : "";
}

function concerns(location: string, wanted: string): boolean {
  if (wanted === "" || location === "") return wanted === "";
  return [wanted, `auth/${wanted}`].some((each) => location.startsWith(each) || each.startsWith(location));
}

/** The manual shows this output, so it stays here, although the fact is a feature's and the core lacks its type. */
function watchesDelivery({ state }: Evaluation): boolean {
  const { delivery } = (state?.last ?? {}) as { readonly delivery?: Dated<{ readonly tools: readonly string[] }> };
  return delivery?.value.tools.length !== 0;
}
