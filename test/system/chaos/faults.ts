import { setTimeout as delay } from "node:timers/promises";
import { postAlerts } from "../../support/alertmanager.ts";
import type { Dice } from "../../support/dice.ts";
import type { Replica } from "./replica.ts";
import type { ChaosFixture } from "./fixture.ts";

/** The context of one round. `flooded` collects the alert names of all floods. */
export type Round = { readonly fixture: ChaosFixture; readonly dice: Dice; readonly flooded: string[] };

/** Breaks something, waits, and fixes it. */
type Fault = (round: Round) => Promise<void>;

/** Some outages are shorter and some longer than the 30 s after which a replica counts as dead. */
const outage = async (dice: Dice): Promise<void> => await delay(dice.between(2000, 45_000));

const REPLICA: Readonly<Record<string, Fault>> = {
  "a replica is killed": async ({ fixture, dice }) => await restart(dice.pick(fixture.replicas), dice, "SIGKILL"),
  "a replica is replaced": async ({ fixture, dice }) => await restart(dice.pick(fixture.replicas), dice, "SIGTERM"),
  "both replicas are killed": async ({ fixture, dice }) => {
    await Promise.all(fixture.replicas.map(async (replica) => await restart(replica, dice, "SIGKILL")));
  },
  "a replica is frozen": async ({ fixture, dice }) => await freeze(dice.pick(fixture.replicas), dice),
  "a replica is killed as it sends a change": async (round) =>
    await atNextChange(round, async (replica) => await restart(replica, round.dice, "SIGKILL")),
  "a replica is frozen as it sends a change": async (round) =>
    await atNextChange(round, async (replica) => await freeze(replica, round.dice)),
  "a replica's clock jumps, and is set right": async ({ fixture, dice }) => {
    const replica = dice.pick(fixture.replicas);
    await replica.shiftClock(dice.pick([-1, 1]) * dice.pick([20_000, 600_000, 7_200_000]));
    await outage(dice);
    await replica.shiftClock(0);
  },
  "the replicas reload": async ({ fixture }) => fixture.replicas.forEach((replica) => replica.signal("SIGHUP")),
};

const DATABASE: Readonly<Record<string, Fault>> = {
  "PostgreSQL restarts": async ({ fixture: { postgresql }, dice }) => {
    await (dice.chance(0.5) ? postgresql.kill() : postgresql.stop());
    await outage(dice);
    await postgresql.start();
  },
  "a replica is cut off from PostgreSQL": async ({ fixture, dice }) => {
    const restore = dice.pick(fixture.replicas).toDatabase.cut();
    await outage(dice);
    restore();
  },
};

const VAULT: Readonly<Record<string, Fault>> = {
  "a node is killed": async ({ fixture, dice }) => {
    const node = dice.pick(fixture.cluster.nodes);
    await node.kill();
    await outage(dice);
    await node.start();
    await delay(dice.between(0, 15_000));
    await node.unseal();
  },
  "a node is frozen": async ({ fixture, dice }) => {
    const node = dice.pick(fixture.cluster.nodes);
    node.suspend();
    await outage(dice);
    node.resume();
  },
  "the leader steps down": async ({ fixture }) => {
    await fixture.asRoot("PUT", "sys/step-down");
  },
  "a replica is cut off from the nodes": async ({ fixture, dice }) => {
    const restores = dice.pick(fixture.replicas).toNodes.map((relay) => relay.cut());
    await outage(dice);
    for (const restore of restores) restore();
  },
};

const SLACK: Readonly<Record<string, Fault>> = {
  "Slack is down": async ({ fixture: { slack }, dice }) => {
    slack.down();
    await outage(dice);
    slack.up();
  },
  "Slack limits the rate": async ({ fixture: { slack }, dice }) => {
    for (const method of ["chat.postMessage", "chat.update"])
      slack.failNext(method, { status: 429, retryAfter: dice.between(1, 30) });
  },
  "Slack takes a message and loses its answer": async ({ fixture: { slack }, dice }) =>
    slack.failNext("chat.postMessage", dice.pick(["after-effect", "drop-after-effect"] as const)),
  "Slack drops its connections": async ({ fixture }) => fixture.slack.dropAll(),
  "Slack delivers everything twice": async ({ fixture: { slack }, dice }) => {
    slack.deliverTwice(true);
    await outage(dice);
    slack.deliverTwice(false);
  },
  "500 alerts come in five groups": async ({ fixture, flooded }) => {
    const names = Array.from({ length: 5 }, (_, group) => `Flood${flooded.length + group}Alert`);
    const endsAt = new Date(Date.now() + 300_000).toISOString();
    const alertsOf = (alertname: string) =>
      Array.from({ length: 100 }, (_, part) => ({
        labels: { alertname, vault_cluster: "prod", part: `${part}` },
        endsAt,
      }));
    await postAlerts(fixture.alertmanager.address, names.flatMap(alertsOf));
    flooded.push(...names);
  },
};

/** Chooses faults that happen at the same time: one of a replica, and at most one of each other part. */
export function chooseFaults(dice: Dice): readonly (readonly [name: string, fault: Fault])[] {
  const parts = [REPLICA, ...[DATABASE, VAULT, SLACK].filter(() => dice.chance(0.4))];
  return parts.map((faults) => dice.pick(Object.entries(faults)));
}

async function restart(replica: Replica, dice: Dice, signal: "SIGKILL" | "SIGTERM"): Promise<void> {
  await replica.kill(signal);
  await outage(dice);
  await replica.start();
}

async function freeze(replica: Replica, dice: Dice): Promise<void> {
  replica.signal("SIGSTOP");
  await outage(dice);
  replica.signal("SIGCONT");
}

/** Strikes the first replica that sends a change within 45 s. In half of the cases the node never gets the request. */
async function atNextChange({ fixture, dice }: Round, strike: (replica: Replica) => Promise<void>): Promise<void> {
  const arrives = dice.chance(0.5);
  const sender = Promise.withResolvers<Replica>();
  for (const replica of fixture.replicas)
    replica.atNextChange(async () => {
      sender.resolve(replica);
      await delay(100);
      return arrives;
    });
  const struck = await Promise.race([sender.promise, delay(45_000, undefined, { ref: false })]);
  for (const replica of fixture.replicas) replica.atNextChange(undefined);
  if (struck !== undefined) await strike(struck);
}
