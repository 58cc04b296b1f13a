import { changesBlocks } from "../render/changes.ts";
import { textContent } from "../render/content.ts";
import { didYouMean, findCluster, names, type Subcommand } from "./subcommand.ts";

export const changes: Subcommand = {
  usage: "changes [cluster] [words]",
  summary: "recent administrative writes and security events, from the audit log",
  open: false,
  handle: async ({ clusters, insight, externalUrl }, { words: typed }) => {
    const [first = "", ...rest] = typed;
    const known = clusters.map(({ name }) => name);
    const named = findCluster(clusters, first)?.name;
    const cluster = named ?? (known.length === 1 ? known[0] : undefined);
    if (cluster === undefined)
      return textContent(`Name a cluster first.${didYouMean(first, known, `Known: ${names(known)}.`)}`);
    const words = named === undefined ? typed : rest;
    return {
      text: "Recent changes",
      blocks: changesBlocks(await insight.cluster(cluster), { cluster, words, externalUrl }),
    };
  },
};
