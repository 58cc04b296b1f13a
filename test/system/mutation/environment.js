import ProcessEnvironment from "../../support/jest/environment.js";

/** These tests take seconds for each mutant that they reach. */
const SLOW = /^(?:expressions of any kind|a thousand steps)/u;

/**
 * Stryker expects Jest to reload the sources for each mutant, which makes them read the mutant's ID. Here the sources
 * load only once, so this environment sets the ID.
 */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class MutantEnvironment extends ProcessEnvironment {
  #isKilled = false;

  async setup() {
    await super.setup();
    Reflect.get(globalThis, "__stryker__").activeMutant = process.env["__STRYKER_ACTIVE_MUTANT__"];
  }

  handleTestEvent({ name, test }) {
    if (name === "test_fn_failure") this.#isKilled = true;
    if (name === "test_start" && (this.#isKilled || SLOW.test(test.parent.name) || SLOW.test(test.name)))
      test.mode = "skip";
  }
}
