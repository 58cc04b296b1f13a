/* Alice, Bob and Carol, each at a terminal outside the cluster, with the token that `init` made. */
import assert from "node:assert/strict";
import { printedByInit } from "./install.ts";
import { unseal, untilAllVote } from "./servers.ts";
import { attend, portForward, shell, type Reaction } from "./shell.ts";

const terminalOf = (person: string): string =>
  `env SEALWATCH_SERVER=http://127.0.0.1:9410 SEALWATCH_ID_TOKEN_FILE=secrets/${person}.token`;

export const asAlice = async (line: string): Promise<string> => await shell(`${terminalOf("alice")} ${line}`);

export const answers = (value: () => string): Reaction => [
  /(sealwatch answer \S+ VALUE(?: --prompt \S+)?)/u,
  async (command) => await asAlice(command.replace("VALUE", value())),
];

/** Alice carries a runbook to its end, and the others approve. Returns what her terminal showed. */
export async function carryOut(runbook: string, more: readonly Reaction[]): Promise<string> {
  using _forward = await portForward(await printedByInit("port-forward"));
  let approvers: readonly string[] = [];
  const approve = async (command: string): Promise<void> => {
    for (const person of approvers) await shell(`${terminalOf(person)} ${command} --phrase prod`);
  };
  const shown = await attend(`${terminalOf("alice")} sealwatch run ${runbook}`, [
    ...more,
    [/needs (\d) approval/u, async (count) => (approvers = ["bob", "carol"].slice(0, Number(count)))],
    [/^ +(sealwatch approve .*)/u, approve],
    [/\$ (kubectl exec -it .* unseal)/u, unseal],
    // `get pod` fails while that pod is being replaced.
    [/\$ (kubectl (?:logs|get) (?!pod ).*)/u, shell],
    [/(sealwatch confirm \S+(?: --prompt \S+)?)/u, asAlice],
    [/sealwatch retry /u, async () => assert.fail("a step has failed")],
  ]);
  assert.match(shown, /^RESOLVED/mu);
  assert.doesNotMatch(shown, /hmac-sha256:/u, "the run quotes audit records");
  await untilAllVote();
  return shown;
}
