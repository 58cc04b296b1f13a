import { statSync } from "node:fs";
import { tierOf } from "../tiers.ts";

/** These files are small and take the longest. Begun last, one of them would keep every other worker waiting. */
const LONG = /\/test\/(?:troubles|runbooks|acceptance|alerts)\//u;

/** Sorts the test files the same way on every machine: by tier, the long ones first, then large before small. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class Sequencer {
  sort(tests) {
    const ranked = tests.map((test) => ({ test, path: test.path, size: statSync(test.path).size }));
    ranked.sort(
      (left, right) =>
        tierOf(left.path).localeCompare(tierOf(right.path)) ||
        LONG.test(right.path) - LONG.test(left.path) ||
        right.size - left.size ||
        (left.path < right.path ? -1 : 1),
    );
    return ranked.map(({ test }) => test);
  }

  /** Takes every n-th of the sorted files, so that each part has its share of the slow ones. */
  shard(tests, { shardIndex, shardCount }) {
    return this.sort(tests).filter((_, index) => index % shardCount === shardIndex - 1);
  }

  allFailedTests(tests) {
    return tests;
  }

  cacheResults() {
    // Every run begins as on a new machine.
  }
}
