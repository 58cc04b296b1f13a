import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { evolve, initialRun, replay } from "../../../src/runs/engine/evolve.ts";
import type { Run } from "../../../src/runs/engine/run.ts";
import { bookOf, playBook } from "./nested-specification.ts";
import { anyScenario, runScenario } from "./random-scenario.ts";

/** The events of a random run, in order. */
const anyTimeline = anyScenario.map((scenario) => {
  const events: RunEvent[] = [];
  runScenario(scenario, (moment) => void events.push(...moment.events));
  return events;
});

/** The events of a run with nested loops. */
function nestedTimeline(): readonly RunEvent[] {
  const inner = { id: "inner", forEach: "['a', 'b']", as: "letter", steps: [{ id: "tell", say: "${letter}" }] };
  return playBook(bookOf([{ id: "outer", forEach: "['x', 'y', 'z']", as: "word", steps: [inner] }])).events();
}

/** The reference for `replay`: `evolve` copies the state at each event, whereas `replay` updates its copy in place. */
function evolveEach(events: readonly RunEvent[], from: Run = initialRun): Run {
  let run = from;
  for (const event of events) run = evolve(run, event);
  return run;
}

describe("a replay", () => {
  const timelines = fc.oneof({ arbitrary: anyTimeline, weight: 20 }, fc.constant(nestedTimeline()));

  it("equals evolving event by event, and can resume from any intermediate state without modifying it", async () => {
    await fc.assert(
      fc.property(timelines, fc.nat(), (events, position) => {
        const split = position % (events.length + 1);
        const intermediate = replay(events.slice(0, split));
        const copy = structuredClone(intermediate);
        const final = replay(events);
        expect(evolveEach(events)).toStrictEqual(final);
        expect(replay(events.slice(split), intermediate)).toStrictEqual(final);
        expect(intermediate).toEqual(copy);
      }),
      { numRuns: 500 },
    );
  });
});
