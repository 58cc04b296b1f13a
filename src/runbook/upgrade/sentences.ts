import { writeAll, type Claim } from "./conditions.ts";
import { splitIntoSentences, standsAlone } from "./split-sentences.ts";
import { assume, countChoices, isChoice, writeTemplate, type Piece } from "./pieces.ts";

/** A sentence or a command as it is written in a list. */
export type Item = string | Readonly<Record<string, string>>;

/** A sentence is repeated for each combination of its conditions, at most this often. More would be unreadable. */
export const MAX_VERSIONS = 8;

/** Far more than a text needs that stays within `MAX_VERSIONS`. It ends the search in one that does not. */
const MAX_SPLITS = 500;

/** A list of sentences, or one string if no condition is left. Undefined if a sentence has too many versions. */
export function toSentences(text: readonly Piece[]): string | readonly Item[] | undefined {
  if (!text.some(isChoice)) return writeTemplate(text);
  const chains = unlessTooMany(() => joinPlain(chainsOf(withoutLastBreak(text), AS_TEXT, { splits: 0 })));
  const items = chains?.flatMap((chain, index) => itemsOf(index === chains.length - 1 ? trimmed(chain) : chain, "say"));
  const [only] = items ?? [];
  return items?.length === 1 && typeof only === "string" ? only : items;
}

/** The items that replace one command. Undefined if it has too many versions. */
export function toCommands(command: readonly Piece[]): readonly Item[] | undefined {
  return unlessTooMany(() => chainsOf(command, AS_COMMAND, { splits: 0 }))?.flatMap((chain) => itemsOf(chain, "run"));
}

/** The first version whose claims all hold is said. One without claims is the `else`, or a plain sentence. */
type Chain = readonly Version[];
type Version = { readonly claims: readonly Claim[]; readonly text: string };

type ItemStyle = {
  readonly cut: (pieces: readonly Piece[]) => readonly (readonly Piece[])[];
  readonly tidy: (text: string) => string;
};

const AS_COMMAND: ItemStyle = { cut: (pieces) => [pieces], tidy: (text) => text };
const AS_TEXT: ItemStyle = {
  cut: splitIntoSentences,
  tidy: (text) => {
    const content = text.trim();
    const breaks = text.slice(text.trimEnd().length).replaceAll(/[^\n]/gu, "");
    return content === "" ? "" : content + breaks;
  },
};

class TooManyVersions extends Error {}

function unlessTooMany(translate: () => readonly Chain[]): readonly Chain[] | undefined {
  try {
    return translate();
  } catch (error) {
    if (error instanceof TooManyVersions) return undefined;
    throw error;
  }
}

function chainsOf(pieces: readonly Piece[], manner: ItemStyle, spent: { splits: number }): readonly Chain[] {
  return manner.cut(pieces).flatMap((sentence) => {
    const choice = sentence.find(isChoice);
    if (choice === undefined) {
      const text = manner.tidy(writeTemplate(sentence));
      return text === "" ? [] : [[{ claims: [], text }]];
    }
    if (++spent.splits > MAX_SPLITS) throw new TooManyVersions();
    const { condition } = choice;
    const branch = (holds: boolean): readonly Chain[] => {
      const taken = sentence.flatMap((piece) => (piece === choice ? (holds ? choice.yes : choice.no) : [piece]));
      return chainsOf(assume(taken, { condition, holds }), manner, spent);
    };
    const chains = either({ condition, holds: true }, branch(true), branch(false));
    // A row of alternatives has one version more than conditions, however long it is, and multiplies nothing.
    const limit = Math.max(MAX_VERSIONS, countChoices(sentence) + 1);
    if (chains.some((chain) => chain.length > limit)) throw new TooManyVersions();
    return chains;
  });
}

/** Says `yes` if the claim holds, and else `no`. Sentences with which both begin or end are said once. */
function either(claim: Claim, yes: readonly Chain[], no: readonly Chain[]): readonly Chain[] {
  const first = countShared(yes, no);
  const last = countShared(yes.slice(first).toReversed(), no.slice(first).toReversed());
  const ifYes = joinPlain(yes.slice(first, yes.length - last));
  const ifNo = joinPlain(no.slice(first, no.length - last));
  const differing = Array.from({ length: Math.max(ifYes.length, ifNo.length) }, (_, index) => {
    const [ofYes, ofNo] = [ifYes[index] ?? [], ifNo[index] ?? []];
    const alwaysSpeaks = ofYes.at(-1)?.claims.length === 0;
    return [...withClaim(claim, ofYes), ...(alwaysSpeaks ? ofNo : withClaim({ ...claim, holds: false }, ofNo))];
  });
  return [...yes.slice(0, first), ...differing, ...yes.slice(yes.length - last)];
}

function withClaim(claim: Claim, chain: Chain): Chain {
  return chain.map(({ claims, text }) => ({ claims: [claim, ...claims], text }));
}

function countShared(left: readonly Chain[], right: readonly Chain[]): number {
  const written = (chain: Chain = []): string => JSON.stringify(itemsOf(chain, "say"));
  const differs = left.findIndex((chain, index) => written(chain) !== written(right[index]));
  return differs === -1 ? left.length : differs;
}

/** Neighbours without a condition become one item again. */
function joinPlain(chains: readonly Chain[]): readonly Chain[] {
  const joined: Chain[] = [];
  for (const chain of chains) {
    const [before, text] = [plainText(joined.at(-1)), plainText(chain)];
    if (before === undefined || text === undefined || (standsAlone(before) && !text.endsWith("\n"))) joined.push(chain);
    else joined[joined.length - 1] = [{ claims: [], text: `${before}${before.endsWith("\n") ? "" : " "}${text}` }];
  }
  return joined;
}

function plainText([first]: Chain = []): string | undefined {
  return first?.claims.length === 0 ? first.text : undefined;
}

function withoutLastBreak(text: readonly Piece[]): readonly Piece[] {
  return text.map((piece, index) => (index === text.length - 1 && typeof piece === "string" ? piece.trimEnd() : piece));
}

function trimmed(chain: Chain): Chain {
  return chain.map(({ claims, text }) => ({ claims, text: text.trimEnd() }));
}

function itemsOf(chain: Chain, verb: "say" | "run"): readonly Item[] {
  return chain.map(({ claims, text }, index) => {
    if (claims.length === 0) return index === 0 ? text : { else: text };
    return { [index === 0 ? "when" : "elseWhen"]: writeAll(claims), [verb]: text };
  });
}
