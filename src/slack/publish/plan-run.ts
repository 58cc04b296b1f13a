import type { ClusterStatusView } from "../../diagnosis/views/status-view.ts";
import type { Incidents } from "../../incidents/incident.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { Logger } from "../../lib/logger.ts";
import { recordIdAt } from "../../runs/engine/rounds.ts";
import type { Gate, OpenRun } from "../../runs/engine/run.ts";
import { viewRun } from "../../runs/engine/view.ts";
import type { LoadedRun, RunService, SentMessage } from "../../runs/runner/ports.ts";
import { findBlocker } from "../../runs/screen/blocker.ts";
import { hasSituation, isOutdated } from "../../runs/screen/situation.ts";
import { assignRemarks, withRemarks } from "../render/remarks.ts";
import { closedMessage } from "../render/closed-request.ts";
import type { RenderedMessages, DesiredMessage } from "../render/content.ts";
import { directContent, withRunName } from "../render/outside-thread.ts";
import {
  assigneeIds,
  NO_APPROVERS,
  type Approvers,
  type RunContext,
  type ReminderSettings,
} from "../render/run-context.ts";
import { runMessages } from "../render/run-messages.ts";
import { KEYS, parseOpenKey } from "../ids.ts";
import type { Insight } from "../insight.ts";
import type { Delay } from "../timing.ts";
import { classifySlackError } from "../web-client.ts";
import { close } from "./edit.ts";
import { EDIT_LANE, type Rank } from "./lanes.ts";
import { isClosed, isClosedButPartial, postedAt, type Records } from "./ledger.ts";
import { planMessages, UP_TO_DATE, type Plan, type SlackCall } from "./plan.ts";
import type { AlertPlan, RunGroups } from "./plan-alert.ts";
import { planDirect } from "./plan-direct.ts";
import { takesNoReplies, type Sender, type Thread } from "./sender.ts";

export type RunPlanner = {
  readonly sender: Sender;
  readonly runs: Pick<RunService, "get" | "summaries">;
  readonly groups: RunGroups;
  readonly rendering: RunRenderOptions;
  readonly channelOf: (cluster: string | undefined) => string;
  /** Plans the alert's card, under which the run's messages go. */
  readonly planAlert: (group: string, startedAt: number) => Promise<AlertPlan>;
};

/** A run that has no messages and ended longer ago than this is not posted any more. */
const OLD_MS = 24 * 60 * 60_000;

/** Plans a run's messages and, if an alert started it, that alert's card. */
export async function planRun(planner: RunPlanner, runId: string): Promise<Plan> {
  const { sender, runs, groups, rendering } = planner;
  const loaded = await runs.get(runId);
  if (loaded === undefined) return UP_TO_DATE;
  const { run } = loaded;
  const records = await sender.ledger.records(KEYS.run(runId));
  if (records.size === 0 && isOld(run, rendering.clock.now())) return UP_TO_DATE;
  const { alertGroup } = run.origin;
  if (alertGroup !== undefined) groups.note(runId, alertGroup);
  const alert = alertGroup === undefined ? undefined : await planner.planAlert(alertGroup, run.startedAt);
  // The alert's card, the root of the thread, must be posted first.
  if (alert?.root === "missing") return { calls: alert.calls, againAt: undefined };
  const rendered = await renderRun({ ...rendering, blocker: await findBlocker(runs, run) }, loaded, records);
  const location = createThreadResolver(planner, { run, records, root: alert?.root });
  const cardKey = KEYS.runCard(runId);
  const wanted = (await takesNoReplies(sender, alert?.root ?? records.get(cardKey)))
    ? rendered.messages.map((message) => (message.key === cardKey ? message : withRunName(run, message)))
    : rendered.messages;
  const calls = await planMessages(sender, {
    subject: KEYS.run(runId),
    wanted,
    records,
    threadOf: location,
    order: 0,
    rankOf: rankOfRunMessage,
  });
  const closings = closingCalls(planner, loaded, { wanted, records, location });
  const direct = planDirect(sender, {
    isOff: rendering.directMessages === false,
    wanted,
    records,
    now: rendering.clock.now(),
    render: async (text, about) =>
      directContent(run, text, { permalink: await readLink(rendering, about), externalUrl: rendering.externalUrl }),
  });
  return { calls: [...(alert?.calls ?? []), ...closings, ...calls, ...direct], againAt: rendered.againAt };
}

function isOld(run: LoadedRun["run"], now: Timestamp): boolean {
  return run.status === "finished" && run.finishedAt < now - OLD_MS;
}

/** Questions to people come first, then the card, then the reports of what happened. */
function rankOfRunMessage({ key, mode, urgent }: DesiredMessage): Rank {
  if (key.endsWith("/card")) return 1;
  return urgent === true || mode === "open" ? 0 : 2;
}

type ThreadContext = {
  readonly run: LoadedRun["run"];
  readonly records: Records;
  readonly root: SentMessage | undefined;
};

/** A run's messages are replies to its alert's card or, without an alert, to its own card. */
function createThreadResolver(
  { channelOf }: RunPlanner,
  { run, records, root }: ThreadContext,
): (message: { key: string }) => Thread {
  const cardKey = KEYS.runCard(run.id);
  const card = records.get(cardKey);
  return ({ key }) => {
    const hangsOn = root ?? (key === cardKey ? undefined : card);
    const configured = channelOf(run.cluster);
    const channel = hangsOn?.channel ?? configured;
    return { location: { channel, threadTs: hangsOn?.ts }, root: hangsOn, configured };
  };
}

type ClosingContext = {
  readonly wanted: readonly DesiredMessage[];
  readonly records: Records;
  readonly location: (message: { key: string }) => Thread;
};

/** Questions that the run no longer asks lose their buttons. */
function closingCalls(
  { sender }: RunPlanner,
  { run }: LoadedRun,
  { wanted, records, location }: ClosingContext,
): readonly SlackCall[] {
  const keys = new Set(wanted.map(({ key }) => key));
  return [...records.values()].flatMap((record) => {
    const prompt = parseOpenKey(record.key);
    const isPosting = sender.ledger.posting.has(record.key);
    if (prompt === undefined || keys.has(record.key) || isClosed(record.digest) || isPosting) return [];
    const { before } = assignRemarks(run, (key) => records.get(key)?.ts !== undefined);
    const step = recordIdAt(run, prompt.step, Math.trunc(Number(record.key.split(":").at(-1))));
    const content = withRemarks(run, before.get(step), {
      key: record.key,
      ...closedMessage(run, prompt.kind, step),
    });
    const isWaiting = isClosedButPartial(record.digest);
    return [
      {
        id: `close:${record.key}`,
        lane: EDIT_LANE,
        rank: isWaiting ? 2 : 0,
        order: 0,
        notBefore: isWaiting ? (sender.recent.expectedAt(record.key) ?? 0) : 0,
        send: async () => await close(sender, { record, content, thread: location(record) }),
      },
    ];
  });
}

/** Like `RunContext`, but with the functions that look things up instead of their results. */
export type RunRenderOptions = Pick<RunContext, "externalUrl" | "steps" | "memberOf" | "blocker" | "findRunbook"> & {
  readonly approversOf: (run: OpenRun, gate: Gate) => Promise<Approvers>;
  /** `inCharge` has the Slack ids that every question of the run mentions; default: no deputies. */
  readonly deputiesOf?: (run: OpenRun, inCharge: readonly string[]) => Promise<Approvers>;
  /** Whether one person may bypass a gate at this moment; default: no. */
  readonly breakGlass?: () => boolean;
  readonly directMessages?: boolean | undefined;
  readonly facts: (cluster: string) => Promise<ClusterStatusView | undefined>;
  readonly incidents?: Incidents | undefined;
  readonly waits: Omit<ReminderSettings, "postedAt" | "linkOf">;
  readonly permalink: (channel: string, ts: string) => Promise<string>;
  readonly clock: Clock;
  readonly logger: Logger;
};

/** Rendering is synchronous, so the people to ask and the cluster's state are read first. */
export async function renderRun(
  rendering: RunRenderOptions,
  loaded: LoadedRun,
  records: Records,
): Promise<RenderedMessages> {
  const { run } = loaded;
  const [approvers, deputies, facts] = await Promise.all([
    approversByGate(rendering, run),
    findDeputies(rendering, run),
    rendering.facts(run.cluster),
  ]);
  // The incident is needed only for the catch-up in a direct message.
  const isCalling =
    run.status === "open" && run.notes.some(({ to, at }) => to !== undefined && rendering.clock.now() - at < CALL_MS);
  const incident = isCalling
    ? await rendering.incidents?.get(run.id, { withLogs: true }).catch(() => undefined)
    : undefined;
  const render = (linkOf: (key: string) => string | undefined): RenderedMessages =>
    runMessages(loaded, {
      externalUrl: rendering.externalUrl,
      steps: rendering.steps,
      now: rendering.clock.now(),
      facts,
      deputies,
      incident,
      blocker: rendering.blocker,
      findRunbook: rendering.findRunbook,
      ...(rendering.memberOf !== undefined && { memberOf: rendering.memberOf }),
      breakGlass: rendering.breakGlass?.() ?? false,
      approversOf: (_run, { id }) => approvers.get(id) ?? NO_APPROVERS,
      waits: { ...rendering.waits, postedAt: (key) => postedAt(records.get(key)), linkOf },
    });
  const rendered = await withLinks(rendering, records, render);
  const now = rendering.clock.now();
  if (run.status !== "open") {
    const awaitsReading = hasSituation(run) && facts !== undefined && facts.at < run.finishedAt;
    return awaitsReading && now < run.finishedAt + 3 * RERENDER_MS
      ? { ...rendered, againAt: now + FRESH_MS }
      : rendered;
  }
  const refreshAt = now + (facts !== undefined && isOutdated(run, facts, now) ? FRESH_MS : RERENDER_MS);
  return { ...rendered, againAt: Math.min(rendered.againAt ?? refreshAt, refreshAt) };
}

/** A call for help or a handover has been sent within this time. After it, a catch-up has only the run's own notes. */
const CALL_MS = 10 * 60_000;

/**
 * A cluster can change without any event of the run, so the card is rendered again this often. Slack is called only if
 * the card differs.
 */
const RERENDER_MS = 10_000;

/** Permalinks are rarely needed. So it renders once to learn which are, fetches those, and renders again. */
async function withLinks(
  rendering: RunRenderOptions,
  records: Records,
  render: (linkOf: (key: string) => string | undefined) => RenderedMessages,
): Promise<RenderedMessages> {
  const wanted = new Set<string>();
  const rendered = render((key) => void wanted.add(key));
  if (wanted.size === 0) return rendered;
  const links = new Map<string, string | undefined>();
  for (const key of wanted)
    if (records.get(KEYS.escalation(key))?.ts === undefined)
      links.set(key, await readLink(rendering, records.get(key)));
  return render((key) => links.get(key));
}

async function readLink(
  { permalink, logger }: RunRenderOptions,
  record: SentMessage | undefined,
): Promise<string | undefined> {
  if (record?.ts === undefined) return undefined;
  try {
    return await permalink(record.channel, record.ts);
  } catch (error) {
    logger.warn("cannot get a message's permalink; notifying without it", {
      key: record.key,
      error: classifySlackError(error).kind,
    });
    return undefined;
  }
}

/** If the approvers cannot be found, the gate is still posted, without mentions. */
async function approversByGate(
  { approversOf, logger }: RunRenderOptions,
  run: LoadedRun["run"],
): Promise<ReadonlyMap<string, Approvers>> {
  const open = run.status === "open" ? run.gates.filter(({ outcome }) => outcome === "open") : [];
  const found = new Map<string, Approvers>();
  if (run.status !== "open") return found;
  for (const { gate } of open)
    try {
      found.set(gate.id, await approversOf(run, gate));
    } catch (error) {
      const name = error instanceof Error ? error.name : "unknown";
      logger.warn("cannot tell who may approve a gate; posting it without mentions", { run: run.id, error: name });
    }
  return found;
}

/** If the deputies cannot be found, the question is still posted, for the person in charge. */
async function findDeputies(rendering: RunRenderOptions, run: LoadedRun["run"]): Promise<Approvers | undefined> {
  if (run.status !== "open" || run.phase.name === "gate" || viewRun(run).state !== "waiting") return undefined;
  try {
    return await rendering.deputiesOf?.(run, assigneeIds(run, rendering));
  } catch (error) {
    const name = error instanceof Error ? error.name : "unknown";
    rendering.logger.warn("cannot tell who may answer a question; asking the person in charge", {
      run: run.id,
      error: name,
    });
    return undefined;
  }
}

/** How long to wait for the cluster's state: a gate must not be delayed by a cluster that does not respond. */
const FACTS_TIMEOUT_MS = 500;
/** The cluster's state is cached this long, so that rendering twice in a row gives the same card. */
const FRESH_MS = 3000;

type FactsOptions = {
  readonly insight: Pick<Insight, "cluster">;
  readonly clock: Clock;
  readonly delay: Delay;
};

/** Returns a cached reader of a cluster's state. If the cluster is slow, it returns the last known state. */
export function createFacts({
  insight,
  clock,
  delay,
}: FactsOptions): (cluster: string) => Promise<ClusterStatusView | undefined> {
  const known = new Map<string, { readonly facts: ClusterStatusView | undefined; readonly at: Timestamp }>();
  const read = async (cluster: string): Promise<void> => {
    const facts = await insight.cluster(cluster).catch(() => undefined);
    known.set(cluster, { facts: facts ?? known.get(cluster)?.facts, at: clock.now() });
  };
  return async (cluster) => {
    const last = known.get(cluster);
    if (last === undefined || clock.now() - last.at >= FRESH_MS) {
      const timeout = new AbortController();
      await Promise.race([read(cluster), delay(FACTS_TIMEOUT_MS, timeout.signal)]);
      timeout.abort();
    }
    return known.get(cluster)?.facts;
  };
}
