import { ALL_PROBLEMS } from "../../vocabulary/manual-remedy.ts";
import { givenType } from "../compiled.ts";
import type { Rule } from "./rule.ts";

/**
 * A remedy must name its node. Otherwise the guard would mistake the person's own work on that node for a new failure.
 */
export const remedyNode: Rule = {
  name: "remedy-node",
  summary:
    "A `remedy` names no `node` although it needs one, its `node` is neither text nor a list, or it ignores all problems and is no emergency stop.",
  *check({ compilations }) {
    for (const { compiled, at } of compilations) {
      if (compiled.kind !== "manual" || compiled.remedy === undefined) continue;
      const { kind, node, outage, despite } = compiled.remedy;
      const path = [...at, "remedy"];
      if (despite?.includes(ALL_PROBLEMS) === true && (kind !== "stop" || outage !== true))
        yield {
          path: [...path, "despite"],
          message: 'only a stop with "outage: true" may ignore all problems; name them',
        };
      if (node !== undefined) {
        const type = givenType(node);
        if (!/^(?:string|dyn|list)/u.test(type))
          yield {
            path: [...path, "node"],
            message: `"node" must be a name or a list of names, but this gives ${type}`,
          };
      } else if (kind === "peers.json") yield { path, message: 'peers.json needs the survivors under "node"' };
      else if (kind !== "unseal" && kind !== "discard" && outage !== true)
        yield { path, message: `${kind} needs its "node", or "outage: true" if the whole cluster is meant to go down` };
    }
  },
};
