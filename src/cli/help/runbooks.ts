import type { HelpTexts } from "./command-help.ts";

export const RUNBOOK_HELP: HelpTexts = {
  runbook: {
    description: `Finds, shows, writes and tests runbooks. A runbook is a procedure in a YAML file. These commands
      never contact a cluster. To start a runbook, use \`sealwatch run\`.`,
  },
  "runbook list": {
    summary: "List or search the runbooks.",
    description: `Lists the id and the title of each runbook. Use it to find the runbook to start with
      \`sealwatch run\`.

      The exit code is 1 if no runbook matches.`,
    arguments: { words: "List only the runbooks that match these words." },
    examples: ["sealwatch runbook list leader loss"],
  },
  "runbook show": {
    summary: "Print a runbook as a procedure that you can read.",
    description: `Prints a runbook's steps with their commands, and lists what sealwatch may change. Use it to review
      a runbook, or to follow it by hand. It does not start the runbook.`,
    arguments: { "id-or-file": "The runbook's id, or the path of its YAML file." },
  },
  "runbook new": {
    summary: "Write a new runbook and its test.",
    description: `Asks a few questions, and writes a new runbook and its test. Options answer those questions in
      advance. The command never overwrites a file.`,
    arguments: { id: "The new runbook's id, which is also the name of its file." },
  },
  "runbook lint": {
    summary: "Check runbook files for mistakes.",
    description: `Checks runbook files for mistakes, and prints the line and column of each mistake. Use it after an
      edit, or in CI. It changes no file.

      The exit code is 2 if there is a mistake.`,
    arguments: { paths: "Runbook files or directories. Default: the runbooks that come with sealwatch." },
  },
  "runbook test": {
    summary: "Test runbooks against a simulated cluster.",
    description: `Runs the tests in NAME.test.yaml files against a simulated cluster. Use it after an edit, or in CI.
      It contacts no real cluster.

      The exit code is 1 if a test fails.`,
    arguments: { paths: "Test files, runbook files or directories. Default: the runbooks that come with sealwatch." },
  },
};
