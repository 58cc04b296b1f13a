/*
 * `npm run chaos -- [--minutes N] [--seed N] [--product vault|openbao]`: breaks two replicas and all around them at
 * random, while people click at random, and checks the promises of docs/development/promises.md. It stops at the first broken one.
 * A seed repeats the faults and their order. It cannot repeat the timing of real servers.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { z } from "zod";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { createDice } from "../../support/dice.ts";
import { restartWithoutKey, unsealAfterRotation } from "./after-rotation.ts";
import { startCrowd } from "./crowd.ts";
import { chooseFaults } from "./faults.ts";
import { checkIdle, checkRecords, keepScraping } from "./promises.ts";
import { SCENARIOS } from "./scenarios.ts";
import { startChaosFixture } from "./fixture.ts";

const Options = z.object({
  minutes: z.coerce.number().positive().default(10),
  seed: z.coerce
    .number()
    .int()
    .default(Date.now() % 1_000_000),
  product: z.enum(["vault", "openbao"]).default("vault"),
});
/** After this many rounds of faults, the system must return to an idle state. */
const ROUNDS = 6;

const text = { type: "string" } as const;
const { minutes, seed, product } = Options.parse(
  parseArgs({ options: { minutes: text, seed: text, product: text } }).values,
);
const dice = createDice(seed);
const newDice = () => createDice(dice.below(2 ** 32));
const say = (line: string): void => void process.stdout.write(`${new Date().toISOString().slice(11, 19)}  ${line}\n`);

say(`${minutes} minutes on ${product}, seed ${seed}`);
await using fixture = await startChaosFixture(product);
const endAt = performance.now() + minutes * 60_000;
const findings = new Set<string>();
const flooded: string[] = [];
const counts = { faults: 0, scenarios: 0, clicks: 0, scrapes: 0 };
const goesOn = (): boolean => findings.size === 0 && performance.now() < endAt;
const note = (found: readonly string[]): void => found.forEach((finding) => findings.add(finding));

const ending = new AbortController();
const scraping = fixture.replicas.map(async (replica) => {
  await keepScraping(replica, ending.signal, (finding) => {
    counts.scrapes += 1;
    if (finding !== undefined) findings.add(finding);
  });
});
do {
  await storm();
  say("calm");
  for (const name of await unsealAfterRotation(fixture))
    say(`${name} had sealed itself after a rotation, and is unsealed`);
  for (const name of await restartWithoutKey(fixture)) say(`${name} lacked a key after a rotation, and is restarted`);
  note(await checkIdle(fixture, flooded));
  if (goesOn()) await runScenario();
} while (goesOn());
ending.abort();
await Promise.all(scraping);
await report();

async function storm(): Promise<void> {
  const crowd = startCrowd(fixture, newDice(), () => (counts.clicks += 1));
  for (let round = 0; round < ROUNDS && goesOn(); round += 1) {
    // People get something done between two rounds.
    await delay(10_000);
    const faults = chooseFaults(dice);
    say(faults.map(([name]) => name).join("; "));
    counts.faults += faults.length;
    await Promise.all(faults.map(async ([, fault]) => await fault({ fixture, dice: newDice(), flooded })));
    note((await checkRecords(fixture)).findings);
  }
  await crowd.dismiss();
}

async function runScenario(): Promise<void> {
  const scenarios = Object.entries(SCENARIOS);
  const [name = "", scenario] = scenarios[counts.scenarios % scenarios.length] ?? [];
  say(name);
  counts.scenarios += 1;
  await scenario?.({ fixture, dice: newDice(), flooded }).catch((error: unknown) =>
    findings.add(`${name}: ${String(error)}`),
  );
}

async function report(): Promise<void> {
  const { findings: last, changes, journals } = await checkRecords(fixture);
  note(last);
  if (changes.length === 0) findings.add("no change reached a node, so nothing was proven of P1 and P2");
  const takeovers = [...journals.values()].flat().filter(({ type }) => type === "DriverChanged").length;
  const all = { ...counts, runs: journals.size, "changes at a node": changes.length, takeovers };
  say(
    Object.entries(all)
      .map(([what, count]) => `${count} ${what}`)
      .join(", "),
  );
  if (findings.size === 0) return say("every promise held");

  const folder = join(packageRoot, ".cache", "chaos", String(seed));
  await mkdir(folder, { recursive: true });
  for (const [index, { output }] of fixture.replicas.entries())
    await writeFile(join(folder, `replica-${index}.log`), output());
  for (const { name, log } of fixture.cluster.nodes) await writeFile(join(folder, `${name}.log`), await log());
  const outbox = await fixture.store.outbox.due(Number.MAX_SAFE_INTEGER, 1000);
  const records = {
    journals: Object.fromEntries(journals),
    changes,
    outbox,
    messages: fixture.slack.messages(),
    calls: fixture.slack.calls(),
  };
  await writeFile(join(folder, "records.json"), JSON.stringify(records));
  for (const finding of findings) say(`BROKEN ${finding}`);
  say(`logs, journals and messages are in ${folder}`);
  process.exitCode = 1;
}
