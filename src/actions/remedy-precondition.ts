import type { FoundProblem, Judgement } from "../diagnosis/judge.ts";
import type { Remedy } from "../diagnosis/problem.ts";
import type { ActionContext, Precondition } from "./action.ts";

/** A problem that forbids a remedy, with the reason. */
type Objection = Pick<FoundProblem, "name" | "says"> & { readonly why: string };

/** Gives the problems that forbid a remedy now, at this node or for the whole cluster. */
export async function findObjections(
  { cluster, services, signal }: ActionContext,
  remedy: Remedy,
  node?: string,
): Promise<readonly Objection[]> {
  const judgement = await services.diagnose?.(cluster, { signal });
  return judgement === undefined ? [] : objectionsTo(judgement, remedy, node);
}

/** Picks them from a judgement. */
export function objectionsTo(
  { problems, consequences }: Pick<Judgement, "problems" | "consequences">,
  remedy: Remedy,
  node: string | undefined,
): readonly Objection[] {
  return [...problems, ...consequences]
    .filter((problem) => node === undefined || problem.node === undefined || concerns(problem, node))
    .flatMap(({ name, says, forbids }) =>
      forbids.filter((forbidden) => forbidden.remedy === remedy).map(({ why }) => ({ name, says, why })),
    );
}

function concerns({ node, forbidsAt = "node" }: FoundProblem, wanted: string): boolean {
  if (forbidsAt === "every-node") return true;
  return forbidsAt === "others" ? node !== wanted : node === wanted;
}

/**
 * Says whether a problem that is there forbids a remedy at a node. The value is the list of these problems: it is stable, and an approval is
 * void when it changes.
 */
export async function remedyPrecondition(context: ActionContext, remedy: Remedy, node: string): Promise<Precondition> {
  const objections = await findObjections(context, remedy, node);
  const names = [...new Set(objections.map(({ name }) => name))].toSorted();
  const text = names.length === 0 ? "no known problem forbids it" : inSentences(objections);
  return { name: "diagnosis", ok: names.length === 0, value: names, text };
}

/** Writes objections as sentences. */
export function inSentences(objections: readonly Objection[]): string {
  return objections.map(({ says, why }) => `${says} So it would do harm: ${why}.`).join(" ");
}
