/* The promises that can be checked from what the fixture recorded. Each finding begins with the number of its promise. */
import { createReadStream, existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { loadRun, findMismatches } from "../acceptance/rolling/truth.ts";
import { CHANGES } from "./configuration.ts";
import { PASTED } from "./crowd.ts";
import { checkCalls, type Journals, type ReceivedChange } from "./check-calls.ts";
import type { Replica } from "./replica.ts";
import type { ChaosFixture } from "./fixture.ts";

const SCRAPE_TIMEOUT_S = 10;
const BACKLOG_MS = 2000;
/** Slack's limit of edits can leave a backlog of minutes. */
const SETTLING_MS = 240_000;
/** Three kills of a leader rightly raise this alert, and it ends at the first scrape ten minutes after the last one. */
const LASTING_ALERT = { name: "VaultLeaderRestarts", endsWithinMs: 630_000 };
/** In these phases a run waits for sealwatch alone, and for no deadline. */
const BUSY = new Set(["checking", "planning", "rechecking"]);

/**
 * Scrapes a replica every second until the signal (P7). A scrape during which it was killed or frozen does not count.
 * Nor does one right after a freeze: the scrapes that Prometheus gave up meanwhile fill the limit of four for a moment.
 */
export async function keepScraping(
  replica: Replica,
  signal: AbortSignal,
  report: (finding: string | undefined) => void,
) {
  while (!signal.aborted) {
    const since = replica.runningSince();
    if (since !== undefined && performance.now() - since > BACKLOG_MS) {
      const finding = await scrape(replica);
      if (since === replica.runningSince()) report(finding);
    }
    await delay(1000);
  }
}

async function scrape({ address }: Replica): Promise<string | undefined> {
  const headers = { "X-Prometheus-Scrape-Timeout-Seconds": String(SCRAPE_TIMEOUT_S) };
  const what = `P7: the scrape of ${address} at ${new Date().toISOString()}`;
  try {
    const response = await fetch(`${address}/metrics`, {
      headers,
      signal: AbortSignal.timeout(SCRAPE_TIMEOUT_S * 1000),
    });
    const nodes = (await response.text()).match(/^sealwatch_node_up\{/gmu)?.length ?? 0;
    return nodes === 3 ? undefined : `${what} answered ${response.status} and told of ${nodes} nodes`;
  } catch (error) {
    return `${what} got no answer: ${String(error)}`;
  }
}

/** Checks the promises that must hold at any moment, whatever is broken. */
export async function checkRecords(fixture: ChaosFixture) {
  // Reads the audit logs first. An attempt is stored before its call, so the journals then contain every logged call.
  const { changes, denied } = await readAuditLogs(fixture);
  const journals = await waitFor("the journals", async () => await readJournals(fixture));
  const findings = [
    ...checkCalls(changes, journals),
    ...leaks(fixture, journals),
    ...[...denied].map((path) => `P10: the printed policy does not allow ${path}`),
    ...(await waitFor("the chains", async () => await brokenChains(fixture, journals))),
    ...crashes(fixture),
  ];
  return { findings, changes, journals };
}

type AuditLine = {
  readonly type: string;
  readonly error?: string;
  readonly auth?: { readonly policies?: readonly string[]; readonly metadata?: Omit<ReceivedChange, "path"> };
  readonly request: { readonly operation: string; readonly path: string };
};

async function readAuditLogs({ cluster }: ChaosFixture) {
  const changes: ReceivedChange[] = [];
  const denied = new Set<string>();
  // A node that has never led has no log.
  const logs = cluster.nodes.map(({ directory }) => join(directory, "audit-file-a.log")).filter(existsSync);
  for (const log of logs)
    for await (const line of createInterface(createReadStream(log))) {
      const { type, error, auth, request } = parseLine(line) ?? {};
      if (type !== "request" || request === undefined) continue;
      // A token that has expired or was revoked has no policies.
      if (error?.includes("permission denied") === true && auth?.policies !== undefined) denied.add(request.path);
      if (isChange(request) && error === undefined) changes.push({ path: request.path, ...auth?.metadata });
    }
  return { changes, denied };
}

const isChange = ({ operation, path }: AuditLine["request"]): boolean =>
  CHANGES.test(path) && operation !== "read" && operation !== "list";

/** A node may be in the middle of its last line. */
function parseLine(line: string): AuditLine | undefined {
  try {
    return JSON.parse(line) as AuditLine;
  } catch {
    return undefined;
  }
}

async function readJournals({ store }: ChaosFixture): Promise<Journals> {
  const ids = (await store.runs.list({ limit: 10_000 })).map(({ id }) => id);
  const read = async (id: string) => [id, (await store.runs.read(id)).map(({ event }) => event)] as const;
  return new Map(await Promise.all(ids.map(read)));
}

async function brokenChains({ store }: ChaosFixture, journals: Journals): Promise<readonly string[]> {
  const broken: string[] = [];
  for (const id of journals.keys())
    if ((await store.runs.verify(id)) !== undefined) broken.push(`P11: the chain of ${id} is broken`);
  return broken;
}

function leaks({ replicas, slack, cluster, env }: ChaosFixture, journals: Journals): readonly string[] {
  const outputs = {
    "the log": replicas.map((replica) => replica.output()).join("\n"),
    Slack: JSON.stringify(slack.payloads()),
    "the journals": JSON.stringify([...journals]),
  };
  const secrets = [...Object.values(env), PASTED, cluster.rootToken, ...cluster.unsealKeys];
  return Object.entries(outputs)
    .filter(([, text]) => secrets.some((secret) => text.includes(secret)) || /\b(?:hvs|s)\.[\w-]{24}/u.test(text))
    .map(([output]) => `P3: there is a secret in ${output}`);
}

function crashes({ replicas }: ChaosFixture): readonly string[] {
  const lines = replicas.flatMap(
    (replica) => replica.output().match(/.*(?:unhandled|uncaught|TypeError|RangeError).*/giu) ?? [],
  );
  return lines.map((line) => `a replica met an error of its own: ${line.slice(0, 400)}`);
}

/** Checks the promises that must hold once all faults and clicks have stopped. Returns what is still wrong in the end. */
export async function checkIdle(fixture: ChaosFixture, flooded: readonly string[]): Promise<readonly string[]> {
  const findings = await findingsAfter(SETTLING_MS, async () => await checkSettled(fixture, flooded));
  if (findings.length > 0) return findings;
  return await findingsAfter(LASTING_ALERT.endsWithinMs, async () => await noise(fixture));
}

/** Repeats the check until it finds nothing, or the time is up. */
async function findingsAfter(timeoutMs: number, check: () => Promise<readonly string[]>): Promise<readonly string[]> {
  let findings: readonly string[] = ["the store or Prometheus cannot be read"];
  const isSettled = async (): Promise<true | undefined> => {
    findings = await check();
    return findings.length === 0 || undefined;
  };
  await waitFor("calm", isSettled, { timeoutMs, everyMs: 2000 }).catch(() => undefined);
  return findings;
}

export async function checkSettled(fixture: ChaosFixture, flooded: readonly string[]): Promise<readonly string[]> {
  const alerts = await noise(fixture, LASTING_ALERT.name);
  return [...(await untrueRuns(fixture)), ...lostAlerts(fixture, flooded), ...alerts];
}

async function untrueRuns({ store, slack }: ChaosFixture): Promise<readonly string[]> {
  const findings: string[] = [];
  for (const { id } of await store.runs.list({ limit: 10_000 })) {
    const run = await loadRun(store, id);
    findings.push(...findMismatches(run, slack.messages()).map((untruth) => `P6: ${untruth}`));
    if (run.status === "open" && BUSY.has(run.phase.name))
      findings.push(`P2: no replica carries ${id}, which is ${run.phase.name}`);
  }
  return findings;
}

function lostAlerts({ slack }: ChaosFixture, flooded: readonly string[]): readonly string[] {
  const cards = slack.messages().filter(({ threadTs }) => threadTs === undefined);
  return flooded.flatMap((name) => {
    // Matches the card's title, because a run's card also names the firing alerts.
    const { length } = cards.filter((card) => JSON.stringify(card.blocks).includes(`"text":"${name}"`));
    return length === 1 ? [] : [`P6: the alert ${name} has ${length} cards`];
  });
}

async function noise({ prometheus }: ChaosFixture, except?: string): Promise<readonly string[]> {
  const names = (await prometheus.alerts()).map(({ labels }) => labels["alertname"]);
  return names.filter((name) => name !== except).map((name) => `P8: ${name} fires on a healthy cluster`);
}
