import express from "express";
import { actions, checks } from "../../src/actions/registry.ts";
import type { Condition } from "../../src/diagnosis/evaluation/condition.ts";
import type { ClusterStatusView } from "../../src/diagnosis/views/status-view.ts";
import { createVitals, VITAL_STEP_MS } from "../../src/exporter/vitals.ts";
import type { ConditionPeriod, IncidentDetails, Incidents } from "../../src/incidents/incident.ts";
import { createWebRouter } from "../../src/web/router.ts";
import type { WebOptions } from "../../src/web/routes/web.ts";
import { startHttpServer } from "../../src/web/server/server.ts";
import type { Measures } from "../../src/web/sources.ts";
import { nodeView, problemView, SEALED, WELL } from "../slack/status-views.ts";
import { offered } from "../support/offered-runbook.ts";
import { fakeCluster } from "./cluster-fixture.ts";
import { loaded, lostPeer, manual, NIGHT, shownRuns } from "./runs.ts";

export const NOW = NIGHT + 240_000;
const HOUR = 3_600_000;
const BEGAN = NIGHT - 420_000;

export const LOG_LINE = "failed to open bolt file: no space left on device";
export const COMMAND = "sudo systemctl start vault &&\n  vault status -address='https://vault-2.example.org:8200'";
export const LONG_NAME = "payments-cardholder-data-ap-southeast-2-disaster-recovery";

export type Fleet = Readonly<Record<string, Condition>>;

export const THREE: Fleet = { dev: "Healthy", staging: "Unknown", prod: "Down" };

export const FIFTY: Fleet = {
  ...Object.fromEntries(Array.from({ length: 46 }, (_, index) => [`team-${index + 1}`, "Healthy"])),
  [LONG_NAME]: "Degraded",
  ...THREE,
};

export function viewOf(cluster: string, condition: Condition): ClusterStatusView {
  const lead = { isCovered: true, isLead: true } as const;
  const stopped = (name: string) => ({ ...nodeView(name, "unreachable", ""), word: "not listening" });
  const views = {
    Healthy: WELL,
    Unknown: {
      ...WELL,
      gaps: "Not checked: raft, because the token has expired.",
      unknown: ["Run `sealwatch doctor`."],
    },
    Degraded: { ...SEALED, problems: [problemView(`vault-2 of ${cluster} is sealed.`, lead)] },
    Down: {
      ...WELL,
      serves: false,
      nodes: [nodeView("vault-0"), stopped("vault-1"), stopped("vault-2")],
      problems: [problemView(`${cluster} has lost quorum: every request fails.`, { ...lead, detail: "1 of 3 voters" })],
      next: SEALED.next && {
        ...SEALED.next,
        title: "Start vault-2.",
        where: "On its host:",
        command: COMMAND,
        warning: "Do not restart vault-0.",
        run: "R1",
      },
    },
  };
  return { ...views[condition], cluster, condition, state: condition, at: NOW };
}

function measuresOf({ cluster, condition }: ClusterStatusView): Measures {
  const isKnown = condition === "Healthy" || condition === "Degraded";
  const values = {
    margin: (step: number) => (step > 84 && condition === "Degraded" ? 0 : 1),
    lag: (step: number) => Math.round(3 + 2 * Math.sin(step / 3) * Math.sin(step / 7)),
    latency: (step: number) => 0.012 + 0.003 * Math.sin(step / 2) * Math.sin(step / 9),
    leases: (step: number) => cluster.length * (9000 + 37 * step),
    certificate: () => NOW + 8759 * HOUR,
  };
  const vitals = createVitals({ now: () => NOW })
    .of(cluster)
    .map((vital) => {
      const length = vital.unit === "time" ? 0 : isKnown ? 91 : 84;
      const points = Array.from(
        { length },
        (_, step) => [NOW - (90 - step) * VITAL_STEP_MS, values[vital.name](step)] as const,
      );
      return { ...vital, at: NOW, points, value: isKnown || length === 0 ? values[vital.name](90) : undefined };
    });
  const [state, age] = condition === "Degraded" ? (["stale", 23.9 * HOUR] as const) : (["fresh", HOUR / 3] as const);
  return {
    vitals,
    backups: [{ cluster, name: "s3", at: NOW, newest: { at: NOW - age }, maxAgeMs: HOUR, state, why: undefined }],
  };
}

const PAST: IncidentDetails = {
  id: "prod-past",
  cluster: "prod",
  startedAt: NOW - 9 * HOUR,
  endedAt: NOW - 8.3 * HOUR,
  state: "resolved",
  title: "vault-1 of prod is sealed at 10.0.0.7.",
  worst: "Degraded",
  cause: undefined,
  conditions: [{ from: NOW - 9 * HOUR, to: NOW - 8.3 * HOUR, condition: "Degraded" }],
  problems: [],
  alerts: [],
  runs: [],
  course: { from: NOW - 9 * HOUR, to: NOW - 8.3 * HOUR, conditions: [], nodes: [] },
  notes: [],
  timeline: [],
};

function openIncident(runs: IncidentDetails["runs"], withLogs: boolean): IncidentDetails {
  return {
    ...PAST,
    id: "prod-open",
    startedAt: BEGAN,
    endedAt: undefined,
    state: "open",
    title: "prod has no leader.",
    worst: "Down",
    cause: withLogs ? `vault-2 exited: \`${LOG_LINE}\`` : undefined,
    conditions: [
      { from: BEGAN, to: NIGHT - 60_000, condition: "Degraded" },
      { from: NIGHT - 60_000, condition: "Down" },
    ],
    alerts: [{ name: "VaultNodeDown", node: "vault-2", group: "g", from: BEGAN + 60_000, isRelated: true }],
    runs,
    timeline: [
      { at: BEGAN - 90_000, kind: "version", text: "vault-2 now runs 1.20.0." },
      { at: BEGAN, kind: "condition", text: "prod became Degraded." },
      { at: NIGHT - 60_000, kind: "condition", text: "prod became Down." },
      { at: NIGHT, kind: "run", runId: "R1", text: "Alice started a run." },
      { at: NIGHT + 60_000, kind: "note", runId: "R1", text: "Bob: the <disk> is full of *.log and *.gz" },
    ],
  };
}

function incidentsOf(fleet: Fleet, runs: IncidentDetails["runs"]): Incidents {
  const all = (withLogs: boolean) => (fleet["prod"] === "Down" ? [openIncident(runs, withLogs), PAST] : [PAST]);
  return {
    list: async ({ cluster = "prod", withLogs }) => (cluster === "prod" ? all(withLogs) : []),
    get: async (id, { withLogs }) =>
      all(withLogs).find((each) => [each, ...each.runs].some((named) => named.id === id)),
    conditions: async (cluster): Promise<readonly ConditionPeriod[]> => [
      { from: NOW - 22 * HOUR, to: PAST.startedAt, condition: "Healthy" },
      { from: PAST.startedAt, to: PAST.endedAt, condition: cluster === "prod" ? "Degraded" : "Healthy" },
      { from: PAST.endedAt ?? 0, to: BEGAN, condition: "Healthy" },
      { from: BEGAN, condition: fleet[cluster] ?? "Unknown" },
    ],
    maintenance: async () => [],
  };
}

const VISITORS = {
  responder: { mayRead: true, person: { actor: { id: "erin", name: "erin", role: "responder" } } },
  viewer: { mayRead: true, person: { actor: { id: "carol", name: "carol", role: "viewer" } } },
  "without sign-in": { mayRead: true },
  "signed out": { mayRead: false },
};

/** The pages for made-up clusters. If `prod` is Down, it has an open incident with a run. */
export async function serveFleet(
  fleet: Fleet,
  changes: Partial<WebOptions> = {},
  visitor: keyof typeof VISITORS = "responder",
) {
  const runs = fleet["prod"] === "Down" ? shownRuns(loaded(manual)) : shownRuns();
  const clusters = Object.keys(fleet).map((name) => fakeCluster(name, []));
  const runbooks = [lostPeer, { ...lostPeer, id: "upgrade", title: "Upgrade a cluster", alerts: [] }];
  const pages = createWebRouter({
    runs,
    exportRun: async (id, format) => `${format} of ${id}`,
    catalog: () => new Map(runbooks.map((runbook) => [runbook.id, offered(runbook)])),
    summaries: { checks, actions },
    clusters: () => clusters,
    poll: async ({ name }) => viewOf(name, fleet[name] ?? "Unknown"),
    measure: async (_cluster, view) => measuresOf(view),
    incidents: incidentsOf(fleet, await runs.summaries({ limit: 1 })),
    clock: { now: () => NOW },
    ...changes,
  });
  const identify = express.Router().use((_request, response, next) => {
    response.locals["visitor"] = VISITORS[visitor];
    next();
  });
  const { address, close } = await startHttpServer({ listen: "127.0.0.1:0", routers: [identify, pages] });
  const main = async (path: string): Promise<string> =>
    /<main.*<\/main>/su.exec(await (await fetch(address + path)).text())?.[0] ?? "";
  return { address, main, [Symbol.asyncDispose]: async () => await close() };
}
