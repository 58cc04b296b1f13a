import { checkView } from "../../../src/demo/slack/check/payload.ts";
import type { BackupFacts } from "../../../src/diagnosis/views/backup-view.ts";
import type { ClusterStatusView } from "../../../src/diagnosis/views/status-view.ts";
import type { Actor, Role } from "../../../src/people/access/person.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import type { OutboxItem } from "../../../src/runs/runner/ports.ts";
import { summarize } from "../../../src/runs/runner/timeline.ts";
import type { Block } from "../../../src/slack/render/content.ts";
import { createHomeUpdater, type HomeDependencies } from "../../../src/slack/home/update-home.ts";
import type { DrillFacts } from "../../../src/slack/insight.ts";
import { memoryMessages, memoryRuns } from "../memory.ts";
import { runbook, T0 } from "../timeline.ts";
import { WELL } from "../status-views.ts";

const unexpectedCall = (): never => {
  throw new Error("the keeper asked something that this test does not know");
};

/** Builds an actor, who by default only has a role. */
export function actorOf(name: string, role: Role | undefined, change: Partial<Actor> = {}): Actor {
  return { id: name, name, role, groups: [], ...change };
}

/** Creates the updater of Slack's Home tabs, with in-memory stores and a manual clock. */
export function homeFixture(change: Partial<HomeDependencies> = {}) {
  const runs = memoryRuns();
  const messages = memoryMessages();
  const published: { readonly to: string; readonly at: number; readonly blocks: readonly Block[] }[] = [];
  const logs: string[] = [];
  const log = (message: string, facts?: object): void => void logs.push(`${message} ${JSON.stringify(facts ?? {})}`);
  const fixture = {
    now: T0 + 60_000,
    actor: actorOf("bob", "approver"),
    facts: WELL as ClusterStatusView | undefined,
    backups: [] as readonly BackupFacts[],
    drills: [] as readonly DrillFacts[],
    reads: 0,
    links: 0,
    /** Errors that the next attempts to publish throw, one per attempt. */
    failures: [] as Error[],
    catalog: new Map([[runbook.id, { runbook }]]),
  };
  const summaries: HomeDependencies["runs"]["summaries"] = async ({ limit }) => {
    fixture.reads += 1;
    const listed = await runs.list({ open: true, limit });
    return listed.map(({ run, version }) => ({ id: run.id, version, summary: summarize(run) }));
  };
  const keeper = createHomeUpdater({
    runs: { ...runs, summaries },
    messages,
    outgoing: {
      post: unexpectedCall,
      update: unexpectedCall,
      respond: unexpectedCall,
      postEphemeral: unexpectedCall,
      direct: unexpectedCall,
      openView: unexpectedCall,
      updateView: unexpectedCall,
      upload: unexpectedCall,
      findKeys: unexpectedCall,
      whoAmI: unexpectedCall,
      viewErrors: unexpectedCall,
      deleteAsUser: undefined,
      permalink: async (channel, ts) => {
        fixture.links += 1;
        return await Promise.resolve(`https://example.slack.com/archives/${channel}/p${ts.replace(".", "")}`);
      },
      publishHome: async (to, { blocks }) => {
        const failure = fixture.failures.shift();
        if (failure !== undefined) throw failure;
        const refusal = checkView({ type: "home", blocks }, "home");
        if (refusal !== undefined) throw new Error(`Slack would refuse this home: ${JSON.stringify(refusal)}`);
        await Promise.resolve(published.push({ to, at: fixture.now, blocks: blocks as Block[] }));
      },
    },
    insight: {
      cluster: async () => await Promise.resolve(fixture.facts),
      backups: async () => await Promise.resolve(fixture.backups),
      leases: unexpectedCall,
      drills: async () => await Promise.resolve(fixture.drills),
    },
    clusters: [{ name: "prod" }] as unknown as HomeDependencies["clusters"],
    catalog: () => fixture.catalog,
    identify: async () => await Promise.resolve(fixture.actor),
    externalUrl: "https://sealwatch.example",
    clock: { now: () => fixture.now },
    logger: { debug: log, info: log, warn: log, error: log },
    ...change,
  });
  const item = (changedAt = fixture.now): OutboxItem => ({ subject: "home:U0BOB", revision: 1, changedAt });
  const happen = (runId: string, ...events: readonly RunEvent[]): void => runs.append(runId, ...events);
  return { fixture, keeper, runs, messages, published, logs, item, happen };
}

/** All text of a Home. */
export function pageOf(blocks: readonly Block[] | undefined): string {
  return JSON.stringify(blocks ?? []);
}
