import type { FoundProblem } from "./judge.ts";
import type { Remedy } from "./problem.ts";

type Forbidding = Pick<FoundProblem, "forbids" | "forbidsAt" | "node">;

const ACTS: Readonly<Record<Remedy, (target: string) => string>> = {
  "step-down": () => "force a step-down",
  restart: (target) => `restart ${target}`,
  remove: (target) => `remove ${target} from raft`,
  "peers.json": () => "use `peers.json`",
  sighup: (target) => `send SIGHUP to ${target}`,
  unseal: (target) => `unseal ${target}`,
};

/** "Do not restart another node: …". Each act is named once, and acts with the same reason share a sentence. */
export function prohibitions(problems: readonly Forbidding[]): readonly string[] {
  const all = problems.flatMap((problem) =>
    problem.forbids.map(({ remedy, why }) => ({ act: ACTS[remedy](targetOf(problem)), why })),
  );
  const distinct = all.filter((each) => each === all.find(({ act }) => act === each.act));
  return [...Map.groupBy(distinct, ({ why }) => why)].map(
    ([why, acts]) => `Do not ${acts.map(({ act }) => act).join(" or ")}: ${why}.`,
  );
}

function targetOf({ node, forbidsAt }: Forbidding): string {
  if (forbidsAt === "others") return "another node";
  return node === undefined || forbidsAt === "every-node" ? "any node" : node;
}
