import { availableParallelism } from "node:os";
import { join } from "node:path";
import { PORT_RANGES } from "../test/support/ports.ts";
import { FULL_RUN } from "../test/support/tiers.ts";

const rootDir = join(import.meta.dirname, "..");

/** Node loads the modules and strips their types. That uses Jest's internals, so package.json pins its version. */
const shared = {
  rootDir,
  testEnvironment: "<rootDir>/test/support/jest/environment.js",
  runtime: "<rootDir>/test/support/jest/runtime.js",
  runner: "<rootDir>/test/support/jest/runner.js",
  transform: {},
  roots: ["<rootDir>/test"],
};

export default {
  rootDir,
  projects: [
    { ...shared, displayName: "unit", testMatch: ["**/*.test.ts", "!**/*.{core,slow,soak}.test.ts"] },
    { ...shared, displayName: "core", testMatch: ["**/*.core.test.ts"] },
    { ...shared, displayName: "slow", testMatch: ["**/*.slow.test.ts"] },
    { ...shared, displayName: "soak", testMatch: ["**/*.soak.test.ts"] },
  ],
  globalSetup: "<rootDir>/test/support/global-setup.ts",
  reporters: ["default", "<rootDir>/test/support/jest/left-out.js", "<rootDir>/test/support/results/reporter.js"],
  // This limit only stops hanging tests, so it is generous. A test that waits has its own shorter deadline with a
  // better message.
  testTimeout: FULL_RUN ? 360_000 : 120_000,
  testSequencer: "<rootDir>/test/support/jest/sequencer.js",
  // Two workers per core, because a test on real servers mostly waits. Each worker also needs its own range of ports.
  maxWorkers: Math.min(PORT_RANGES, availableParallelism() * 2),
  // Limits `it.concurrent`. Each such test starts the whole program in this process, and its calls must return within
  // two seconds.
  maxConcurrency: 2,
  // On a busy machine, a worker needs a moment to exit. Jest reports a worker that takes longer, which indicates a
  // leak.
  workerGracefulExitTimeout: 10_000,
  // Workers grow, because the modules of each test file stay in memory.
  workerIdleMemoryLimit: "1GB",
};
