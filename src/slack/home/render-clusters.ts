import { briefQuotes, quotesAbove } from "../../vocabulary/select-quotes.ts";
import { covers } from "../../people/access/person.ts";
import { nextFix } from "../current-fixes.ts";
import { clusterState, firingLines, nextActionText, problemLine, noticeLines } from "../render/cluster-status.ts";
import { quoteBlocks } from "../render/log-quotes.ts";
import { section, type Block } from "../render/content.ts";
import { bold, code } from "../render/mrkdwn.ts";
import { startRow } from "../render/start-button.ts";
import type { HomeState } from "./home-state.ts";
import { limited, LIMITS, paragraphs, type HomePage } from "./home-layout.ts";

/** Clusters with problems come first, each with its worst problem. The first few have their next action. */
export function clusterBlocks({ state: { clusters }, actor, catalog, externalUrl }: HomePage): readonly Block[] {
  const sorted = clusters.toSorted((left, right) => urgencyOf(right) - urgencyOf(left));
  const first = sorted.slice(0, LIMITS.actions).flatMap((cluster) => {
    const { view } = cluster;
    const summary = section(clusterText(cluster));
    if (view?.next === undefined) return [summary];
    const [text, fix] = [nextActionText(view.next, externalUrl), nextFix({ catalog }, view)];
    return [
      summary,
      ...quoteBlocks(briefQuotes(quotesAbove(view.next))),
      fix && covers(actor.role, "responder") ? startRow(text, fix, "Runbook…") : section(text),
    ];
  });
  const rest = limited(sorted.slice(LIMITS.actions).map(clusterText), LIMITS.clusters - LIMITS.actions);
  return first.length === 0
    ? []
    : [{ type: "divider" }, section("*Clusters*"), ...first, ...paragraphs(rest).map(section)];
}

function urgencyOf({ view }: HomeState["clusters"][number]): number {
  if (view?.serves !== true) return view?.condition === "Down" ? 3 : 2;
  return Number(view.problems.length > 0 || view.isAlerting === true);
}

function clusterText({ name, view }: HomeState["clusters"][number]): string {
  if (view === undefined) return `:grey_question: ${bold(name)} its state is unknown`;
  const [first, ...others] = view.problems;
  const showsLead = Boolean(view.next?.problem) || first?.isMaintenance === true;
  const worst = showsLead ? (view.problems.find(({ isLead }) => isLead) ?? first) : first;
  const leader = view.nodes.find(({ state }) => state === "active");
  return [
    `${bold(name)} ${clusterState(view)}${leader === undefined ? "" : ` · ${code(leader.name, 80)} is active`}`,
    ...(worst === undefined ? [] : [`${problemLine(worst)}${others.length > 0 ? ` · and ${others.length} more` : ""}`]),
    ...firingLines(view),
    ...noticeLines(view),
  ].join("\n");
}
