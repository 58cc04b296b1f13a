import { z } from "zod";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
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
  output: z.object({ objection: z.string().describe("Why it would do harm now; empty if nothing speaks against it.") }),
  sentence: ({ objection }, { kind }) => objection || `No known problem forbids this ${kind}.`,
  policy: DIAGNOSIS_POLICY,
  read: async ({ cluster, services, signal, run }, input) => {
    if (isAlwaysAllowed(input)) return { objection: "" };
    const diagnose = requiredService(services.diagnose, {
      task: "say whether a remedy is safe",
      lack: "this sealwatch process does not diagnose",
      advice: "run sealwatch status",
    });
    const evaluation = asSeenBy(run, await diagnose(cluster, { signal }));
    return { objection: objectAsRunInCharge(evaluation, input) ?? objectToInstruction(evaluation, input) ?? "" };
  },
});
