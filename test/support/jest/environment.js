import { relative } from "node:path";
import { ModernFakeTimers } from "@jest/fake-timers";
import { ModuleMocker } from "jest-mock";
import { productFor, skipOtherProduct } from "../results/products.ts";
import { tierOf } from "../tiers.ts";

const TIMEOUT = Symbol.for("TEST_TIMEOUT_SYMBOL");

/** The process itself is where tests run. What Jest and a test file change in it is put back after the file. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class ProcessEnvironment {
  global = globalThis;
  moduleMocker = new ModuleMocker(globalThis);
  fakeTimers = null;
  // oxlint-disable-next-line typescript/unbound-method -- it is put back, not called
  #before = { env: { ...process.env }, directory: process.cwd(), exit: process.exit, console: globalThis.console };
  #requiresAssertions;
  #product;

  constructor({ projectConfig }, { testPath }) {
    this.#requiresAssertions = tierOf(testPath) === "unit";
    const { oneProduct, commit = "" } = projectConfig.testEnvironmentOptions;
    if (oneProduct) this.#product = productFor(relative(projectConfig.rootDir, testPath), commit);
    this.fakeTimersModern = new ModernFakeTimers({ config: projectConfig, global: globalThis });
  }

  async setup() {
    // Jest maps positions to sources before it compiled them. Types are blanked out here, so V8's own positions are right.
    Reflect.deleteProperty(Error, "prepareStackTrace");
  }

  handleTestEvent({ name }, { rootDescribeBlock }) {
    if (name === "run_start" && this.#product !== undefined) skipOtherProduct(rootDescribeBlock, this.#product);
    // A quick test fails if it asserts nothing: after an early return, or in a loop over an empty list.
    if (name === "test_fn_start" && this.#requiresAssertions) globalThis.expect.hasAssertions();
  }

  async teardown() {
    const { env, directory, exit, console } = this.#before;
    this.fakeTimersModern.dispose();
    for (const name of Object.keys(process.env)) if (!(name in env)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, env);
    if (process.cwd() !== directory) process.chdir(directory);
    process.exit = exit;
    globalThis.console = console;
    Reflect.deleteProperty(globalThis, TIMEOUT);
  }

  /** Jest requests a context to compile modules in; Node loads them (runtime.js). */
  getVmContext() {
    return null;
  }
}
