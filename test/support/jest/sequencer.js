import { statSync } from "node:fs";
import { relative } from "node:path";
import { committedDurations, distribute, expectedSeconds, knownDurations } from "../results/durations.ts";
import { tierOf } from "../tiers.ts";

/** Starts the longest files first. If a long file started last, all other workers would sit idle until it ended. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class Sequencer {
  #root;

  constructor({ globalConfig }) {
    this.#root = globalConfig.rootDir;
  }

  sort(tests) {
    return interleaveTiers(this.#rank(tests, knownDurations(this.#root, true))).map(({ test }) => test);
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

/**
 * Orders the files so that all tiers advance at the same pace, and keeps the order within each tier. The slow tier mostly
 * waits, and the others mostly compute. Sorted by duration alone, the cores would idle at first and be contended at the end.
 */
function interleaveTiers(files) {
  return [...Map.groupBy(files, ({ test }) => tierOf(test.path)).values()]
    .flatMap((tier) => {
      const total = tier.reduce((sum, { seconds }) => sum + seconds, 0) || 1;
      let before = 0;
      return tier.map((file) => {
        const progress = before / total;
        before += file.seconds;
        return { ...file, progress };
      });
    })
    .sort((left, right) => left.progress - right.progress);
}
