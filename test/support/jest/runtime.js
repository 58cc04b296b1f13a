import { createRequire, enableCompileCache, registerHooks } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import Runtime from "jest-runtime";

/*
 * Jest compiles every module again for every test file, in a context where each global is a lookup: that was half of
 * the tests' time. Here Node loads them: what is in src/ and in packages once a process, what is below test/ once a
 * test file, because it registers hooks and holds state. Defining, running, timing out and reporting tests stays with
 * Jest.
 */
const TESTS = new URL("../../", import.meta.url).href;
const GLOBALS = "jest:globals";
/** Multiplies the number of random cases, to find rare failures. */
const TIMES = Number(process.env["SEALWATCH_RANDOM_TIMES"] ?? 1);
/** The same cases in every run, so that a commit that passed passes again; new ones only in a search for what fails rarely. */
const SEED = Number(process.env["SEALWATCH_SEED"] ?? (TIMES > 1 ? Date.now() : 1));
const SEEDED = "seeded:fast-check";
const require = createRequire(import.meta.url);
let files = 0;

// As src/main.ts does. Each server that a test starts reads its runbooks in a child process, which inherits the cache.
enableCompileCache(fileURLToPath(new URL("../node_modules/.cache/sealwatch", TESTS)));

registerHooks({
  resolve(specifier, context, next) {
    const file = context.parentURL?.startsWith(TESTS) ? new URL(context.parentURL).search : "";
    if (file === "") return next(specifier, context);
    if (specifier === "fast-check") return { url: SEEDED, shortCircuit: true };
    if (specifier === "@jest/globals") return { url: GLOBALS + file, shortCircuit: true };
    const found = next(specifier, context);
    return found.url.startsWith(TESTS) && !found.url.includes("?") ? { ...found, url: found.url + file } : found;
  },
  load(url, context, next) {
    if (url === SEEDED) return { format: "module", source: seeded(), shortCircuit: true };
    if (!url.startsWith(GLOBALS)) return next(url, context);
    const names = "afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest, test";
    return { format: "module", source: `export const { ${names} } = globalThis;`, shortCircuit: true };
  },
});

// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class NodeRuntime extends Runtime {
  #testPath;

  constructor(...given) {
    super(...given);
    this.#testPath = given[6];
  }

  unstable_shouldLoadAsEsm() {
    return true;
  }

  async unstable_importModule(path) {
    files += 1;
    return await import(`${pathToFileURL(path).href}?file=${files}`);
  }

  /** Called once per test file for the part of Jest that holds the file's tests, which must be a new one. */
  requireInternalModule(path) {
    Reflect.deleteProperty(require.cache, path);
    Reflect.deleteProperty(globalThis, Symbol.for("EVENT_HANDLERS"));
    return require(path);
  }

  setGlobalsForRuntime(globals) {
    Object.assign(globalThis, globals, { jest: this.jestGlobals.jestObjectFor(this.#testPath) });
  }

  /** Jest would clear its own registries, and look through every global for mocks. */
  teardown() {
    this.restoreAllMocks();
  }
}

function seeded() {
  return `
    import * as fc from ${JSON.stringify(import.meta.resolve("fast-check"))};
    export * from ${JSON.stringify(import.meta.resolve("fast-check"))};
    fc.configureGlobal({ seed: ${SEED} });
    export const assert = (property, options) =>
      fc.assert(property, { endOnFailure: ${TIMES > 1}, ...options, numRuns: (options?.numRuns ?? 100) * ${TIMES} });
  `;
}
