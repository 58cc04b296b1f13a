import { readdir } from "node:fs/promises";
import type { Command } from "commander";
import type { Config } from "../config/schema.ts";
import { builtinRunbooks } from "../runbook/catalog/layout.ts";
import { defaultConfigFile } from "./options.ts";
import type { Env } from "./settings.ts";

/** Each script calls `sealwatch complete`, so it stays right after an upgrade. Without a suggestion, the shell offers files. */
export const COMPLETION_SCRIPTS: Readonly<Record<string, string>> = {
  bash: `_sealwatch() {
  local line=\${COMP_LINE:0:COMP_POINT} words
  read -ra words <<<"$line"
  [[ $line == *' ' ]] && words+=('')
  mapfile -t COMPREPLY < <(sealwatch complete -- "\${words[@]:1}" 2>/dev/null)
  # Bash ends a word at "=", and replaces only what follows it.
  [[ \${words[-1]} == *=* ]] && COMPREPLY=("\${COMPREPLY[@]#*=}")
  [[ \${COMPREPLY[0]} == *= ]] && compopt -o nospace 2>/dev/null
  return 0
}
complete -o default -F _sealwatch sealwatch
`,
  zsh: `#compdef sealwatch
_sealwatch() {
  local -a offers
  offers=(\${(f)"$(sealwatch complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  (( $#offers )) || { _files; return }
  compadd -S '' -- \${(M)offers:#*=}
  compadd -- \${offers:#*=}
}
if [[ $funcstack[1] == _sealwatch ]]; then _sealwatch; else compdef _sealwatch sealwatch; fi
`,
  fish: `function __sealwatch_offers
  set -l word (commandline -ct)
  sealwatch complete -- (commandline -opc)[2..] "$word" 2>/dev/null; or __fish_complete_path "$word"
end
complete -c sealwatch -f -a '(__sealwatch_offers)'
`,
};

/** The completions of the last word. It reads files only: it contacts no server and opens no store. */
export async function complete(program: Command, typed: readonly string[], env: Env): Promise<readonly string[]> {
  const word = typed.at(-1) ?? "";
  const { command, given, option } = walk(program, typed.slice(0, -1));
  const config =
    typed[typed.findLastIndex((each) => each === "-c" || each === "--config") + 1 || typed.length] ??
    defaultConfigFile(env);
  const offers = async (): Promise<readonly string[]> => {
    const names = { config, env, word };
    if (option !== undefined)
      return option.argChoices ?? (option.long === "--cluster" ? await namesFor("cluster", given, names) : []);
    const help = command.createHelp();
    if (word.startsWith("-")) return help.visibleOptions(command).flatMap(({ long }) => long ?? []);
    const argument =
      command.registeredArguments[given.length] ?? command.registeredArguments.find(({ variadic }) => variadic);
    const commands = given.length === 0 ? help.visibleCommands(command).map((each) => each.name()) : [];
    return [...commands, ...(argument?.argChoices ?? (await namesFor(argument?.name(), given, names)))];
  };
  return (await offers()).filter((offer) => offer.startsWith(word));
}

/** The subcommand that the words name, its arguments so far, and the option that waits for its value. */
function walk(program: Command, words: readonly string[]) {
  let command = program;
  let option: Command["options"][number] | undefined;
  const given: string[] = [];
  for (const word of words) {
    const inner = given.length === 0 ? command.commands.find((each) => each.name() === word) : undefined;
    if (option !== undefined) option = undefined;
    else if (word.startsWith("-"))
      option = command.options.find(({ long, short, required }) => required && [long, short].includes(word));
    else if (inner === undefined) given.push(word);
    else command = inner;
  }
  return { command, given, option };
}

type Names = { readonly config: string; readonly env: Env; readonly word: string };

async function namesFor(
  argument: string | undefined,
  given: readonly string[],
  { config: file, env, word }: Names,
): Promise<readonly string[]> {
  if (argument !== "cluster" && argument !== "runbook" && argument !== "inputs") return [];
  const loading = await (await import("../config/load.ts")).loadConfig({ file, env });
  const config = loading.ok ? loading.config : loading.rest?.config;
  if (argument === "cluster") return config?.clusters.map(({ name }) => name) ?? [];
  return argument === "runbook" ? await runbookIds(config) : await inputsOf(config, given, word);
}

async function runbookIds(config: Config | undefined): Promise<readonly string[]> {
  const { directory = builtinRunbooks, directories = [] } = config?.runbooks ?? {};
  const files = await Promise.all(
    [directory, ...directories].map(async (folder) => await readdir(folder).catch(() => [])),
  );
  return [...new Set(files.flat().flatMap((name) => /^[a-z0-9-]+(?=[.]yaml$)/u.exec(name)?.[0] ?? []))];
}

/** `given` is the runbook's id and the inputs that were typed already. */
async function inputsOf(
  config: Config | undefined,
  given: readonly string[],
  word: string,
): Promise<readonly string[]> {
  const clusters = config?.clusters ?? [];
  const [id = ""] = given;
  const settings = { config: config ?? { runbooks: {}, calls: [], access: { groups: [] } } };
  const runbook = (await (await import("../app/load-settings.ts")).loadRunbook(settings, id)).runbooks.get(id)?.runbook;
  const chosen = clusters.filter(({ name }) => given.some((each) => each.endsWith(`=${name}`)));
  const nodes = (chosen.length > 0 ? chosen : clusters).flatMap((cluster) => cluster.nodes.map(({ name }) => name));
  return Object.entries(runbook?.inputs ?? {}).flatMap(([name, input]) => {
    if (!word.includes("=")) return given.some((each) => each.startsWith(`${name}=`)) ? [] : [`${name}=`];
    const known: Readonly<Record<string, readonly string[]>> = {
      cluster: clusters.map((each) => each.name),
      node: nodes,
      bool: ["yes", "no"],
    };
    return (input.type === "enum" ? input.options : (known[input.type] ?? [])).map((value) => `${name}=${value}`);
  });
}
