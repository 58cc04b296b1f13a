import { isTypo } from "../../lib/nearest.ts";
import type { Input } from "../input-schema.ts";
import { termsOf } from "./search.ts";

export type KnownCluster = { readonly name: string; readonly nodes: readonly KnownNode[] };
type KnownNode = { readonly name: string; readonly raftNodeId?: string };

/** A cluster or node that a word stands for. A difference in case does not count as a guess, because phones add capitals. */
export type Target = { readonly kind: "cluster" | "node"; readonly name: string; readonly isGuess: boolean };

export function findTarget(word: string, clusters: readonly KnownCluster[], only?: Target["kind"]): Target | undefined {
  const nodes = new Set(clusters.flatMap((cluster) => cluster.nodes.map(({ name }) => name)));
  const all = [
    ...clusters.map(({ name }) => ({ kind: "cluster" as const, name })),
    ...[...nodes].map((name) => ({ kind: "node" as const, name })),
  ].filter(({ kind }) => only === undefined || kind === only);
  const exact =
    all.find(({ name }) => name === word) ?? all.find(({ name }) => name.toLowerCase() === word.toLowerCase());
  if (exact !== undefined) return { ...exact, isGuess: false };
  const member = only === "cluster" ? undefined : findByRaftId(word, clusters);
  if (member !== undefined) return { kind: "node", name: member.name, isGuess: false };
  if (termsOf(word).length === 0) return undefined;
  const [near, rival] =
    [isSameHost, resembles]
      .map((fits) => all.filter(({ name }) => fits(word, name)))
      .find(({ length }) => length > 0) ?? [];
  return near === undefined || rival !== undefined ? undefined : { ...near, isGuess: true };
}

/** Only if neither the id nor the name could mean a node of another cluster. */
function findByRaftId(word: string, clusters: readonly KnownCluster[]): KnownNode | undefined {
  const nodes = clusters.flatMap((cluster) => cluster.nodes);
  const found = nodes.find(({ raftNodeId }) => raftNodeId === word);
  const alike = nodes.filter(({ name, raftNodeId }) => raftNodeId === word || name === found?.name);
  return alike.length === 1 ? found : undefined;
}

/** Without punctuation, and without the scheme, domain and port of an address. */
function hostOf(text: string): string {
  return text
    .toLowerCase()
    .replace(/^https?:\/\//u, "")
    .replace(/(?:[.][a-z]|:\d).*/u, "")
    .replaceAll(/[^\p{L}\p{N}]/gu, "");
}

function isSameHost(word: string, name: string): boolean {
  return hostOf(word) === hostOf(name);
}

/** `production` and `pord` resemble `prod`. Another number or suffix is another machine: `vault-3`, `prod-eu`. */
function resembles(word: string, name: string): boolean {
  const [typed, known] = [hostOf(word), hostOf(name)];
  const suffix = (text: string): string => /-(\p{L}{1,3})$/u.exec(text.toLowerCase())?.[1] ?? "";
  if (typed.replaceAll(/\D/gu, "") !== known.replaceAll(/\D/gu, "") || suffix(word) !== suffix(name)) return false;
  const isPrefix = known.startsWith(typed) || (typed.startsWith(known) && !word.includes("-"));
  return isTypo(typed, known) || (isPrefix && Math.min(typed.length, known.length) >= 3);
}

/** A text that alerts fill with a node's name takes a node too. */
export function takes({ type, label }: Input, kind: Target["kind"]): boolean {
  return type === kind || (type === "string" && label === `vault_${kind}`);
}

/** The inputs that point a runbook at the cluster and node of a problem. */
export function inputsFor(
  inputs: Readonly<Record<string, Input>>,
  location: Readonly<Record<Target["kind"], string | undefined>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    (["cluster", "node"] as const).flatMap((kind) => {
      const [name] = Object.entries(inputs).find(([, input]) => takes(input, kind)) ?? [];
      return name === undefined || location[kind] === undefined ? [] : [[name, location[kind]]];
    }),
  );
}
