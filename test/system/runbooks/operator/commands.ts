import { readFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { transitKeyName } from "../../../support/seals.ts";
import { configFile } from "../../../../src/demo/openbao/server-node.ts";
import { fillIn } from "../drills/printed-commands.ts";
import type { Environment } from "./environment.ts";
import type { CommandOptions } from "./hosts.ts";
import type { Screen } from "./phone.ts";

/** Runs a screen's commands in order, and returns whether all succeeded. `afterEach` may end it early with false. */
export type CommandRunner = (screen: Screen, afterEach?: (line: string) => Promise<boolean>) => Promise<boolean>;

/** Matches a placeholder in a command, but not a shell variable or a template of `mktemp`. */
const PLACEHOLDER = /(?<![\w$%{-])[A-Z][A-Z_]{2,}(?![\w=])|<[^\s<>][^<>]*>/gu;

/** A person needs at least this long to fetch a key share, in which an empty node finds its cluster. */
const KEY_HOLDER_DELAY_MS = 2000;
const THRESHOLD = 2;

/** Without raft's ids, `init` names a node by its address. */
const nameWithoutRaft = (address: string): string => new URL(address).host;

export function nodesIn({ cluster }: Environment, text: string): readonly OpenBaoNode[] {
  return cluster.nodes.filter(({ name, address }) => text.includes(name) || text.includes(nameWithoutRaft(address)));
}

/** The nodes of the title, or else of the first sentence that names any and is no prohibition. */
export function hostsOf(environment: Environment, { title, text }: Screen): readonly OpenBaoNode[] {
  for (const sentence of [title.replace(/ without .*/u, ""), ...instructionsIn(text)]) {
    const named = nodesIn(environment, sentence);
    if (named.length > 0) return named;
    if (/\b(?:every|each|all) (?:node|host)|of the nodes/iu.test(sentence)) return environment.cluster.nodes;
  }
  return [];
}

/** The sentences that are no prohibitions. */
export function instructionsIn(text: string): readonly string[] {
  return text
    .replaceAll("*", "")
    .split(/(?<=[.?])\s+|\n/u)
    .filter((sentence) => !/^\W*(?:Do not|Never|Not now)\b/u.test(sentence));
}

export function createCommandRunner(environment: Environment): CommandRunner {
  const { cluster, hosts, transcript } = environment;
  let temporaryToken: string | undefined;
  return async (screen, afterEach) => {
    let shares = cluster.unsealKeys.slice(0, THRESHOLD);
    const run = async (node: OpenBaoNode, line: string, options: CommandOptions): Promise<boolean> => {
      const { code, printed } = await hosts.run(node, line, options);
      const isInit = code === 0 && line.includes(" operator init ");
      if (isInit) {
        shares = printed.match(/(?<=Unseal Key \d: )[\w+/=]+/gu) ?? [];
        temporaryToken = /Root Token: ([\w.-]+)/u.exec(printed)?.[1];
      }
      const shown = printed.match(/^(?:Sealed|Unseal Progress) .*/gmu) ?? printed.split("\n").slice(-8);
      transcript.add(`${node.name}$ ${line} (exit ${code})`, isInit ? "" : shown.join("\n"));
      // `status` exits with 2 for a sealed node.
      return code === 0 || (code === 2 && / status\b/u.test(line));
    };

    await hosts.logIn();
    let [succeeded, hasStarted] = [true, false];
    for (const printed of screen.commands.flatMap((block) => block.split(/(?<![&|\\])\n/u))) {
      const line = await fillPlaceholders(environment, screen, printed);
      const isUnseal = line.includes(" operator unseal");
      if (isUnseal && hasStarted) await delay(KEY_HOLDER_DELAY_MS);
      hasStarted = /systemctl (?:re)?start/u.test(line);
      const runOn = async (node: OpenBaoNode): Promise<boolean> => {
        const token = line.includes("/encrypt/")
          ? /token = "(.+)"/u.exec(await readFile(configFile(node.directory), "utf8"))?.[1]
          : undefined;
        for (const secret of isUnseal ? shares : [temporaryToken])
          if (!(await run(node, line, { secret, token }))) return false;
        return true;
      };
      if ((await Promise.all(hostsFor(environment, screen, line).map(runOn))).includes(false)) succeeded = false;
      if ((await afterEach?.(line)) === false) break;
    }
    return succeeded;
  };
}

function hostsFor(environment: Environment, screen: Screen, line: string): readonly OpenBaoNode[] {
  if (/^sealwatch |^(?:\{ test .*\} && )?(?:vault|bao) .*-address=/u.test(line))
    return environment.cluster.nodes.slice(0, 1);
  const named = hostsOf(environment, screen);
  if (named.length === 0) throw new Error(`"${screen.title}" does not say on which host to run: ${line}`);
  return named;
}

/** Only commands that change nothing may have placeholders, and the screen or its help must explain them. */
async function fillPlaceholders({ cluster, kms, phone }: Environment, screen: Screen, line: string): Promise<string> {
  if (line.match(PLACEHOLDER) === null) return line;
  if (line.startsWith("nc ") && screen.text.includes("OTHER_NODE is")) return fillIn(line, { OTHER_NODE: "127.0.0.1" });
  if (line.startsWith("df ") && screen.text.includes("RAFT_PATH is")) return fillIn(line, { RAFT_PATH: "." });
  const stanza = /`seal[^`]*` stanza/u;
  const isExplained = stanza.test(screen.text) || stanza.test((await phone.press(screen, "Not working?")) ?? "");
  const address = kms?.nodes[0]?.address;
  const filled =
    isExplained && address !== undefined
      ? fillIn(line, { KMS_ADDRESS: address, KEY: transitKeyName(cluster.name) })
      : line;
  const left = filled.match(PLACEHOLDER);
  if (left !== null) throw new Error(`"${screen.title}" has the unexplained placeholder ${left.join(", ")}: ${line}`);
  return filled;
}
