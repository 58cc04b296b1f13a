/** Ends a run with a line for each missing program, and the number of tests that `describeWith` skipped for it. */
// oxlint-disable-next-line no-default-export -- Jest takes the default export
export default class LeftOutReporter {
  onRunComplete(_contexts, { testResults }) {
    const missing = testResults
      .flatMap((file) => file.testResults.filter(({ status }) => status === "pending"))
      .flatMap(({ fullName }) => /\(left out: no (?<tools>[^)]+)\)/u.exec(fullName)?.groups.tools.split(", ") ?? []);
    for (const [tool, { length }] of Map.groupBy(missing, (each) => each))
      process.stderr.write(`left out: ${length} test(s) need ${tool}; npm run test:tools installs it\n`);
  }
}
