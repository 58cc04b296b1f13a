import { z } from "zod";
import { PROCEDURES } from "../vocabulary/procedure.ts";

const Declaration = z.strictObject({
  procedure: z
    .enum(PROCEDURES)
    .default("outage")
    .describe(
      "`outage` may leave any node in any state. `sealing` closes the cluster until it is reopened, `reopening` lifts a seal on purpose, and `rollback` goes back to the input `version`. `rolling` takes one node down at a time, and `upgrade` does that to install `version`. `online` leaves every node up.",
    ),
  fromPhase: z.string().min(1).max(30).optional().describe("The phase at which it takes charge; default: at once."),
  explains: z
    .array(z.string())
    .max(20)
    .optional()
    .describe("The problems that it causes besides those of the nodes' states, such as open-ceremony."),
});

export const InCharge = z.union([z.boolean(), Declaration], "true, false, or the procedure's description");

export type ChargeDeclaration = z.infer<typeof Declaration>;

type Declaring = { readonly inCharge?: z.infer<typeof InCharge> | undefined };

/** Undefined if the runbook never takes charge of a cluster. */
export function chargeDeclarationOf({ inCharge }: Declaring): ChargeDeclaration | undefined {
  if (inCharge === undefined || inCharge === false) return undefined;
  return inCharge === true ? { procedure: "outage" } : inCharge;
}
