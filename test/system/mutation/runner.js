import TestRunner from "jest-runner";

/** The names of each file's tests, from the first time that this process ran the file. */
const namesIn = new Map();
/** When each file last killed a mutant. Mutants come in the order of the source, so the last killer is the likeliest next one. */
const killedAt = new Map();

/** Stryker names the tests that reach a mutant, but Jest loads every file to find them, and goes on after one has failed. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class MutantRunner extends TestRunner {
  #wanted;

  constructor(globalConfig, context) {
    super(globalConfig, context);
    this.#wanted = globalConfig.testNamePattern && new RegExp(globalConfig.testNamePattern, "i");
  }

  async runTests(files, watcher, options) {
    let isKilled = false;
    this.on("test-file-success", ([{ path }, { testResults, numFailingTests, testExecError }]) => {
      const names = testResults.map(({ fullName }) => fullName);
      if (!testExecError) namesIn.set(path, names);
      isKilled = Boolean(this.#wanted) && numFailingTests > 0;
      if (isKilled) killedAt.set(path, performance.now());
    });
    for (const file of files.toSorted(
      (one, other) => (killedAt.get(other.path) ?? 0) - (killedAt.get(one.path) ?? 0),
    )) {
      if (isKilled) return;
      if (this.#mayReach(file)) await super.runTests([file], watcher, options);
    }
  }

  #mayReach({ path }) {
    return !this.#wanted || (namesIn.get(path)?.some((name) => this.#wanted.test(name)) ?? true);
  }
}
