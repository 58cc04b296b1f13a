import { statSync } from "node:fs";
import { relative } from "node:path";
import { committedDurations, distribute, expectedSeconds, recordedDurations } from "../results/durations.ts";
import { readRecords } from "../results/records.ts";

/** Starts the longest files first. If a long file started last, all other workers would sit idle until it ended. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class Sequencer {
  #root;

  constructor({ globalConfig }) {
    this.#root = globalConfig.rootDir;
  }

  sort(tests) {
    const durations = { ...committedDurations(this.#root), ...recordedDurations(readRecords(this.#root), true) };
    return this.#rank(tests, durations).map(({ test }) => test);
  }

  /** Uses only the committed durations. If shards disagreed about a duration, some files would run in no shard. */
  shard(tests, { shardIndex, shardCount }) {
    const shards = distribute(this.#rank(tests, committedDurations(this.#root)), shardCount, ({ seconds }) => seconds);
    return shards[shardIndex - 1].items.map(({ test }) => test);
  }

  allFailedTests(tests) {
    return tests;
  }

  cacheResults() {
    // test/support/results/reporter.js records each file when it finishes.
  }

  #rank(tests, durations) {
    return tests
      .map((test) => ({
        test,
        seconds: expectedSeconds(durations, relative(this.#root, test.path)),
        size: statSync(test.path).size,
      }))
      .sort(
        (left, right) =>
          right.seconds - left.seconds || right.size - left.size || (left.test.path < right.test.path ? -1 : 1),
      );
  }
}
