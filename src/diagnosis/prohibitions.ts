import type { FoundProblem } from "./evaluation.ts";
import type { Remedy } from "./problem.ts";

type ProblemProhibitions = Pick<FoundProblem, "forbids" | "forbidsAt" | "node" | "exempt">;

const REMEDY_PHRASES: Readonly<Record<Remedy, (target: string) => string>> = {
  "step-down": () => "force a step-down",
  restart: (target) => `restart ${target}`,
  remove: (target) => `remove ${target} from raft`,
  "peers.json": () => "use `peers.json`",
  sighup: (target) => `send SIGHUP to ${target}`,
  unseal: (target) => `unseal ${target}`,
  start: (target) => `start ${target} with old data`,
};

/** "restart vault-0" */
export function describeRemedy(remedy: Remedy, target: string): string {
  return REMEDY_PHRASES[remedy](target);
}

/** A problem's prohibitions. `except` is empty, or names the nodes whose own fix is a restart. */
export function bansOf(problem: ProblemProhibitions): readonly { remedy: Remedy; why: string; except: string }[] {
  const { forbids, exempt = [], node } = problem;
  return forbids.flatMap((ban) => {
    if (ban.remedy !== "restart" || exempt.length === 0) return [{ ...ban, except: "" }];
    return targetOf(problem) === node ? [] : [{ ...ban, except: ` except ${exempt.join(", ")}` }];
  });
}

export type Prohibition = {
  readonly remedies: readonly Remedy[];
  /** "restart another node" */
  readonly acts: string;
  readonly why: string;
};

/** "Do not restart another node: …" */
export function prohibitions(problems: readonly ProblemProhibitions[]): readonly string[] {
  return listProhibitions(problems).map(({ acts, why }) => `Do not ${acts}: ${why}.`);
}

/** Each act is named once, and acts with the same reason share a prohibition. */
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

function targetOf({ node, forbidsAt }: ProblemProhibitions): string {
  if (forbidsAt === "others") return "another node";
  return node === undefined || forbidsAt === "every-node" ? "any node" : node;
}
