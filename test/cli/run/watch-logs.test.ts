import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "@jest/globals";
import { watchLogs } from "../../../src/cli/run/watch-logs.ts";
import { play, start, toManual } from "../../runs/engine/run-specification.ts";

function startWatch(hasLogs: boolean) {
  const state = { texts: [] as string[], polls: 0, wakes: 0, due: undefined as (() => void) | undefined };
  const logQuotes = async () => (state.polls++, state.texts.map((text) => ({ node: "a", text })));
  const timers = { after: (_ms, callback) => ((state.due = callback), () => undefined) };
  const watch = watchLogs({ logQuotes, mayHaveLogs: () => hasLogs }, timers, () => state.wakes++);
  const poll = async (commands, ...texts: string[]) => {
    const { run } = play(commands);
    state.texts = texts;
    watch.update(run);
    state.due?.();
    await nextTurn();
    return watch.update(run).map(({ text }) => text);
  };
  return { state, poll };
}

it("gives each message once, and interrupts a prompt only for a new one", async () => {
  const { state, poll } = startWatch(true);

  expect(await poll(toManual, "page 1 is bad")).toEqual(["page 1 is bad"]);
  expect(await poll(toManual, "page 2 is bad")).toEqual([]);
  expect(await poll(toManual, "page 2 is bad", "disk full")).toEqual(["disk full"]);
  expect(state).toMatchObject({ polls: 3, wakes: 2 });
});

it("reads the cluster only while the run waits, and only with a log source", async () => {
  const [withLogs, without] = [startWatch(true), startWatch(false)];
  for (const commands of [[start], toManual, [start]]) for (const { poll } of [withLogs, without]) await poll(commands);

  expect([withLogs.state.polls, without.state.polls]).toEqual([1, 0]);
});
