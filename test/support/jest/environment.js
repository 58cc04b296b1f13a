import { relative } from "node:path";
import { ModernFakeTimers } from "@jest/fake-timers";
import { ModuleMocker } from "jest-mock";
import { productFor, skipOtherProduct } from "../results/products.ts";
import { tierOf } from "../tiers.ts";

const TIMEOUT = Symbol.for("TEST_TIMEOUT_SYMBOL");

/** Runs tests in the worker process itself. After each test file, it restores what Jest and the file changed there. */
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
    // Jest's hook maps stack positions back to the uncompiled source. Node only blanks out types, so V8's positions are
    // already right.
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

  /** Jest asks for a VM context to compile modules in. There is none, because Node loads the modules (runtime.js). */
  getVmContext() {
    return null;
  }
}
