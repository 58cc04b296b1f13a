/* Replays outages side by side on one cluster, among healthy clients and harmless writes. */
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { ClientFailure } from "../../../src/diagnosis/audit/audit-evidence.ts";
import type { Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { startDrill } from "../runbooks/drills/drill-fixture.ts";
import { every } from "./application.ts";
import {
  BYSTANDERS,
  createEnvironment,
  harmlessWrites,
  record,
  startHealthyClients,
  withAuditLogs,
  type Client,
  type Environment,
} from "./client-environment.ts";
import { watchStatus } from "./client-screens.ts";

type Scenario = {
  readonly expected: {
    readonly error: RegExp;
    /** A pattern for the cause, which the quoted evidence must match. */
    readonly change?: RegExp;
    /** The path of the write that caused it. Without one, no write may be blamed. */
    readonly write?: string;
  };
  readonly instances: readonly Client[];
  readonly request: (client: Client) => Promise<unknown>;
  /** Causes the outage. Absent if an expiry causes it without any action. */
  readonly inject?: () => Promise<unknown>;
  readonly repair: () => Promise<unknown>;
};

/** Sets up a caller of this name, which works for about so many seconds. */
export type Outage = (environment: Environment, name: string, seconds: number) => Promise<Scenario>;

export type Plan = {
  readonly outage: Outage;
  readonly name: string;
  readonly afterSeconds: number;
  readonly retryMs: number;
};

export type Replay = Plan &
  Scenario & {
    readonly title: string;
    readonly times: Partial<Record<"injected" | "failed" | "shown" | "repaired" | "succeeded", Date>>;
    /** What the client received first. */
    error?: string;
    /** What sealwatch said last before the repair. */
    failure?: ClientFailure | undefined;
  };

export const isAbout = ({ callers }: ClientFailure, { name }: Plan): boolean =>
  callers.some((caller) => caller.includes(name));

/** Which of caller, error and change a text lacks, and whether it names a bystander. */
export function mistakesIn(text: string, { name, expected, failure }: Replay): readonly string[] {
  const checks = {
    caller: text.includes(name),
    error: expected.error.test(text),
    change: (expected.change?.test(text) ?? true) && failure?.change?.path === expected.write,
    author: expected.write === undefined || text.includes("operator"),
    bystander: !BYSTANDERS.test(text),
  };
  return Object.entries(checks).flatMap(([check, isRight]) => (isRight ? [] : [`${name}: ${check} in "${text}"`]));
}

/** Returns the quoted evidence of a failure, without the hints, which are only general advice. */
export const quotesOf = ({ failure }: Replay): string =>
  failure?.quotes.map(({ caption, text }) => `${caption}: ${text}`).join("\n") ?? "";

async function start(environment: Environment, plan: Plan): Promise<Replay> {
  const { outage, name, afterSeconds, retryMs } = plan;
  const scenario = await outage(environment, name, afterSeconds);
  const times: Replay["times"] = {};
  const attempt = async (client: Client) => {
    try {
      await scenario.request(client);
      if (times.repaired) times.succeeded ??= new Date();
    } catch (error) {
      if (!times.injected) return;
      times.failed ??= new Date();
      replay.error ??= String(error);
    }
  };
  const attemptAll = async () => await Promise.all(scenario.instances.map(attempt));
  const repair = async () => {
    await scenario.repair();
    times.repaired = new Date();
    await attemptAll();
  };
  const replay: Replay = { title: outage.name, ...plan, ...scenario, times, repair };
  for (const client of scenario.instances)
    await waitFor(`a success of ${name}`, () => scenario.request(client).then(() => true), {
      everyMs: 500,
      timeoutMs: 10_000,
    });
  const inject = () => {
    times.injected = new Date();
    scenario.inject?.().catch((error: unknown) => (replay.error = `cannot inject the fault: ${String(error)}`));
  };
  environment.resources.use(every(retryMs, attemptAll));
  environment.resources.use(setTimeout(inject, afterSeconds * 1000));
  return replay;
}

/** A client that retries every 30 s may have to fail three times. */
const SHOWN_WITHIN_MS = 100_000;

/** Returns when each outage is shown, or is overdue. Nothing is repaired yet. */
export async function replayOutages(resources: AsyncDisposableStack, product: ServerProduct, plans: readonly Plan[]) {
  const cluster = { product, nodes: product === "vault" ? 1 : 3, tls: false } as const;
  const fixture = resources.use(await startDrill(cluster, { runbooks: ["clients-failing"], ...withAuditLogs() }));
  const environment = await createEnvironment(fixture.cluster, resources);
  const replays: Replay[] = [];
  const falseAlarms = new Set<string>();
  resources.defer(
    async () =>
      await record(fixture.cluster, {
        falseAlarms: [...falseAlarms],
        replays: replays.map((replay) => ({ ...replay, instances: replay.instances.map(({ address }) => address) })),
      }),
  );
  await startHealthyClients(environment);
  resources.use(every(10_000, fixture.scrape));
  resources.use(
    every(3000, async (turn) => {
      const writes = harmlessWrites(turn);
      await environment.terraform.write(...(writes[turn % writes.length] ?? [""]));
    }),
  );
  for (const plan of plans) replays.push(await start(environment, plan));

  const evaluate = await watchStatus(fixture, resources);
  const observe = async (): Promise<Evaluation> => {
    const evaluation = await evaluate();
    const failures = evaluation.audit?.failures ?? [];
    for (const failure of failures)
      if (!replays.some((replay) => replay.times.injected && isAbout(failure, replay)))
        falseAlarms.add(`${failure.callers.join()} at ${failure.path}`);
    for (const replay of replays.filter(({ times }) => times.failed && !times.repaired)) {
      replay.failure = failures.find((failure) => isAbout(failure, replay));
      if (mistakesIn(quotesOf(replay), replay).length === 0) replay.times.shown ??= new Date();
    }
    return evaluation;
  };
  const isDecided = ({ times: { shown, failed } }: Replay) =>
    shown !== undefined || Date.now() - Number(failed) > SHOWN_WITHIN_MS;
  await waitFor("every outage", () => observe().then(() => replays.every(isDecided) || undefined), {
    timeoutMs: 300_000,
    everyMs: 3000,
  });
  return { fixture, replays, falseAlarms, observe };
}
