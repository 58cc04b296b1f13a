import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { diskCheckOf, nodesBroughtBack, type DiskCheck } from "../../diagnosis/guards/disk-check.ts";
import { isAlwaysAllowed, objectToInstruction } from "../../diagnosis/guards/instructions.ts";
import { asSeenBy, objectAsRunInCharge } from "../../diagnosis/advice/run-in-charge.ts";
import { MANUAL_REMEDIES, OLDER_IMAGE, REMEDY_CHECK, type Instruction } from "../../vocabulary/manual-remedy.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { diagnose } from "../shared/diagnosis.ts";
import { objectToOlderImage } from "../shared/kubernetes/older-image.ts";

const STATEFUL_SET_MS = 2000;

/** A run reads it for every manual step that declares a `remedy`. */
export const clusterRemedy = defineCheck({
  name: REMEDY_CHECK,
  summary: "Say whether a manual remedy is safe now",
  input: z.strictObject({
    kind: z.enum(MANUAL_REMEDIES).describe("What the person would do."),
    nodes: z.array(z.string()).default([]).describe("To which nodes; for peers.json, the survivors."),
    outage: z.boolean().default(false).describe("The cluster is meant to go down, or is being rebuilt."),
    despite: z.array(z.string()).default([]).describe("The problems whose prohibitions do not apply."),
    begun: z.boolean().default(false).describe("The person may be doing it already."),
  }),
  output: z.object({
    objection: z.string().describe("Why it would do harm now; empty if nothing speaks against it."),
    check_first: z.string().describe("What a person must check first, because sealwatch cannot see it; may be empty."),
  }),
  sentence: ({ objection }, { kind }) => objection || `No known problem forbids this ${kind}.`,
  policy: DIAGNOSIS_POLICY,
  read: async (context, input) => {
    if (isAlwaysAllowed(input)) return { objection: "", check_first: "" };
    const evaluation = asSeenBy(context.run, await diagnose(context));
    const check = diskCheckOf(evaluation, nodesBroughtBack(evaluation, input));
    return {
      objection:
        objectAsRunInCharge(evaluation, input) ??
        objectToInstruction(evaluation, input) ??
        (await objectToNewPod(context, evaluation, input)) ??
        "",
      check_first: check === undefined ? "" : describeCheck(check),
    };
  },
});

/** On Kubernetes a restart replaces the pod. A StatefulSet that cannot be read in time does not hold up a recovery. */
async function objectToNewPod(
  { cluster, services, signal }: ActionContext,
  evaluation: Evaluation,
  { kind, nodes, despite = [] }: Instruction,
): Promise<string | undefined> {
  const workload = kind === "restart" && !despite.includes(OLDER_IMAGE) ? services.workload?.(cluster.name) : undefined;
  const set = await workload?.statefulSet({ signal, timeoutMs: STATEFUL_SET_MS }).catch(() => undefined);
  return workload && set && objectToOlderImage(evaluation, nodes, { settings: workload.settings, set });
}

/** A question's text can have inline code, but no code block. */
function describeCheck({ reason, advice, command }: DiskCheck): string {
  const lines =
    command === "" ? [] : command.split("\n").map((line) => (line.startsWith("# ") ? line.slice(2) : `\`${line}\``));
  return [`${reason} ${advice}`, ...lines, "Continue only if the check passes."].join("\n");
}
