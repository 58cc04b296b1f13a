import type { RunFilter } from "../../../src/runs/runner/ports.ts";
import type { Store } from "../../../src/runs/store/store.ts";
import { finishedSummary, finished, said, summary } from "./run-fixtures.ts";
import { alertGroup } from "./side-stores.contract.ts";

/** The tables that only grow, unless runs are pruned. All other tables hold only current state. */
export const GROWING = ["runs", "events", "texts", "alert_groups", "messages", "records"];

const FILTERS: readonly Omit<RunFilter, "limit">[] = [
  {},
  { open: true },
  { open: false },
  { cluster: "prod" },
  { runbook: "sealed-node" },
  { cluster: "prod", open: true },
  { runbook: "sealed-node", open: false },
  { cluster: "prod", runbook: "sealed-node" },
];

/** Calls every method of a store; throws if it has one that is not called here. */
export async function useEverything(store: Store): Promise<void> {
  const unused = new Set(
    Object.entries(store).flatMap(([part, of]) => Object.keys(of).map((name) => `${part}.${name}`)),
  );
  const noting = Object.fromEntries(
    Object.entries(store).map(([part, of]) => [
      part,
      new Proxy(of as object, {
        get: (target, name, receiver) => {
          unused.delete(`${part}.${String(name)}`);
          return Reflect.get(target, name, receiver) as unknown;
        },
      }),
    ]),
  ) as unknown as Store;
  await use(noting);
  // The store calls this method itself when it closes.
  unused.delete("identities.close");
  if (unused.size > 0) throw new Error(`nothing asks the store for ${[...unused].join(", ")}: do it here`);
}

async function use({
  runs,
  locks,
  alerts,
  messages,
  records,
  pruning,
  outbox,
  inbox,
  holders,
  identities,
  diagnoses,
  timedLock,
}: Store): Promise<void> {
  await runs.append("R1", 0, [said("one")], summary());
  await runs.append("R1", 1, [finished()], finishedSummary());
  await runs.read("R1");
  await runs.verify("R1");
  for (const filter of FILTERS) await runs.list({ ...filter, limit: 10 });
  runs.watch(() => {})();
  await locks.acquire("prod", "R2", 1);
  await locks.list();
  await locks.release("prod", "R2");
  await alerts.put(alertGroup());
  await alerts.get(alertGroup().key);
  await alerts.find("0123456789ab");
  await alerts.list();
  await alerts.firing();
  await messages.put({ key: "run:R1/card", channel: "C1", ts: "1.1", digest: "d" });
  await messages.get("run:R1/card");
  await messages.list("run:R1/");
  await records.put("schedule:a", "{}");
  await records.get("schedule:a");
  await records.list("schedule:");
  await pruning.due(1, 10);
  await pruning.remove("R1");
  await pruning.removeRecord("incident-note:prod");
  await outbox.note("home:U1", 1);
  const [item] = await outbox.due(1, 10);
  await outbox.nextDueAt(1);
  await outbox.backlog(1);
  if (item !== undefined) await outbox.settle(item, 2);
  await outbox.settle({ subject: "home:U1", revision: 0 });
  outbox.watch(() => {})();
  await inbox.first("click-1", 1);
  await holders.beat("elsewhere:7:abc", 1);
  await holders.isAlive("elsewhere:7:abc", 1);
  await holders.leave("elsewhere:7:abc");
  identities.save("prod", { clusterId: "id-1", clusterName: "vault-cluster-1" });
  identities.load("prod");
  await diagnoses.save("prod", "{}");
  await diagnoses.list();
  const hold = await timedLock.acquire("walk", { at: 1, ttlMs: 1000 });
  if (hold === undefined) throw new Error("the lock is taken");
  await timedLock.renew(hold, { at: 1, ttlMs: 1000 });
  await timedLock.release(hold);
}
