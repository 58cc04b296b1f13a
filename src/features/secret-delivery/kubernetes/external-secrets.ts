import { z } from "zod";
import type { Timestamp } from "../../../lib/clock.ts";
import { SYNC_GROUPS } from "../grants.ts";
import { listKind, listWarnings, type ReadContext, type Warning } from "./list.ts";
import type { NotReady, SyncObject } from "./report.ts";
import {
  Conditions,
  CustomObject,
  ifOverdue,
  neverSynced,
  refOf,
  secretMessage,
  storeMessage,
  Time,
} from "./status.ts";

const API = { group: SYNC_GROUPS.externalSecrets, versions: ["v1", "v1beta1"] };

const Status = z.object({ conditions: Conditions, refreshTime: Time }).prefault({});
const Server = z.object({ server: z.string() }).optional();

const Store = CustomObject.extend({
  spec: z.object({ provider: z.object({ vault: Server, openBao: Server }).default({}) }).prefault({}),
  status: Status,
});
type Store = z.infer<typeof Store>;

const StoreRef = z.object({ name: z.string().default(""), kind: z.string().default("") }).optional();
const Sources = z.array(z.object({ sourceRef: z.object({ storeRef: StoreRef }).optional() })).default([]);

const ExternalSecret = CustomObject.extend({
  spec: z
    .object({
      secretStoreRef: StoreRef,
      data: Sources,
      dataFrom: Sources,
      refreshInterval: z.string().default("1h"),
      refreshPolicy: z.string().default("Periodic"),
      syncWindows: z.unknown().optional(),
      target: z.object({ immutable: z.boolean().optional() }).optional(),
    })
    .prefault({}),
  status: Status,
});
type ExternalSecret = z.infer<typeof ExternalSecret>;

export async function readExternalSecrets(context: ReadContext): Promise<readonly SyncObject[]> {
  const stores = [
    ...(await listKind(context, { ...API, kind: "SecretStore" }, Store)),
    // The chart can leave this CRD out.
    ...(await listKind(context, { ...API, kind: "ClusterSecretStore", isOptional: true }, Store)),
  ];
  const secrets = (await context.attempt(listKind(context, { ...API, kind: "ExternalSecret" }, ExternalSecret))) ?? [];
  const failing = stores.find((store) => addressOf(store) !== undefined && readyOf(store)?.status === "False");
  const warnings = failing && (await listWarnings(context, failing.apiVersion));
  return [
    ...stores.map((store) => toStore(store, warnings?.get(store.metadata.uid))),
    ...secrets.map((secret) => toSecret(secret, context.at)),
  ];
}

function addressOf({ spec: { provider } }: Store): string | undefined {
  return (provider.vault ?? provider.openBao)?.server;
}

function readyOf({ status }: Store | ExternalSecret): z.infer<typeof Conditions>[number] | undefined {
  return status.conditions.find(({ type }) => type === "Ready");
}

/** The condition always has the same message. Vault's response is only in the event. */
function toStore(store: Store, warnings: readonly Warning[] = []): SyncObject {
  const ready = readyOf(store);
  const warning = warnings.find(({ reason }) => ["InvalidProviderConfig", "ValidationFailed"].includes(reason));
  const notReady =
    ready?.status === "False"
      ? { message: storeMessage((warning ?? ready).message), since: ready.lastTransitionTime }
      : undefined;
  return { ...refOf(store), isSecret: false, address: addressOf(store), uses: [], notReady };
}

function toSecret(secret: ExternalSecret, at: Timestamp): SyncObject {
  const { spec, metadata } = secret;
  const uses = [spec.secretStoreRef, ...[...spec.data, ...spec.dataFrom].map(({ sourceRef }) => sourceRef?.storeRef)]
    .flatMap((ref) => (ref?.name ? [ref] : []))
    .map(({ kind, name }) => ({
      kind: kind || "SecretStore",
      name,
      namespace: kind === "ClusterSecretStore" ? "" : metadata.namespace,
    }));
  return { ...refOf(secret), isSecret: true, uses, notReady: whyNotSynced(secret, at) };
}

const DELETED = "it says Ready, but its target was deleted, because Vault has no data for it (deletionPolicy: Delete)";
const MISSING = "it says Ready, but its target does not exist, and is not created (creationPolicy: Merge)";

/** The reasons with which the controller says Ready although there is no Secret, or no target of another kind. */
const WITHOUT_TARGET: ReadonlyMap<string | undefined, string> = new Map([
  ["SecretDeleted", DELETED],
  ["ResourceDeleted", DELETED],
  ["SecretMissing", MISSING],
  ["ResourceMissing", MISSING],
]);

/** An ExternalSecret's events are never quoted, because the error of a template or a decoder may hold the secret. */
function whyNotSynced(secret: ExternalSecret, at: Timestamp): NotReady | undefined {
  const ready = readyOf(secret);
  if (ready === undefined) return neverSynced(secret, at);
  if (ready.status !== "True") return { message: secretMessage(ready.message), since: ready.lastTransitionTime };
  const message = WITHOUT_TARGET.get(ready.reason);
  // The condition has stayed true, so its transition time does not say when the target disappeared.
  if (message !== undefined) return { message };
  const { spec, status } = secret;
  // Up to version 0.10, the controller never refreshes an immutable target.
  if (spec.target?.immutable === true) return undefined;
  const intervalMs = parseGoDuration(spec.refreshInterval);
  const isPeriodic = spec.refreshPolicy === "Periodic" && spec.syncWindows === undefined && intervalMs > 0;
  if (!isPeriodic || status.refreshTime === undefined) return undefined;
  return ifOverdue(status.refreshTime + 2 * intervalMs, at, "it says Ready, but has missed two refreshes");
}

const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** Such as `1h0m0s` or `1.5h`. */
function parseGoDuration(text: string): number {
  return [...text.slice(0, 40).matchAll(/(?<![\d.])([\d.]+)([a-z]+)/gu)].reduce(
    (sum, [, amount, unit = ""]) => sum + Number(amount) * (UNIT_MS[unit] ?? 0),
    0,
  );
}
