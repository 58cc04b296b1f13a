import { REMEDIES, type ForbiddableRemedy } from "../../vocabulary/remedy.ts";
import type { FoundProblem } from "../evaluation/evaluation.ts";

type ProblemProhibitions = Pick<FoundProblem, "forbids" | "forbidsAt" | "forbidsOn" | "node" | "exempt">;

/** Returns a phrase such as "restart vault-0". */
function describeRemedy(remedy: ForbiddableRemedy, target: string): string {
  return REMEDIES[remedy].act(target) + (remedy === "start" ? " with old data" : "");
}

/** A problem's prohibitions. `except` is empty, or names the nodes whose own fix is a restart. */
export function bansOf(
  problem: ProblemProhibitions,
): readonly { remedy: ForbiddableRemedy; why: string; except: string }[] {
  const { forbids, exempt = [], forbidsOn: node = problem.node } = problem;
  return forbids.flatMap((ban) => {
    if (ban.remedy !== "restart" || exempt.length === 0) return [{ ...ban, except: "" }];
    return targetOf(problem) === node ? [] : [{ ...ban, except: ` except ${exempt.join(", ")}` }];
  });
}

export type Prohibition = {
  readonly remedies: readonly ForbiddableRemedy[];
  /** A phrase such as "restart another node". */
  readonly acts: string;
  readonly why: string;
};

/** Returns sentences such as "Do not restart another node: …". */
export function prohibitions(problems: readonly ProblemProhibitions[]): readonly string[] {
  return listProhibitions(problems).map(({ acts, why }) => `Do not ${acts}: ${why}.`);
}

/** Names each forbidden action once. Actions with the same reason share one prohibition. */
export function listProhibitions(problems: readonly ProblemProhibitions[]): readonly Prohibition[] {
  const all = problems.flatMap((problem) =>
    bansOf(problem).map(({ remedy, why, except }) => {
      const target = targetOf(problem) + except;
      return { act: describeRemedy(remedy, target), remedy, target, why };
    }),
  );
  const distinct = all.filter((each) => each === all.find(({ act }) => act === each.act));
  return [...Map.groupBy(distinct, ({ why }) => why)].map(([why, bans]) => {
    const acts = [...Map.groupBy(bans, ({ remedy }) => remedy)].map(([remedy, same]) =>
      describeRemedy(remedy, same.map(({ target }) => target).join(" or ")),
    );
    return { remedies: [...new Set(bans.map(({ remedy }) => remedy))], acts: acts.join(" or "), why };
  });
}

function targetOf({ node, forbidsAt, forbidsOn }: ProblemProhibitions): string {
  if (forbidsOn !== undefined) return forbidsOn;
  if (forbidsAt === "others") return "another node";
  return node === undefined || forbidsAt === "every-node" ? "any node" : node;
}
