import { expect, it } from "@jest/globals";
import { actions, checks } from "../../../src/actions/registry.ts";
import { compileRunbook } from "../../../src/runbook/compile.ts";
import { RUNBOOKS } from "../../support/results/subjects.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { commandsIn } from "./drills/printed-commands.ts";

const books = Object.fromEntries(RUNBOOKS.map((id) => [id, readShipped(id).runbook]));

it.each(RUNBOOKS)("%s puts no list into a command, where it would become one argument", (id) => {
  const { compiled } = compileRunbook(books[id], { checks, actions }, books);
  const commands = [...compiled.steps.values()].flatMap((step) => step.commands?.chains.flat() ?? []);
  const lists = commands.filter(({ template }) => template.parts.some((part) => /^(?:list|dyn)/u.test(part.type)));

  expect(lists.map(({ template }) => template.text)).toEqual([]);
});

it.each(RUNBOOKS)("%s checks that the file is new before each command that writes a backup", (id) => {
  const backups = commandsIn(books[id].steps).filter((line) => /(?:raft|consul) snapshot save|pg_dump/u.test(line));

  expect(backups.filter((line) => !line.startsWith("${newFileCommand("))).toEqual([]);
});
