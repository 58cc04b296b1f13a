import { formatDuration } from "../../lib/duration.ts";
import { suggestion } from "../../lib/nearest.ts";
import { loadTests, type TestSuite } from "../../runbook-test/load-tests.ts";
import { formatCoverage, runSuite, formatTestResult, type SuiteResult } from "../../runbook-test/run-suite.ts";
import { builtinRunbooks } from "../../runbook/catalog/layout.ts";
import { EXIT, reportFindings, type Io } from "../io.ts";

export type RunbookTestOptions = {
  /** Test files, runbooks or directories; if empty, the built-in runbooks. */
  readonly paths: readonly string[];
  /** Overrides the `config` of every test file. */
  readonly config?: string | undefined;
  /** Used where neither names one, if it is there. */
  readonly defaultConfig: string;
  readonly only: string | undefined;
  readonly crashEverywhere: boolean;
  readonly coverage: boolean;
  readonly json: boolean;
};

/**
 * Tests runbooks against a simulated cluster, with scripted people and a virtual clock. Exit code 1 if a test fails or,
 * with `coverage`, a branch was never taken; 2 if a file is invalid or there are no tests.
 */
export async function runbookTest(io: Io, options: RunbookTestOptions): Promise<number> {
  const { paths, only, json } = options;
  const { suites, findings } = await loadTests(paths.length === 0 ? [builtinRunbooks] : paths, {
    named: options.config,
    fallback: options.defaultConfig,
  });
  if (findings.length > 0) {
    reportFindings(io, findings, json);
    return EXIT.badInput;
  }
  const names = suites.flatMap(({ tests }) => tests.map(({ test }) => test.name));
  if (!names.some((name) => isWanted(name, only))) {
    const why =
      only === undefined ? "there is no *.test.yaml" : `no test is called "${only}"${suggestion(only, names)}`;
    io.err(`sealwatch: cannot test runbooks: ${why}`);
    return EXIT.badInput;
  }
  const started = performance.now();
  const results = await runSuites(io, suites, options);
  report(io, results, { ...options, milliseconds: performance.now() - started });
  const good = results.every((result) => hasPassed(result, options));
  return good ? EXIT.fine : EXIT.failed;
}

async function runSuites(io: Io, suites: readonly TestSuite[], options: RunbookTestOptions): Promise<SuiteResult[]> {
  const { only, crashEverywhere, json } = options;
  const results: SuiteResult[] = [];
  for (const suite of suites) {
    if (!suite.tests.some(({ test }) => isWanted(test.name, only))) continue;
    if (!json) io.out(suite.file);
    const result = await runSuite(suite, {
      crashEverywhere,
      wanted: (name) => isWanted(name, only),
      played: (test) => {
        if (!json) for (const line of formatTestResult(test)) io.out(`  ${line}`);
      },
    });
    results.push(result);
  }
  return results;
}

function isWanted(name: string, only: string | undefined): boolean {
  return only === undefined || name === only || name.toLowerCase().includes(only.toLowerCase());
}

function hasPassed({ tests, coverage }: SuiteResult, options: RunbookTestOptions): boolean {
  return (
    tests.every(({ flops: failures }) => failures.length === 0) && (!options.coverage || coverage.missed.length === 0)
  );
}

type ReportOptions = RunbookTestOptions & { readonly milliseconds: number };

function report(io: Io, results: readonly SuiteResult[], { coverage, json, milliseconds }: ReportOptions): void {
  const tests = results.flatMap((result) => result.tests);
  const failed = tests.filter(({ flops: failures }) => failures.length > 0).length;
  const crashes = tests.reduce((sum, test) => sum + test.crashes, 0);
  if (json) {
    io.out(
      JSON.stringify(
        { tests: tests.length, failed, crashes, milliseconds: Math.round(milliseconds), results },
        undefined,
        2,
      ),
    );
    return;
  }
  if (coverage) for (const line of results.flatMap(formatCoverage)) io.out(line);
  const killed = crashes === 0 ? "" : `, sealwatch was killed ${crashes} times`;
  io.out(`${tests.length} test(s), ${failed} failed${killed}, in ${formatDuration(milliseconds)}`);
}
