import type { SyncObject, SyncReport } from "../kubernetes/report.ts";
import { shortList } from "../../../lib/short-list.ts";
import { hostOf, type AddressMatcher } from "./addresses.ts";
import { gapsOf, missingDeployment, nameOf, whyUnavailable, type DeliveryFault, type ToolFindings } from "./fault.ts";

const TITLES = { externalSecrets: "External Secrets", secretsOperator: "the Vault Secrets Operator" };

/** An object with all that it depends on, the farthest first. */
type Chain = { readonly object: SyncObject; readonly stores: readonly SyncObject[] };

/** Reduces the objects that point at this cluster to their causes: the controller, a store, or a store's secrets. */
export function evaluateSync(report: SyncReport, matches: AddressMatcher): ToolFindings {
  const { tool, controller, deployment, objects = [] } = report;
  const selection = selectOurs(objects, ({ address = "", namespace }) =>
    matches(address, [controller.namespace, namespace]),
  );
  const { ours, otherHosts, orphans } = selection;
  const others = otherHosts.length === 0 ? "" : ` (other addresses: ${shortList(otherHosts, 3)})`;
  const stopped = ours.length === 0 ? undefined : whyUnavailable(controller, deployment);
  const doubts = [
    report.objects !== undefined &&
      ours.length === 0 &&
      `no store of ${TITLES[tool]} points at this cluster${others}; add the address that they use to secretDelivery.addresses`,
    orphans[0] !== undefined && `${nameOf(orphans[0])} fails, and names no existing store; correct or delete it`,
    stopped !== undefined && `${TITLES[tool]} does not update its objects' status; start it`,
  ];
  const gaps = [
    ...gapsOf(tool, report.unread),
    ...(deployment === "missing" ? [missingDeployment(tool, controller)] : []),
    ...doubts.flatMap((why) => (why === false ? [] : [{ tool, why }])),
  ];
  const coverage = ours.length === 0 ? [] : [`${TITLES[tool]} has ${countSecrets(ours)} from this cluster${others}`];
  const isBlind = ours.length === 0 || stopped !== undefined;
  const common = {
    tool,
    gaps,
    coverage,
    isBlind,
    canSee: (fault: DeliveryFault) => !isBlind && isVisible(fault, report, selection),
  };
  if (stopped === undefined) return { ...common, faults: findFaults(tool, ours) };
  const says = `${stopped.says}, so no secret is refreshed`;
  return {
    faults: [
      { ...stopped, says, tool, problem: "secret-store-failing", subject: nameOf(controller), object: controller },
    ],
    ...common,
  };
}

type Selection = {
  readonly ours: readonly Chain[];
  readonly otherHosts: readonly string[];
  readonly orphans: readonly SyncObject[];
};

/** An object whose store was deleted points nowhere. It is ours only if every remaining store is. */
function selectOurs(objects: readonly SyncObject[], isOurs: (root: SyncObject) => boolean): Selection {
  const byName = new Map(objects.filter(({ isSecret }) => !isSecret).map((store) => [nameOf(store), store]));
  const storesOf = ({ uses }: SyncObject): readonly SyncObject[] =>
    uses.flatMap((ref) => byName.get(nameOf(ref)) ?? []).flatMap((store) => [...storesOf(store), store]);
  const roots = new Set([...byName.values()].filter(({ uses }) => uses.length === 0));
  const foreign = new Set([...roots].filter((root) => !isOurs(root)));
  const ownerOf = ({ object, stores }: Chain): "ours" | "other" | "unknown" => {
    const reached = [...stores, object].filter((each) => roots.has(each));
    if (reached.length === 0 && object.uses.length > 0)
      return roots.size > 0 && foreign.size === 0 ? "ours" : "unknown";
    const isBrokenElsewhere = reached.some((root) => foreign.has(root) && root.notReady !== undefined);
    return isBrokenElsewhere || reached.every((root) => foreign.has(root)) ? "other" : "ours";
  };
  const { ours = [], unknown = [] } = Object.groupBy(
    objects.map((object) => ({ object, stores: storesOf(object) })),
    ownerOf,
  );
  return {
    ours,
    otherHosts: [...new Set([...foreign].flatMap(({ address = "" }) => hostOf(address) || []))],
    orphans: unknown.flatMap(({ object }) => (object.notReady === undefined ? [] : [object])),
  };
}

/** A fault is hidden by a store before it that fails, by the deletion of its store, and by a list that failed. */
function isVisible(
  { subject, object: { kind } }: DeliveryFault,
  { deployment, objects = [], unread }: SyncReport,
  { ours, orphans }: Selection,
): boolean {
  if (kind === "Deployment") return typeof deployment === "object";
  if (unread.length > 0 && objects.every((object) => object.kind !== kind)) return false;
  const chain = ours.find(({ object }) => nameOf(object) === subject);
  if (chain === undefined) return !orphans.some(({ uses }) => uses.map(nameOf).includes(subject));
  return [...chain.stores, chain.object].every(({ notReady }) => notReady === undefined);
}

function findFaults(tool: SyncReport["tool"], chains: readonly Chain[]): readonly DeliveryFault[] {
  const byCause = Map.groupBy(chains, ({ object, stores }) =>
    [...stores, object].find(({ notReady }) => notReady !== undefined),
  );
  const causes = [...byCause.keys()]
    .filter((cause) => cause !== undefined)
    .toSorted((left, right) => (right.notReady?.since ?? 0) - (left.notReady?.since ?? 0));
  const groups = Map.groupBy(causes, (cause) => nameOf(cause.isSecret ? (cause.uses[0] ?? cause) : cause));
  return [...groups].flatMap(([subject, [newest, ...more]]): DeliveryFault | [] => {
    if (newest === undefined) return [];
    const { kind, namespace, name, notReady, isSecret } = newest;
    const common = { tool, subject, object: { kind, namespace, name }, ...notReady };
    if (!isSecret)
      return {
        ...common,
        problem: "secret-store-failing",
        cause: "store",
        says: `${subject} is not ready, which affects ${countSecrets(byCause.get(newest) ?? [])}`,
      };
    const says = `${nameOf(newest)} ${more.length === 0 ? "is" : `and ${more.length} more of ${subject} are`} not synced`;
    return { ...common, problem: "secrets-not-synced", cause: "secrets", says };
  });
}

function countSecrets(chains: readonly Chain[]): string {
  const { length } = chains.filter(({ object }) => object.isSecret);
  return `${length} ${length === 1 ? "secret" : "secrets"}`;
}
