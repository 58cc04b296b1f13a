import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import { diskCheckOf, nodesBroughtBack, type DiskCheck } from "../../diagnosis/guards/disk-check.ts";
import { isAlwaysAllowed, objectToInstruction } from "../../diagnosis/guards/instructions.ts";
import { asSeenBy, objectAsRunInCharge } from "../../diagnosis/advice/run-in-charge.ts";
import { MANUAL_REMEDIES, REMEDY_CHECK } from "../../lib/manual-remedy.ts";
import { defineCheck } from "../action.ts";
import { requiredService } from "../services.ts";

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
  read: async ({ cluster, services, signal, run }, input) => {
    if (isAlwaysAllowed(input)) return { objection: "", check_first: "" };
    const diagnose = requiredService(services.diagnose, {
      task: "say whether a remedy is safe",
      lack: "this sealwatch process does not diagnose",
      advice: "run sealwatch status",
    });
    const evaluation = asSeenBy(run, await diagnose(cluster, { signal }));
    const check = diskCheckOf(evaluation, nodesBroughtBack(evaluation, input));
    return {
      objection: objectAsRunInCharge(evaluation, input) ?? objectToInstruction(evaluation, input) ?? "",
      check_first: check === undefined ? "" : describeCheck(check),
    };
  },
});

function describeCheck({ reason, advice, command }: DiskCheck): string {
  const block = command === "" ? [] : ["```", command, "```"];
  return [`${reason} ${advice}`, ...block, "Continue only if the check passes."].join("\n");
}
