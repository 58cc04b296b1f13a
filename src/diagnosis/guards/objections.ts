import type { FoundProblem, Evaluation } from "../evaluation/evaluation.ts";
import type { ForbiddableRemedy } from "../evaluation/problem.ts";

export type Objection = Pick<FoundProblem, "name" | "says"> & { readonly why: string };

/** The problems that forbid a remedy on this node or, if `node` is undefined, on any node. */
export function objectionsTo(
  { problems, consequences }: Pick<Evaluation, "problems" | "consequences">,
  remedy: ForbiddableRemedy,
  node: string | undefined,
): readonly Objection[] {
  return [...problems, ...consequences]
    .filter((problem) => node === undefined || problem.node === undefined || concerns(problem, node))
    .flatMap(({ name, says, forbids }) =>
      forbids.filter((forbidden) => forbidden.remedy === remedy).map(({ why }) => ({ name, says, why })),
    );
}

function concerns({ node, forbidsAt = "node", forbidsOn }: FoundProblem, wanted: string): boolean {
  if (forbidsOn !== undefined) return forbidsOn === wanted;
  if (forbidsAt === "every-node") return true;
  return forbidsAt === "others" ? node !== wanted : node === wanted;
}
