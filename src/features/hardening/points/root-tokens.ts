import { shellWord } from "../../../lib/shell-word.ts";
import {
  bad,
  counted,
  good,
  listed,
  MAX_NAMED,
  binaryOf,
  unknown,
  type HardeningPoint,
  type FixStep,
} from "../point.ts";
import type { RootToken } from "../read.ts";

/** No token has the policy `root`, not even one that will expire. */
export const rootTokens: HardeningPoint = {
  name: "root-tokens",
  evaluate: (evidence) => {
    if ("why" in evidence.rootTokens) return unknown(evidence.rootTokens.why);
    const { listed: all, read, found, cutShort } = evidence.rootTokens.value;
    const among = cutShort === undefined ? counted(read, "token") : `${read} of ${all} tokens`;
    const rest = cutShort === undefined ? "" : `; the others were not read: ${cutShort}`;
    if (found.length === 0) return (cutShort === undefined ? good : unknown)(`no root token among ${among}${rest}`);
    const seen = `${counted(found.length, "root token")} among ${among}: ${listed(found.map(describe))}${rest}`;
    return bad(seen, fixSteps(binaryOf(evidence), found.slice(0, MAX_NAMED)));
  },
};

function describe({ accessorStart, path, expires }: RootToken): string {
  return `accessor ${accessorStart}… (from ${path}, ${expires === "" ? "never expires" : `expires ${expires}`})`;
}

function fixSteps(binary: string, tokens: readonly RootToken[]): readonly FixStep[] {
  const patterns = tokens.map(({ accessorStart }) => `-e ${shellWord(`^${accessorStart}`)}`).join(" ");
  return [
    {
      text: "First prove that an administrator can log in without it. The runbook break-glass-root makes a new one, but on Vault 2 and OpenBao that takes a valid token besides the key shares.",
    },
    {
      text: "Every token that it created IS REVOKED WITH IT, with its leases, unless it is an orphan. Replace those first; sealwatch's own may be one.",
    },
    {
      text: "Then revoke it:",
      command: `${binary} list -format=table auth/token/accessors | grep ${patterns} | xargs -n 1 ${binary} token revoke -accessor`,
    },
  ];
}
