/*
 * Reports how the steps and the tests went: node .ci/report.js FOLDER PART...
 *
 * FOLDER/steps has a line for each step. Each part of the tests left FOLDER/results/PART.json, as Jest writes it. A
 * part without results, and a file that does not load, count as one failed test.
 *
 * Of a long output often only the end is kept. So this comes last, has few lines when something failed, and first names
 * each failure with why.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";

const MOST_LINES = 25;
const MOST_CHARACTERS = 300;
const SLOWEST = 10;

const [folder, ...parts] = process.argv.slice(2);
const steps = linesOf(readFileSync(join(folder, "steps"), "utf8"));
const results = parts.map(readPart);
const passed = results.reduce((sum, part) => sum + part.passed, 0);
const skipped = results.flatMap((part) => part.skipped);
const failures = results.flatMap((part) => part.failures);
const failedSteps = steps.filter((line) => line.startsWith("FAILED"));
const isGood = failures.length === 0 && failedSteps.length === 0;

process.stdout.write(`\n${(isGood ? formatSuccess() : formatFailures()).join("\n")}\n`);
process.stdout.write(`tests: ${passed} passed, ${failures.length} failed, ${skipped.length} skipped\n`);
process.exitCode = isGood ? 0 : 1;

function formatSuccess() {
  const times = results.flatMap((part) => part.times).sort((left, right) => right.seconds - left.seconds);
  const slowest = times.slice(0, SLOWEST).map(({ seconds, name }) => `${seconds.toFixed(1).padStart(8)} s  ${name}`);
  const counts = [...new Set(skipped)].map(
    (what) => `${String(skipped.filter((each) => each === what).length).padStart(8)}  ${what}`,
  );
  return [...steps, "", "slowest test files", ...slowest, ...(counts.length === 0 ? [] : ["", "skipped", ...counts])];
}

/** Names come first; what room they leave is for the beginnings of their messages. */
function formatFailures() {
  const file = join(folder, "failures.txt");
  writeFileSync(file, failures.map(({ name, message }) => `FAILED ${name}\n${message}\n`).join("\n"));
  // The empty line above, this one and the last one.
  const room = MOST_LINES - failedSteps.length - 3;
  const isMore = failures.length > room;
  const named = isMore ? failures.slice(0, room - 1) : failures;
  const each = Math.floor((room - named.length) / failures.length);
  return [
    ...named.map(({ name, message }) => cut(`FAILED ${name}: ${whyOf(message)}`)),
    ...(isMore ? [`FAILED ${failures.length - named.length} more`] : []),
    ...failedSteps.map((line) => cut(`${line}: ${logTail(line)}`)),
    ...(each < 3 ? [] : named.flatMap((failure) => beginningOf(failure, each))),
    `all messages: ${file}`,
  ];
}

function beginningOf({ name, message }, lines) {
  const own = linesOf(message).filter((line) => !/^\s+at .*(?:node_modules\/|node:|<anonymous>\))/u.test(line));
  return [cut(`--- ${name}`), ...own.slice(0, lines - 1).map(cut)];
}

/** Gives in one line what a message of Jest says: what differs, or what was thrown; of a random test its seed, too. */
function whyOf(message) {
  const seed = /\{ seed: (?<seed>-?\d+)/u.exec(message)?.groups.seed;
  const cause = message.split("[cause]: ")[seed === undefined ? 0 : 1] ?? message;
  const said = linesOf(cause).filter((line) => !/^\s+at /u.test(line));
  const [first = "no message", ...rest] = said.map((line) => line.trim());
  const facts = rest.filter((line) => /^(?:[-+] (?!Expected |Received )|Expected|Received|Rejected)/u.test(line));
  const why = [first.replace(/^Error: /u, "").replace(/ \/\/ .*$/u, ""), ...facts.slice(0, 4)].join(" | ");
  return seed === undefined ? why : `seed ${seed}: ${why}`;
}

/** The name of a step's log is made in .ci/run. */
function logTail(step) {
  const name = step.replace(/^FAILED +[\d.]+ s {2}/u, "").replaceAll(/[^A-Za-z0-9.]/gu, "-");
  const log = join(folder, "logs", `${name}.log`);
  return (existsSync(log) ? linesOf(readFileSync(log, "utf8")).at(-1) : undefined) ?? "it said nothing";
}

function readPart(part) {
  const path = join(folder, "results", part);
  if (existsSync(`${path}.json`)) return readJest(`${path}.json`);
  return {
    passed: 0,
    skipped: [],
    failures: [{ name: part, message: "it has no results; see the logs of the steps" }],
    times: [],
  };
}

function readJest(path) {
  const files = JSON.parse(readFileSync(path, "utf8")).testResults.map((file) => ({
    ...file,
    name: relative("", file.name),
  }));
  return {
    passed: files.flatMap((file) => file.assertionResults).filter(({ status }) => status === "passed").length,
    skipped: files.flatMap(skippedOf),
    failures: files.flatMap(failuresOf),
    times: files.map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 })),
  };
}

/** For each skipped test, the line under which it is counted. */
function skippedOf({ name, assertionResults }) {
  const tier = /[.](slow|soak)[.]test[.]ts$/u.exec(name)?.[1];
  const script = tier === "soak" ? "test:soak" : "test:all";
  return assertionResults
    .filter(({ status }) => status !== "passed" && status !== "failed")
    .map(() => (tier === undefined ? `in ${name}` : `in *.${tier}.test.ts: npm run ${script} runs them`));
}

function failuresOf({ name, status, message, assertionResults }) {
  const failed = assertionResults.filter((test) => test.status === "failed");
  // Not of a test: the file does not load, or something fails after its tests.
  if (status === "failed" && failed.length === 0) return [{ name, message: plain(message) }];
  return failed.map((test) => ({
    name: `${name}: ${test.fullName}`,
    message: plain(test.failureMessages.join("\n")),
  }));
}

function linesOf(text) {
  return text.split("\n").filter((line) => line.trim() !== "");
}

function cut(line) {
  return line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}

function plain(text) {
  // oxlint-disable-next-line no-control-regex -- colours begin with one
  return text.replaceAll(/\u001B\[[0-9;]*m/gu, "");
}
