import { readFile } from "node:fs/promises";
import { z } from "zod";
import { RaftPath } from "../../config/sections/site.ts";
import { hclTokens, unquote } from "../../lib/hcl.ts";
import { sysConfigState } from "../../vault/endpoints/server.ts";
import type { VaultNode } from "../../vault/node.ts";

type Node = { readonly name: string; readonly address: string; readonly raftNodeId?: string };

/** One node's `storage "raft"` stanza. */
export type RaftStanza = { readonly path: string; readonly node_id?: string | undefined };

const Stanza = z.object({ path: z.string(), node_id: z.string().optional() });
const Reported = z.object({ data: z.object({ storage: z.object({ raft: Stanza }) }) });

/** Only Vault's active node reports it. A local file counts only if it configures one of these nodes. */
export async function readRaftStanza(
  entry: VaultNode,
  nodes: readonly Node[],
  file: string,
): Promise<RaftStanza | undefined> {
  try {
    return (await entry.read({ ...sysConfigState, response: Reported }, { timeoutMs: 5000 })).data.storage.raft;
  } catch {
    return parseRaftStanza(await readFile(file, "utf8").catch(() => ""), nodes);
  }
}

export function parseRaftStanza(text: string, nodes: readonly Node[]): RaftStanza | undefined {
  const tokens = hclTokens(text).map((token) => unquote(token));
  const start = tokens.findIndex((token, at) => token === "raft" && tokens[at - 1] === "storage");
  const valueOf = (key: string, from: number): string | undefined =>
    tokens.find((_token, at) => at > from && tokens[at - 2] === key && tokens[at - 1] === "=");
  const [path, id, api] = [valueOf("path", start), valueOf("node_id", start), valueOf("api_addr", 0)];
  const isOurs = nodes.some(({ name, address, raftNodeId = name }) => raftNodeId === id || address === api);
  return start !== -1 && isOurs && path !== undefined ? { path, node_id: id } : undefined;
}

/** Undefined for a relative path, and for one with a node ID that `{node}` would not give. */
export function raftPathOf({ path, node_id: id }: RaftStanza, nodes: readonly Node[]): string | undefined {
  if (!id || nodes.length === 1) return RaftPath.safeParse(path).data;
  const own = nodes.find(({ name, raftNodeId = name }) => raftNodeId === id)?.name;
  const shared = own === undefined ? path : path.replaceAll(asWord(own), "{node}");
  return asWord(id).test(shared) ? undefined : RaftPath.safeParse(shared).data;
}

function asWord(text: string): RegExp {
  return new RegExp(`(?<![a-zA-Z])${text.replaceAll(/\W/gu, ".")}(?![a-zA-Z\\d])`, "gu");
}
