/** The quick tests of the engine and of expressions. The random lives of promises.core.test.ts and replay.core.test.ts would take seconds for each mutant. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default {
  rootDir: "../../..",
  roots: ["<rootDir>/test/runs/engine", "<rootDir>/test/runbook/expression"],
  testMatch: ["**/*.test.ts"],
  testPathIgnorePatterns: ["promises.core.test.ts", "replay.core.test.ts"],
  testEnvironment: `${import.meta.dirname}/environment.js`,
  runtime: "<rootDir>/test/support/jest/runtime.js",
  runner: `${import.meta.dirname}/runner.js`,
  transform: {},
};
