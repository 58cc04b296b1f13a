import { shortList } from "../../lib/short-list.ts";
import { defineProblem } from "../evaluation/problem.ts";

const MAX_NAMED = 5;

/** Unsealing the nodes does not unseal a namespace that has its own key shares. */
export const sealedNamespace = defineProblem({
  name: "sealed-namespace",
  severity: "critical",
  traits: { affectsRequests: true },
  says: "A namespace of {cluster} is sealed, so every request to that namespace fails.",
  helps:
    "Ask its owner whether it was sealed on purpose. To unseal it, each of its key holders runs `bao namespace unseal NAME`, with `-namespace=PARENT` before a nested one's name.<shamir> The cluster's own key shares do not fit.</shamir>",
  alert: "VaultNamespaceSealed",
  // A new namespace is sealed until its key holders have entered their shares.
  settlesMs: 120_000,
  needs: ["namespaces"],
  find: ({ namespaces }) => {
    const names = namespaces.all
      .filter(({ isSealed }) => isSealed === true)
      .map(({ path }) => path.slice(0, -1))
      .toSorted();
    return names.length === 0 ? [] : [{ detail: shortList(names, MAX_NAMED) }];
  },
});
