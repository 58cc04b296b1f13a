import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { shellLines, type Written } from "../repository/markdown-commands.ts";
import { whoRuns } from "../repository/who-runs.ts";
import { describeWith } from "../../support/real.ts";
import { openReaderShell, type CommandResult, type ReaderShell } from "./reader-shell.ts";

/*
 * Gives the shell lines of the Markdown files to a shell, in their order, beside a real Vault.
 * test/system/repository/who-runs.ts lists those that it cannot run.
 */
jest.setTimeout(600_000);

const NEEDS = [
  "vault",
  "openssl",
  "alertmanager",
  "prometheus",
  "promtool",
  "amtool",
  "postgresql",
  "zsh",
  "fish",
] as const;

/** These rightly end with exit code 1 here, and must say this. Every other line must end with 0. */
const FINDS_FAULT: readonly (readonly [line: RegExp, says: RegExp])[] = [
  [/^sealwatch doctor --hardening /u, /BAD +auto-unseal/u],
  [/^sealwatch run rebuild-from-snapshot /u, /Do not rebuild/u],
  [/^sealwatch why --policies /u, /No rule matches/u],
  [/^sealwatch why\b/u, /No audit log is connected/u],
  // The shortened chaos run starts all servers and checks them, but has no time to inject a fault.
  [/^npm run chaos /u, /0 faults, .*nothing was proven/su],
];

/** These commands run until Ctrl-C. The test sends it once they have printed this text. */
const GOES_ON: readonly (readonly [line: RegExp, says: RegExp])[] = [
  [/^sealwatch serve /u, /sealwatch listens on/u],
  [/^sealwatch status --watch/u, /vault-2/u],
];

const saysOf = (list: typeof GOES_ON, line: string): RegExp | undefined => list.find(([form]) => form.test(line))?.[1];

describeWith(NEEDS, "the commands of the manuals", () => {
  let shell: ReaderShell;
  beforeAll(async () => {
    shell = await openReaderShell();
  });
  afterAll(async () => await shell[Symbol.asyncDispose]());

  it.each(shellLines.filter(({ line, file }) => whoRuns(line, file) === "documented-commands"))(
    "$file: $line",
    async (written) => {
      const how = { cwd: folderOf(written), until: saysOf(GOES_ON, written.line) };

      const result = await shell.run(await fill(shorten(written.line)), how);

      expect(evaluate(written.line, result)).toBe("it works");
    },
  );

  function folderOf({ file, line }: Written): string | undefined {
    if (file.startsWith("docs/examples/")) return join(shell.checkout, dirname(file));
    return line.startsWith("npm ") ? shell.checkout : undefined;
  }

  /** Fills in placeholders as a reader would. The node is a standby, so that no run waits for an approver. */
  async function fill(line: string): Promise<string> {
    const first = async (command: string, form: RegExp) => form.exec((await shell.run(command)).said)?.[0] ?? "none";
    if (line.endsWith(" RUN")) return line.replace("RUN", await first("sealwatch runs", /run-\w+/u));
    if (line.endsWith(" ID"))
      return line.replace("ID", await first("sealwatch silence list --json", /[\da-f]{8}-[\da-f-]{27}/u));
    if (line.includes(" NAME "))
      return `rm -f prod.snap; ${line.replace("NAME", await first("ls offsite", /prod-\S+\.snap/u))}`;
    // In a root folder of its own, so that the machine gets no account.
    if (line.startsWith("useradd "))
      return `mkdir -p root/etc && touch root/etc/{passwd,group} && /usr/sbin/${line} --prefix "$PWD/root" && grep ^sealwatch: root/etc/passwd`;
    if (line.includes("completion ")) return inItsShell(line);
    if (!line.includes("free-a-node")) return line;
    const active = await shell.vault.activeNode();
    return line.replace("vault-0", shell.vault.nodes.find(({ name }) => name !== active.name)?.name ?? "");
  }
});

function shorten(line: string): string {
  return line
    .replace(/--minutes \d+/u, "--minutes 0.000001")
    .replace(/--inputs \d+/u, "--inputs 100 --seed 1")
    .replace(/^npm run bench$/u, "npm run bench -- refuse")
    .replace(/^npm run test:all .*/u, "$& --listTests | grep slow.test.ts");
}

/** `source` also takes an empty script, so each shell is asked whether it completes sealwatch now. */
function inItsShell(line: string): string {
  if (line.includes("zsh")) return `zsh -c 'autoload compinit; compinit -u; ${line} && [[ -n $_comps[sealwatch] ]]'`;
  if (line.includes("fish")) return `fish -c '${line}; and complete -C "sealwatch sil" | grep silence'`;
  return `${line} && complete -p sealwatch`;
}

function evaluate(line: string, { code, said }: CommandResult): string {
  const fault = saysOf(FINDS_FAULT, line);
  const works = fault === undefined ? code === 0 : code === 1 && fault.test(said);
  return works ? "it works" : `exit code ${code}: ${said}`;
}
