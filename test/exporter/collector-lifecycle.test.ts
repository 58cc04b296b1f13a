import { describe, expect, it } from "@jest/globals";
import { createCollectorLifecycle } from "../../src/exporter/collector-lifecycle.ts";
import type { Collector } from "../../src/exporter/collector.ts";
import { recordingLogger } from "../app/recording-logger.ts";
import { textWith } from "../support/text-matchers.ts";

function begin() {
  const events: string[] = [];
  const collector = (name: string): Collector => ({
    name,
    help: "A collector of this test.",
    families: [],
    policy: [],
    collect: async () => [],
    background: {
      start: () => void events.push(`start ${name}`),
      stop: async () => void events.push(`stop ${name}`),
    },
  });
  const { logger, entries } = recordingLogger();
  return { life: createCollectorLifecycle([collector("a"), collector("b")], logger), events, entries };
}

describe("createCollectorLifecycle", () => {
  it("starts the collectors in use each time, and stops those no longer used", () => {
    const { life, events } = begin();

    life.use(new Set(["a"]));
    life.use(new Set(["a", "b"]));
    life.use(new Set(["b"]));

    expect(events).toEqual(["start a", "start a", "start b", "stop a", "start b"]);
  });

  it("does not restart a stopped collector, and says so", () => {
    const { life, events, entries } = begin();

    for (const names of [["a"], [], ["a"]]) life.use(new Set(names));

    expect(events).toEqual(["start a", "stop a"]);
    expect(entries).toEqual([["warn", textWith("needs a restart"), { collector: "a" }]]);
  });

  it("stops all background work when the program stops", async () => {
    const { life, events } = begin();
    life.use(new Set(["a", "b"]));

    await life.stop();

    expect(events.slice(2)).toEqual(["stop a", "stop b"]);
  });
});
