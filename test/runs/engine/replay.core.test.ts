import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { evolve, initialRun, replay } from "../../../src/runs/engine/evolve.ts";
import type { Run } from "../../../src/runs/engine/run.ts";
import { bookOf, playBook } from "./nested-specification.ts";
import { life, runScenario } from "./random-scenario.ts";

/** The events of a random life, in order. */
const anyTimeline = life.map((given) => {
  const events: RunEvent[] = [];
  runScenario(given, (moment) => void events.push(...moment.events));
  return events;
});

/** The timeline of a run whose loop holds a loop. */
function nestedTimeline(): readonly RunEvent[] {
  const inner = { id: "inner", forEach: "['a', 'b']", as: "letter", steps: [{ id: "tell", say: "${letter}" }] };
  return playBook(bookOf([{ id: "outer", forEach: "['x', 'y', 'z']", as: "word", steps: [inner] }])).events();
}

/** Replays event by event: each state is another caller's. */
function oneByOne(events: readonly RunEvent[], from: Run = initialRun): Run {
  let run = from;
  for (const event of events) run = evolve(run, event);
  return run;
}

describe("a replay", () => {
  const timelines = fc.oneof({ arbitrary: anyTimeline, weight: 20 }, fc.constant(nestedTimeline()));

  it("gives the same run in one go, event by event, and from any point, whose state stays as it was", async () => {
    await fc.assert(
      fc.property(timelines, fc.nat(), (events, position) => {
        const at = position % (events.length + 1);
        const point = replay(events.slice(0, at));
        const asItWas = structuredClone(point);
        const whole = replay(events);
        expect(oneByOne(events)).toStrictEqual(whole);
        expect(replay(events.slice(at), point)).toStrictEqual(whole);
        expect(point).toEqual(asItWas);
      }),
      { numRuns: 500 },
    );
  });
});
