import type { RunEvent } from "../../runs/engine/events.ts";
import type { ListedRun, RunStore } from "../../runs/runner/ports.ts";
import type { Promotion } from "./failover.ts";

const RUNBOOK = "replication-dr";
const MAX_RUNS = 200;

type Runs = Pick<RunStore, "list" | "read">;

type Primary = Pick<Promotion, "primaryAddress" | "replicationId">;

/** What a run has read about its cluster's DR replication, or has asked people to do to it. */
type Mark = { readonly at: number } & (
  { readonly kind: "status"; readonly mode: string; readonly primary: Primary } | { readonly kind: "promotion" }
);

/**
 * Returns a reader for the last promotion of each cluster's DR secondary. A promotion counts from the moment that people
 * may carry it out, until a later reading shows that the cluster is still a secondary.
 */
export function createRecordedPromotions(): (store: Runs) => Promise<readonly Promotion[]> {
  let cache = new Map<string, { readonly version: number; readonly marks: readonly Mark[] }>();
  return async (store) => {
    const known: typeof cache = new Map();
    const marked: { readonly run: ListedRun; readonly mark: Mark }[] = [];
    for (const run of await store.list({ runbook: RUNBOOK, limit: MAX_RUNS })) {
      const cached = cache.get(run.id);
      const marks = cached?.version === run.version ? cached.marks : await readMarks(store, run);
      known.set(run.id, { version: run.version, marks });
      marked.push(...marks.map((mark) => ({ run, mark })));
    }
    cache = known;
    const inOrder = marked.toSorted((left, right) => left.mark.at - right.mark.at);
    return [...Map.groupBy(inOrder, ({ run }) => run.summary.cluster).values()].flatMap(
      (ofCluster) => lastPromotion(ofCluster) ?? [],
    );
  };
}

function lastPromotion(marked: readonly { readonly run: ListedRun; readonly mark: Mark }[]): Promotion | undefined {
  let primary: Primary | undefined;
  let promotion: Promotion | undefined;
  for (const { run, mark } of marked) {
    const mode = mark.kind === "status" ? mark.mode : undefined;
    if (mark.kind === "status" && mode === "secondary") {
      primary = mark.primary;
      promotion = undefined;
    } else if (primary !== undefined && (mode === undefined || mode === "primary")) {
      const isConfirmed = mode === "primary";
      promotion = { ...primary, cluster: run.summary.cluster, run: run.id, at: mark.at, isConfirmed };
      if (isConfirmed) primary = undefined;
    }
  }
  return promotion;
}

async function readMarks(store: Runs, { id, summary }: ListedRun): Promise<readonly Mark[]> {
  const events = (await store.read(id)).map(({ event }) => event);
  const [first] = events;
  if (first?.type !== "RunStarted" || first.dryRun === true || first.inputs["replication"] !== "dr") return [];
  const fenced = events.findIndex(isFenced);
  const marks = events.flatMap((event): readonly Mark[] => {
    if (event.type === "ManualBegun" && event.step === "promote") return [{ kind: "promotion", at: event.at }];
    return event.type === "StepSucceeded" ? statusIn(event) : [];
  });
  // While the key holders make the token for the promotion, the old primary must stay fenced already.
  const isUnderWay = summary.finishedAt === undefined && fenced !== -1;
  return isUnderWay ? [...marks, { kind: "promotion", at: events.at(-1)?.at ?? first.at }] : marks;
}

/** Empty unless the result is one of the check `vault.replication`. Runs of earlier versions lack the id. */
function statusIn({ result, at }: Extract<RunEvent, { type: "StepSucceeded" }>): readonly Mark[] {
  const { mode, primary_address: primaryAddress, replication_id: id } = result;
  if (typeof mode !== "string" || typeof primaryAddress !== "string") return [];
  return [{ kind: "status", at, mode, primary: { primaryAddress, replicationId: typeof id === "string" ? id : "" } }];
}

function isFenced(event: RunEvent): boolean {
  return event.type === "StepSucceeded" && event.step === "fence" && event.result["answer"] === "it is fenced";
}
