import type { Member } from "../facts/members.ts";

/**
 * The `raft/peers.json` for these survivors. A blank is invalid JSON on purpose: Vault would accept any valid
 * placeholder as a node id, and then no node could lead.
 */
export function toPeersJson(names: readonly string[], members: readonly Member[]): string {
  const lines = names.map((name) => {
    const member = members.find((each) => each.node === name);
    if (member === undefined)
      return `  {"id":<node_id of ${name}>,"address":<cluster_addr of ${name}>,"non_voter":false}`;
    return `  ${JSON.stringify({ id: member.id, address: member.address, non_voter: false })}`;
  });
  return `[\n${lines.join(",\n")}\n]`;
}
