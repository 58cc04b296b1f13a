import { describe, expect, it } from "@jest/globals";
import type { Command } from "commander";
import { createProgram } from "../../../src/cli/main.ts";
import { POLICY_PARTS } from "../../../src/cli/subcommands/policy.ts";
import { captureIo } from "../../cli/captured-io.ts";
import { tierOf } from "../../support/tiers.ts";
import { allFiles } from "./files.ts";
import { blocks, codeSpans, shellLines, type Written } from "./markdown-commands.ts";
import { NOT_RUN, whoRuns } from "./who-runs.ts";

const files = await allFiles();
const everywhere = [...shellLines, ...codeSpans];

/** The faults that `check` finds in each, prefixed with their position. */
const faultsIn = (written: readonly Written[], check: (line: string) => readonly string[]): readonly string[] =>
  written.flatMap(({ file, line }) => check(line).map((fault) => `${file}: ${line}: ${fault}`));

const allOf = (text: string, form: RegExp): readonly string[] => [...text.matchAll(form)].map(([found]) => found);

describe("the shell lines of the Markdown files", () => {
  it("are each run by a test, or listed in who-runs.ts with the reason why not", () => {
    expect(shellLines.length).toBeGreaterThan(80);
    expect(shellLines.filter(({ line, file }) => whoRuns(line, file) === undefined)).toEqual([]);
  });

  it("stand only in blocks marked sh or console, where the tests find them", () => {
    const command = /^ *(?:\$|sealwatch|vault|bao|npm|node|helm|kubectl|docker|curl) (?![=:])/mu;
    const hiding = blocks.filter(
      ({ language, block }) =>
        /^(?:bash|zsh|fish|shell)$/u.test(language) || (/^(?:text)?$/u.test(language) && command.test(block)),
    );

    // Timelines and runbooks' pages show what a runbook tells a person. The drills and page-commands run that.
    expect(hiding.filter(({ file }) => !/^docs\/(?:examples|reference\/runbooks)\/[^/]+\.md$/u.test(file))).toEqual([]);
  });

  it.each(NOT_RUN.map(([form]) => form))("still have one of the form %s", (form) => {
    expect(shellLines.filter(({ line }) => form.test(line))).not.toEqual([]);
  });
});

const program = createProgram({ io: captureIo().io, env: {}, signal: new AbortController().signal, done: () => {} });
const below = (command: Command): readonly Command[] => [command, ...command.commands.flatMap(below)];
const optionsOf = (command: Command) => command.createHelp().visibleOptions(command);
const runbooks = [
  ...files.flatMap((file) => /(?<=(?:^|\/)runbooks\/)[\w-]+(?=\.yaml$)/u.exec(file)?.[0] ?? []),
  ...blocks.flatMap(({ block }) => /(?<=^id: )[\w-]+/u.exec(block)?.[0] ?? []),
];
const FIRST_ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  run: runbooks,
  policy: [...POLICY_PARTS, "kubernetes-auth", "approle-auth"],
};
const isPlaceholder = (word: string): boolean => /^(?:[A-Z_]+|…)$/u.test(word);

/** What the program would not know of the words behind `sealwatch`. Prose may leave out what is required. */
function unknownIn(words: readonly string[], command = program, given = 0): readonly string[] {
  const [word, ...rest] = words;
  if (word === undefined) return [];
  if (word.startsWith("--")) {
    const option = optionsOf(command).find(({ long }) => long === word.split("=")[0]);
    if (option === undefined) return [word];
    if (!option.required || word.includes("=")) return unknownIn(rest, command, given);
    const [value = "…", ...others] = rest;
    return isPlaceholder(value) || (option.argChoices?.includes(value) ?? true)
      ? unknownIn(others, command, given)
      : [value];
  }
  const inner = given === 0 ? command.commands.find((each) => each.name() === word) : undefined;
  if (inner !== undefined) return unknownIn(rest, inner);
  const argument = command.registeredArguments[given] ?? command.registeredArguments.find(({ variadic }) => variadic);
  const choices = argument?.argChoices ?? (given === 0 ? FIRST_ARGUMENTS[command.name()] : undefined);
  const fits = argument !== undefined && (isPlaceholder(word) || (choices?.includes(word) ?? true));
  return fits || word === "…" ? unknownIn(rest, command, given + 1) : [word];
}

/** The calls in a line: behind `sealwatch`, or without that word if a subcommand and a flag show what is meant. */
function callsIn(line: string): readonly (readonly string[])[] {
  const isShort = line.includes(" --") && program.commands.some((each) => line.startsWith(`${each.name()} `));
  const calls = allOf(isShort ? `sealwatch ${line}` : line, /(?<=(?:^|\| |\(|-- | {2})sealwatch )[^|>);&]+/gu);
  return calls.map((call) => allOf(call, /"[^"]*"|\S+/gu));
}

describe("a command of sealwatch that a Markdown file names", () => {
  it.each([
    ["sealwatch stats", "stats"],
    ["sealwatch status --follow", "--follow"],
    ["doctor --harden", "--harden"],
    ["cat a | sealwatch snapshot inspect - b", "b"],
    ["sealwatch policy everything > all.hcl", "everything"],
    ["sealwatch run sealed-nodes cluster=prod", "sealed-nodes"],
    ["sealwatch slack manifest --mode rtm", "rtm"],
  ])("is refused if it reads `%s`", (line, unknown) => {
    expect(callsIn(line).flatMap((words) => unknownIn(words))).toEqual([unknown]);
  });

  it("has only subcommands, options and choices that the program has", () => {
    const crontabs = blocks.flatMap(({ file, block }) =>
      allOf(block, /(?<=^[\d*]+(?: [\d*]+){4} +\w+ +)sealwatch .*/gmu).map((line) => ({ file, line })),
    );
    const named = [...everywhere, ...crontabs];

    expect(named.flatMap(({ line }) => callsIn(line)).length).toBeGreaterThan(150);
    expect(faultsIn(named, (line) => callsIn(line).flatMap((words) => unknownIn(words)))).toEqual([]);
  });

  it("has every option that stands alone in prose, but for those of other programs", () => {
    const ours = new Set(below(program).flatMap((command) => optionsOf(command).map(({ long }) => long)));
    const named = new Set(codeSpans.flatMap(({ line }) => /^--[\w.-]+/u.exec(line)?.[0] ?? []));

    expect([...named].filter((option) => !ours.has(option)).sort()).toEqual([
      "--both-products", // npm run test:all
      "--cluster.peer", // Alertmanager
      "--force", // kubectl
      "--fresh", // npm run test:all
      "--install-links", // npm
      "--ipc", // docker
      "--kubelet-certificate-authority", // kube-apiserver
      "--oidc-email-claim", // oauth2-proxy
      "--skip-auth-route", // oauth2-proxy
    ]);
  });
});

describe("a command for contributors that a Markdown file names", () => {
  it("selects test files with each of its paths", () => {
    const tests = files.filter((file) => /^test\/.*\.test\.ts$/u.test(file));
    const pathsIn = (line: string) =>
      (/(?<=npm (?:test|run test:(?:all|core|soak)) -- )[^-].*?(?= -|$)/u.exec(line)?.[0].split(" ") ?? []).filter(
        (path) => !isPlaceholder(path),
      );
    const selectsNothing = (line: string) => {
      const tier = /test:(?<tier>all|core|soak)/u.exec(line)?.groups?.["tier"] ?? "unit";
      const isInTier = (file: string) => tier === "all" || tierOf(file) === tier;
      return pathsIn(line).filter((path) => !tests.some((file) => isInTier(file) && new RegExp(path, "u").test(file)));
    };

    expect(everywhere.flatMap(({ line }) => pathsIn(line)).length).toBeGreaterThan(20);
    expect(faultsIn(everywhere, selectsNothing)).toEqual([]);
  });

  it("starts only scripts that are there", () => {
    const scriptsIn = (line: string) => [
      ...allOf(line, /(?<=^(?:node|python3) )(?:src|test|\.ci)\/\S+/gu),
      ...allOf(line, /(?<=^npm run bench -- )[a-z-]+/gu).map((name) => `test/system/bench/${name}.ts`),
    ];

    expect(everywhere.flatMap(({ line }) => scriptsIn(line)).length).toBeGreaterThan(5);
    expect(faultsIn(everywhere, (line) => scriptsIn(line).filter((path) => !files.includes(path)))).toEqual([]);
  });
});
