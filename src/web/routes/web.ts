import { adviceAction } from "../../diagnosis/next-action.ts";
import { withoutLogs } from "../../diagnosis/logs/without-logs.ts";
import type { ClusterStatusView } from "../../diagnosis/status-view.ts";
import type { Response } from "express";
import { toFailure } from "../../lib/failure.ts";
import type { SkippedConfigPart } from "../../lib/finding.ts";
import type { Logger } from "../../lib/logger.ts";
import type { Site } from "../../lib/site.ts";
import { covers } from "../../people/access/person.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { ClusterPanelData } from "../pages/cluster-panel.ts";
import type { StoreReadResult } from "../pages/text.ts";
import type { SignIn } from "../sign-in/sign-in.ts";
import { visitorOf } from "../sign-in/visitor.ts";
import type { ExportRun, Sources } from "../sources.ts";

export type WebOptions = Sources & {
  readonly exportRun: ExportRun;
  /** Without it, the pages are read-only. */
  readonly signIn?: SignIn | undefined;
  /** Where a cluster's cards are in Slack; missing without Slack. */
  readonly slackUrl?: ((cluster: string | undefined) => string) | undefined;
  readonly site?: (cluster: string | undefined) => Site | undefined;
  /** Invalid parts of the configuration that were left out; default: none. */
  readonly leftOut?: () => readonly SkippedConfigPart[];
  /** One sentence for each subsystem of sealwatch that does not work; default: none. */
  readonly errors?: () => readonly string[];
  readonly logger?: Logger;
};

export type Web = WebOptions & { readonly logger: Logger };

/** Limit for the runs that one page shows. */
export const MAX_RUNS = 50;

/** Only a signed-in person with a role sees lines of the nodes' logs, whatever else is open to visitors (P18). */
export function maySeeLogs(response: Response): boolean {
  return covers(visitorOf(response).person?.actor.role, "viewer");
}

export async function pollFor({ poll }: Web, response: Response, cluster: VaultCluster): Promise<ClusterStatusView> {
  const view = await poll(cluster);
  return maySeeLogs(response) ? view : withoutLogs(view);
}

/** A team's own set of runbooks may lack that of the next action, and then the problem's serves. */
export async function readCluster(web: Web, response: Response, cluster: VaultCluster): Promise<ClusterPanelData> {
  const { measure, catalog } = web;
  const view = await pollFor(web, response, cluster);
  const problem = view.problems.find(({ isCovered }) => isCovered);
  const next =
    problem && view.next?.runbook && !catalog().has(view.next.runbook.id)
      ? { ...view.next, runbook: adviceAction(view, problem).runbook }
      : view.next;
  return { view: { ...view, next }, measures: await measure?.(cluster, view) };
}

/** If the store fails, a page must still show the clusters. */
export async function readStore<T>(
  { logger }: Web,
  response: Response,
  read: () => Promise<T>,
): Promise<StoreReadResult<T>> {
  try {
    return { ok: true, value: await read() };
  } catch (error) {
    const { reason, message } = toFailure(error);
    logger.error("runs could not be listed", { reason, why: message });
    return { ok: false, why: shownFailure(message, response) };
  }
}

/** The message names hosts and files. */
export function shownFailure(message: string, response: Response): string {
  return visitorOf(response).mayRead ? message : "the store does not answer; sealwatch's log says why";
}
