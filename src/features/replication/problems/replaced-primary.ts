import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";

const TWO_PRIMARIES = "two primaries would both take writes, and those of one would be lost";

function adviceFor(successor: string): string {
  return `Keep it fenced: no client, database or cloud may be in contact with it. Start the runbook replication-dr on ${successor}, which makes {cluster} its secondary or finds that nothing was promoted. If {cluster} is gone for good, delete it from sealwatch's configuration.`;
}

/** The runbook replication-dr has promoted this cluster's DR secondary, or has asked people to. */
export const replacedPrimary = defineProblem({
  name: "replaced-primary",
  severity: "critical",
  traits: { recovery: "first", doctorRule: "identity" },
  says: "{cluster} is a former primary: its DR secondary was promoted.",
  helps: adviceFor("the promoted cluster"),
  forbids: { unseal: TWO_PRIMARIES, "peers.json": TWO_PRIMARIES },
  settlesMs: 0,
  find: ({ last }) => {
    const { promotion } = last.failover?.value ?? {};
    if (promotion === undefined) return [];
    const { cluster, run, at, isConfirmed } = promotion;
    const says = isConfirmed
      ? `{cluster} is a former primary: its DR secondary ${cluster} was promoted.`
      : `{cluster} is fenced for the promotion of its DR secondary ${cluster}.`;
    return [{ says, helps: adviceFor(cluster), detail: run, since: at }];
  },
});
