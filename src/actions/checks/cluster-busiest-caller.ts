import { z } from "zod";
import { loadTopic } from "../../diagnosis/views/audit-view.ts";
import { busiestCallers } from "../../diagnosis/audit/busiest-callers.ts";
import { DIAGNOSIS_POLICY } from "../../diagnosis/diagnosis.ts";
import { formatRate } from "../../diagnosis/outcomes/describe.ts";
import { defineCheck } from "../action.ts";
import { asPrefix, OptionalMount } from "../shared/clients/find-mount.ts";

export const clusterBusiestCaller = defineCheck({
  name: "cluster.busiest-caller",
  summary: "Find the caller behind the load",
  input: z.strictObject({ of: z.enum(["requests", "leases"]).describe("What to count."), mount: OptionalMount }),
  output: z.object({
    found: z.boolean().describe("Whether a caller stands out."),
    says: z.string().describe("Its rate and share without its name, or why there is none."),
    log_topics: z.array(z.string()).describe("A digest of the caller, whom the run shows from the audit log."),
  }),
  sentence: ({ says }) => says,
  policy: DIAGNOSIS_POLICY,
  read: async ({ cluster, services, signal }, { of, mount }) => {
    const callers = busiestCallers((await services.diagnose?.(cluster, { signal }))?.audit, of, asPrefix(mount));
    const caller = callers?.[0];
    if (caller === undefined) {
      const says = callers
        ? "No caller stands out in the audit log."
        : "No audit log arrives; with `nodes[].auditLog`, sealwatch names the caller.";
      return { found: false, says, log_topics: [] };
    }
    const { share, perSecond, usualPerSecond } = caller;
    const usual = usualPerSecond === undefined ? "" : `, usually ${formatRate(usualPerSecond)}`;
    const says = `One caller makes ${Math.round(share * 100)} % of the ${of === "leases" ? "new leases" : of}: ${formatRate(perSecond)}${usual}.`;
    return { found: true, says, log_topics: [loadTopic(of, caller)] };
  },
});
