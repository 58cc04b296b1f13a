import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import { limitChanges, searchChanges } from "../../vocabulary/search-changes.ts";
import { ACTIONS } from "../ids.ts";
import { buttons, context, section, type Block } from "./content.ts";
import { bold, line, link, time } from "./mrkdwn.ts";

/** Together with `LONGEST`, this keeps the list within Slack's limits for a message. */
const MAX_CHANGES = 15;
const LONGEST = 450;

type ChangesRequest = { readonly cluster: string; readonly words: readonly string[]; readonly externalUrl: string };

export function changesBlocks(
  view: ClusterStatusView | undefined,
  { cluster, words, externalUrl }: ChangesRequest,
): readonly Block[] {
  if (view === undefined) return [section(`${bold(cluster)} could not be checked; see sealwatch's log.`)];
  const query = new URLSearchParams({ cluster, ...(words.length > 0 && { q: words.join(" ") }) }).toString();
  const elsewhere = link(`${externalUrl.replace(/\/$/u, "")}/changes?${query}`, "the web UI") ?? "the web UI";
  const see = `See ${elsewhere} or \`sealwatch changes\`.`;
  if (view.audit === undefined) return [section(`Changes are not shown here: \`slack.quoteLogs\` is false. ${see}`)];
  const { changes, coverage, since } = view.audit;
  const found = searchChanges(changes, words);
  const shown = limitChanges(found, MAX_CHANGES);
  return [
    section(`${bold(cluster)}: ${line(coverage, LONGEST)}`),
    ...shown.map(({ at, says }) => section(`${time(at)}\n${line(says, LONGEST)}`)),
    ...(found.length === 0 && since !== undefined
      ? [section(words.length === 0 ? "No change was found." : "No change has these words.")]
      : []),
    ...(found.length > shown.length ? [context(`And ${found.length - shown.length} more. ${see}`)] : []),
  ];
}

/** Whether there is a list of the cluster's changes to show. */
export function hasChanges(view: ClusterStatusView | undefined): boolean {
  return view?.audit?.since !== undefined;
}

export const CLIENTS_RUNBOOK = "clients-failing";

export function changesButton(cluster: string): Block {
  return buttons({ action: ACTIONS.changes, text: "Recent changes", value: cluster });
}
