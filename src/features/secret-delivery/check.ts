import { z } from "zod";
import { DELIVERY_CAUSES, DELIVERY_PROBLEMS, faultId, type DeliveryFault } from "./evaluation/fault.ts";
import { verdictOn, verdictOnFault, type DeliveryVerdict } from "./evaluation/verdict.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { untilAborted } from "../../lib/deadline.ts";
import { deliveryOf } from "./fact.ts";
import { SYNC_GROUPS } from "./grants.ts";
import { formatDuration } from "../../lib/duration.ts";
import { refusal } from "../../lib/failure.ts";
import { defineCheck } from "../../actions/action.ts";
import { diagnose } from "../../actions/shared/diagnosis.ts";
import { PROBLEMS } from "./problems/index.ts";

const Output = z.object({
  state: z
    .enum(["there", "not-there", "unknown"])
    .describe("Whether delivery fails; `not-there` without `secretDelivery`."),
  is_alerted: z.boolean().describe("Whether `alert` is about secret delivery."),
  says: z.string().describe("The newest fault in a sentence, or why it is not known whether there is one."),
  id: z.string().describe("Identifies that fault; empty if there is none, like the following."),
  problem: z.enum([...DELIVERY_PROBLEMS, ""]).describe("The id under which `status` and the alerts report it."),
  cause: z.enum([...DELIVERY_CAUSES, ""]).describe("What is wrong. `auto-tls`: a CA that the injector makes itself."),
  age: z.string().describe("How long it has lasted at least."),
  message: z.string().describe("The object's own message, redacted. It is untrusted, so put it in backticks."),
  object: z.string().describe("The object as kubectl takes it: `deployment/NAME`."),
  namespace: z.string().describe("Its namespace, if it has one."),
  others: z.string().describe("Up to five other faults, one line each."),
});
type Description = Omit<z.infer<typeof Output>, "is_alerted" | "others">;

const NO_FAULT = { id: "", problem: "", cause: "", age: "", message: "", object: "", namespace: "" } as const;

export const clusterSecretDelivery = defineCheck({
  name: "cluster.secret-delivery",
  summary: "Say why secrets do not reach Kubernetes",
  input: z.strictObject({
    alert: z.string().default("").describe("If this alert or problem is about secret delivery, take only its faults."),
    id: z.string().default("").describe("Take only this fault, from an earlier result."),
  }),
  output: Output,
  sentence: ({ says }) => says,
  policy: [],
  usesDiagnosis: true,
  read: async (context, { alert, id }) => {
    const { cluster, services, signal } = context;
    const task = "check secret delivery";
    await untilAborted(Promise.resolve(services.refreshDelivery?.(cluster.name)), signal, task);
    const evaluation = await diagnose(context);
    const delivery = deliveryOf(evaluation);
    if (delivery === undefined) throw refusal(`cannot ${task}: the diagnosis ran out of time; try again`);
    const named = PROBLEMS.find((each) => [each.name, each.alert].includes(alert.trim()));
    const alerted = DELIVERY_PROBLEMS.find((name) => name === named?.name);
    const all = DELIVERY_PROBLEMS.map((name) => verdictOn(delivery, name));
    const wanted =
      id === ""
        ? alerted
          ? [verdictOn(delivery, alerted)]
          : [...all, { faults: [], gap: delivery.gaps[0] }]
        : [verdictOnFault(delivery, id)];
    const result = describeVerdicts(wanted, evaluation.at);
    const others = all.flatMap(({ faults }) => faults).filter((fault) => faultId(fault) !== result.id);
    return {
      ...result,
      ...(delivery.tools.length === 0 && { says: "Secret delivery is not watched." }),
      is_alerted: alerted !== undefined,
      others: others
        .slice(0, 5)
        .map(({ says }) => `${says}.`)
        .join("\n"),
    };
  },
});

function describeVerdicts(verdicts: readonly DeliveryVerdict[], at: Timestamp): Description {
  const [fault] = verdicts.flatMap(({ faults }) => faults);
  if (fault !== undefined) return describeFault(fault, at);
  const [gap] = verdicts.flatMap((verdict) => verdict.gap ?? []);
  return gap === undefined
    ? { ...NO_FAULT, state: "not-there", says: "Kubernetes reports no fault in this part of secret delivery." }
    : { ...NO_FAULT, state: "unknown", says: `Secret delivery is not fully checked: ${gap.why}.` };
}

function describeFault(fault: DeliveryFault, at: Timestamp): Description {
  const {
    tool,
    problem,
    cause,
    says,
    message = "",
    since = at,
    object: { kind, namespace, name },
  } = fault;
  // Both operators have a kind VaultDynamicSecret.
  const group = tool === "injector" || kind === "Deployment" ? "" : `.${SYNC_GROUPS[tool]}`;
  const age = formatDuration(Math.max(1000, at - since));
  return {
    state: "there",
    id: faultId(fault),
    problem,
    cause,
    says: `${says}.`,
    age,
    message,
    namespace,
    object: `${kind.toLowerCase()}${group}/${name}`,
  };
}
