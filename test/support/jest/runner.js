import { availableParallelism } from "node:os";
import { relative } from "node:path";
import TestRunner from "jest-runner";
import { PORT_RANGES } from "../ports.ts";
import { tierOf } from "../tiers.ts";

/** These hold servers, scrapes or clicks to a time: beside other tests they would measure those. The package takes every core, and rebuilds dist. */
const ALONE =
  /\/test\/(?:runbooks\/drills\/high-latency|troubles\/healthy|package\/installed|exporter\/faults|acceptance\/slack-rolling-restart)/u;

/** Jest's own runner, with fewer workers for real servers. Who ends a run that hangs is told which files were still running. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class Runner extends TestRunner {
  #running = new Set();

  async runTests(tests, watcher, options) {
    this.on("test-file-start", ([{ path }]) => this.#running.add(path));
    for (const end of ["test-file-success", "test-file-failure"])
      this.on(end, ([{ path }]) => this.#running.delete(path));
    const tellAndExit = () => {
      const files = [...this.#running].map((path) => relative(process.cwd(), path));
      process.stderr.write(`\nended from outside while these test files were running: ${files.join(", ")}\n`);
      process.exit(143);
    };
    process.once("SIGTERM", tellAndExit);
    const config = this._globalConfig;
    const groups = Map.groupBy(tests, ({ path }) => Math.min(config.maxWorkers, mostWorkers(path)));
    try {
      for (const [maxWorkers, group] of [...groups].sort(([left], [right]) => right - left)) {
        this._globalConfig = { ...config, maxWorkers };
        await super.runTests(group, watcher, options);
      }
    } finally {
      process.off("SIGTERM", tellAndExit);
    }
  }
}

/** A file runs one cluster at a time. With more clusters than cores, heartbeats come late and leaders change by chance. */
function mostWorkers(path) {
  if (ALONE.test(path)) return 1;
  return Math.min(PORT_RANGES, tierOf(path) === "unit" ? Infinity : availableParallelism());
}
