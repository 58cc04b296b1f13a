import { relative } from "node:path";
import TestRunner from "jest-runner";
import { formatRemaining, knownDurations } from "../results/durations.ts";
import { passedFiles, readRecords, settingsDigest } from "../results/records.ts";
import { tierOf } from "../tiers.ts";

/**
 * These files assert how fast servers, scrapes or clicks are. They run alone, because other tests would distort the
 * times.
 */
const ALONE =
  /\/test\/(?:system\/(?:runbooks\/drills\/high-latency-|outages\/(?:healthy|steady-slowdowns)|acceptance\/slack-rolling-restart)|exporter\/faults)/u;

/**
 * Jest's own runner, which runs a few files alone. If a run that hangs is interrupted, it prints which files
 * were still running.
 */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class Runner extends TestRunner {
  /** Start times by path. */
  #running = new Map();

  async runTests(allTests, watcher, options) {
    this.on("test-file-start", ([{ path }]) => this.#running.set(path, Date.now()));
    for (const end of ["test-file-success", "test-file-failure"])
      this.on(end, ([{ path }]) => this.#running.delete(path));
    const reportAndExit = () => {
      const files = [...this.#running.keys()].map((path) => relative(process.cwd(), path));
      process.stderr.write(`\nended from outside while these test files were running: ${files.join(", ")}\n`);
      process.exit(143);
    };
    process.once("SIGTERM", reportAndExit);
    const config = this._globalConfig;
    const run = allTests[0]?.context.config.testEnvironmentOptions ?? {};
    const tests = run.resume ? this.#withoutPassed(allTests, run) : allTests;
    // Only `npm run test:all` sets these options.
    if ("resume" in run && !config.testNamePattern) this.#reportProgress(tests, run);
    const groups = Map.groupBy(tests, ({ path }) => (ALONE.test(path) ? 1 : config.maxWorkers));
    try {
      for (const [maxWorkers, group] of [...groups].sort(([left], [right]) => right - left)) {
        this._globalConfig = { ...config, maxWorkers };
        await super.runTests(group, watcher, options);
      }
    } finally {
      process.off("SIGTERM", reportAndExit);
    }
  }

  #withoutPassed(tests, run) {
    const { rootDir } = this._globalConfig;
    const passed = passedFiles(readRecords(rootDir), { ...run, settings: settingsDigest() });
    const rest = tests.filter(({ path }) => !passed.has(relative(rootDir, path)));
    if (run.commit === undefined)
      process.stderr.write("The working tree is not a clean checkout, so this run cannot resume or be resumed.\n");
    else if (rest.length < tests.length)
      process.stderr.write(
        `${tests.length - rest.length} of ${tests.length} file(s) already passed at ${run.commit.slice(0, 8)}; --fresh repeats them\n`,
      );
    return rest;
  }

  #reportProgress(tests, { oneProduct }) {
    const { rootDir, maxWorkers } = this._globalConfig;
    const durations = knownDurations(rootDir, oneProduct);
    const remaining = new Set(tests.map(({ path }) => path));
    const report = () => {
      const files = [...remaining].map((path) => ({
        file: relative(rootDir, path),
        workers: ALONE.test(path) ? 1 : maxWorkers,
        elapsedSeconds: this.#running.has(path) ? (Date.now() - this.#running.get(path)) / 1000 : 0,
      }));
      if (files.length > 0) process.stderr.write(`${formatRemaining(files, durations)}\n`);
    };
    report();
    for (const end of ["test-file-success", "test-file-failure"])
      this.on(end, ([{ path }]) => {
        remaining.delete(path);
        if (tierOf(path) !== "unit") report();
      });
  }
}
