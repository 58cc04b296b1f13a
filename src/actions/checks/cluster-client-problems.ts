import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import type { FoundProblem, Evaluation } from "../../diagnosis/evaluate.ts";
import { PROBLEMS } from "../../diagnosis/problems/index.ts";
import { problemSentence } from "../../diagnosis/status-view.ts";
import { defineCheck } from "../action.ts";
import { requiredService } from "../services.ts";
import { asPrefix, OptionalMount } from "../shared/clients/find-mount.ts";

/** Failures that clients meet while the nodes may be healthy. Of several, the first is worked on. */
const CLIENT_PROBLEMS: readonly string[] = PROBLEMS.flatMap(({ name, traits }) =>
  traits?.clientRank === undefined ? [] : [{ name, rank: traits.clientRank }],
)
  .toSorted((left, right) => left.rank - right.rank)
  .map(({ name }) => name);

export const clusterClientProblems = defineCheck({
  name: "cluster.client-problems",
  summary: "Say which clients fail, and at which mount",
  input: z.strictObject({ mount: OptionalMount }),
  output: z.object({
    state: z.enum(["there", "not-there", "unknown"]).describe("Whether clients fail."),
    problem: z.string().describe("The name of the first such problem; empty if there is none."),
    mount: z.string().describe("The given mount, or else that problem's mount or its canary's path; may be empty."),
    says: z.string().describe("That problem in a sentence, or why it is not known whether there is one."),
    helps: z.string().describe("What helps against it."),
    quota: z.string().describe("The rate limit quota that causes it; empty if none does."),
    others: z.int().describe("How many more such problems there are."),
  }),
  sentence: ({ says }) => says,
  policy: DIAGNOSIS_POLICY,
  read: async ({ cluster, services, signal }, { mount: typed }) => {
    const diagnose = requiredService(services.diagnose, {
      task: "say which clients fail",
      lack: "this process does not diagnose",
      advice: "run sealwatch status",
    });
    const evaluation = await diagnose(cluster, { signal });
    const wanted = asPrefix(typed);
    const found = CLIENT_PROBLEMS.flatMap((name) =>
      [...evaluation.problems, ...evaluation.consequences].filter(
        (each) => each.name === name && (isOfUnknownMount(each) || concerns(locationOf(each, evaluation), wanted)),
      ),
    );
    const [first] = found;
    if (first !== undefined) {
      const details = {
        problem: first.name,
        says: problemSentence(first),
        helps: first.helps,
        others: found.length - 1,
      };
      return {
        state: "there" as const,
        mount: wanted || locationOf(first, evaluation),
        quota: quotaOf(first, evaluation),
        ...details,
      };
    }
    const doubt = evaluation.unknown.find(
      ({ name, reason }) => CLIENT_PROBLEMS.includes(name) && reason !== "not-reported",
    );
    const says =
      doubt === undefined
        ? `sealwatch sees no failing clients${wanted && ` at ${wanted}`}.`
        : `Not known whether clients fail: ${doubt.why}.`;
    const state = doubt === undefined ? ("not-there" as const) : ("unknown" as const);
    return { state, problem: "", mount: wanted, says, helps: "", quota: "", others: 0 };
  },
});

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
