import { z } from "zod";
import { SETUP_TRAITS } from "../vocabulary/cluster-setup.ts";
import { MANUAL_REMEDIES } from "../vocabulary/manual-remedy.ts";
import { FORBIDDABLE_REMEDIES } from "../vocabulary/remedy.ts";
import { Template } from "./text.ts";

const Condition = z.string().min(1);

const Line = z.string().min(1).max(200);

export const ByHandLine = z.union([
  Line,
  z.strictObject({
    say: Line.describe("The line."),
    only: z
      .enum(SETUP_TRAITS)
      .optional()
      .describe("Leaves the line out for a cluster that is known to be of another kind."),
    remedy: z
      .union(
        [z.enum(FORBIDDABLE_REMEDIES), z.array(z.enum(FORBIDDABLE_REMEDIES))],
        `one of ${FORBIDDABLE_REMEDIES.join(", ")}, or a list of them`,
      )
      .optional()
      .describe("What the line has a person do to nodes; default: nothing."),
  }),
]);

/** What a manual step does to nodes. The diagnosis withholds the step while that would do harm. */
export const Remedy = z.strictObject({
  kind: z.enum(MANUAL_REMEDIES).describe("What the person does; of several things, the most dangerous."),
  when: Condition.optional().describe("The step asks for the remedy only if this is true; default: always."),
  node: Template.optional().describe("The node, or an expression that gives a list. For peers.json, the survivors."),
  outage: z
    .union([z.boolean(), Condition], "true, false or a condition")
    .optional()
    .describe("The cluster is meant to go down, or is being rebuilt, so its quorum is not protected."),
  despite: z
    .array(z.string().regex(/^[a-z]+(?:-[a-z]+)*$/u, "a problem's name, such as audit-device-blocks"))
    .optional()
    .describe(
      "The problems whose prohibitions do not apply, because this is their cure. [all] is for an emergency stop, and [older-image] for a restart that sets the image first.",
    ),
  typed: z
    .union([z.literal(true), Condition], "true or a condition")
    .optional()
    .describe(
      "Only the cluster's name confirms the step, also from a script. While a condition is false, nothing is asked.",
    ),
  irreversible: z
    .union([z.literal(false), Template], "what is lost, or false")
    .optional()
    .describe(
      "What cannot be undone. One person confirms it and a second approves it before the instruction is shown. wipe, peers.json and discard always ask, for the cluster's name, unless this is false.",
    ),
  follows: z
    .enum(MANUAL_REMEDIES)
    .optional()
    .describe(
      "Nobody is asked again if the latest task that needed approval was of this kind, on the same nodes, and was approved.",
    ),
});
