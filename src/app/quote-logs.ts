import type { ActionServices, PollCluster } from "../actions/services.ts";
import type { Config } from "../config/schema.ts";
import type { Evaluation } from "../diagnosis/evaluation/evaluation.ts";
import { formatQuote } from "../diagnosis/logs/log-quote.ts";
import { buildStatusView } from "../diagnosis/views/status-view.ts";
import { logTopicsOf, quotesFor } from "../runs/screen/own-quotes.ts";
import { systemClock } from "./system.ts";

const FRESH_MS = 15_000;

/**
 * Lets runs record the log lines of their last diagnosis. Without sign-in, or with `anonymous: everything`, people
 * without a role can read a run's record, so no log lines are recorded then (P18).
 */
export function withLogQuoting(diagnose: PollCluster, { signIn }: Pick<Config, "signIn">): ActionServices {
  if (signIn === undefined || signIn.anonymous === "everything") return { diagnose };
  const last = new Map<string, Evaluation>();
  return {
    diagnose: async (cluster, options) => {
      const evaluation = await diagnose(cluster, options);
      if (evaluation.logs?.quotes.length || evaluation.audit) last.set(cluster.name, evaluation);
      else last.delete(cluster.name);
      return evaluation;
    },
    logQuotes: (cluster, results) => {
      const evaluation = last.get(cluster);
      if (evaluation === undefined || systemClock.now() - evaluation.at > FRESH_MS) return [];
      return quotesFor(buildStatusView(evaluation), logTopicsOf({ results })).map(formatQuote);
    },
  };
}
