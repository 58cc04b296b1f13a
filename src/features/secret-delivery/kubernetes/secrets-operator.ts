import { z } from "zod";
import type { Timestamp } from "../../../lib/clock.ts";
import { OPERATOR_SECRET_KINDS, SYNC_GROUPS } from "../grants.ts";
import { listKind, listWarnings, type ReadContext, type Warning } from "./list.ts";
import type { NotReady, ObjectRef, SyncObject } from "./report.ts";
import { Conditions, CustomObject, ifOverdue, neverSynced, refOf, secretMessage, storeMessage } from "./status.ts";

const VERSION = "v1beta1";
const API = { group: SYNC_GROUPS.secretsOperator, versions: [VERSION] };

const Text = z.string().default("");
const Seconds = z
  .number()
  .default(0)
  .transform((seconds) => seconds * 1000);

const Status = z.object({
  conditions: Conditions,
  valid: z.boolean().nullish(),
  error: Text,
  lastRenewalTime: Seconds,
  secretLease: z.object({ duration: Seconds }).prefault({}),
  lastRotation: Seconds,
  expiration: Seconds,
});
type Status = z.infer<typeof Status>;

/** The fields of all its kinds. */
const Resource = CustomObject.extend({
  spec: z
    .object({
      address: z.string().optional(),
      vaultConnectionRef: Text,
      vaultAuthRef: Text,
      vaultAuthGlobalRef: z.object({ name: Text, namespace: Text }).optional(),
    })
    .prefault({}),
  status: Status.optional(),
});
type Resource = z.infer<typeof Resource>;

/** `home` is the operator's namespace, where an empty reference means the object `default`. */
export async function readSecretsOperator(context: ReadContext, home: string): Promise<readonly SyncObject[]> {
  const list = async (kind: string, isOptional = false): Promise<readonly Resource[]> =>
    await listKind(context, { ...API, kind, isOptional }, Resource);
  const connections = await list("VaultConnection");
  const auths = await list("VaultAuth");
  // Older versions lack this CRD.
  const globals = await list("VaultAuthGlobal", true);
  const secrets: Resource[] = [];
  for (const kind of OPERATOR_SECRET_KINDS) secrets.push(...((await context.attempt(list(kind))) ?? []));
  const warnings = await listWarnings(context, `${API.group}/${VERSION}`);
  const warningOf = ({ metadata }: Resource): Warning | undefined =>
    warnings
      .get(metadata.uid)
      ?.find(({ reason, lastTimestamp }) => FAILURES.has(reason) && context.at - lastTimestamp < EVENT_MS);
  const resolve = (kind: string, reference: string, { metadata }: Resource): ObjectRef => {
    const [name = "", namespace = metadata.namespace] = (reference || `${home}/default`).split("/").toReversed();
    return { kind, namespace, name };
  };
  const toStore = (store: Resource, uses: readonly ObjectRef[]): SyncObject => {
    const error = store.status && errorOf(store.status, warningOf(store));
    const notReady = error === undefined ? undefined : { message: storeMessage(error) };
    return { ...refOf(store), isSecret: false, address: store.spec.address, uses, notReady };
  };
  return [
    ...connections.map((connection) => toStore(connection, [])),
    ...auths.map((auth) => toStore(auth, [resolve("VaultConnection", connectionOf(auth, globals, home), auth)])),
    ...secrets.map((secret) => ({
      ...refOf(secret),
      isSecret: true,
      uses: [resolve("VaultAuth", secret.spec.vaultAuthRef, secret)],
      notReady: whyNotSynced(secret, warningOf(secret), context.at),
    })),
  ];
}

function connectionOf({ spec, metadata }: Resource, globals: readonly Resource[], home: string): string {
  const { vaultConnectionRef: own, vaultAuthGlobalRef: ref } = spec;
  if (own !== "" || ref === undefined) return own;
  const namespaces = ref.namespace ? [ref.namespace] : [metadata.namespace, ...(ref.name ? [] : [home])];
  const [global] = namespaces.flatMap((namespace) =>
    globals.filter((each) => each.metadata.namespace === namespace && each.metadata.name === (ref.name || "default")),
  );
  return global?.spec.vaultConnectionRef ?? "";
}

/** The reasons of the events after which the operator gives up this attempt. */
const FAILURES: ReadonlySet<string> = new Set([
  "K8sClientError",
  "SecretDataBuilderError",
  "SecretSyncError",
  "TransformationError",
  "VaultClientConfigError",
  "VaultClientError",
  "VaultStaticSecretError",
]);

/** The operator retries within a minute, but Kubernetes' client records a repeated event only every five. */
const EVENT_MS = 7 * 60_000;

/**
 * `Healthy` came with version 1.0, and `Ready` only repeats it. The other conditions have the message, but can stay
 * False after a recovery. Each attempt resets their times, so they do not tell when a failure began.
 */
function errorOf({ conditions, valid, error }: Status, warning: Warning | undefined): string | undefined {
  const healthy = conditions.find(({ type }) => type === "Healthy");
  if (healthy === undefined ? valid !== false && error === "" : healthy.status === "True") return undefined;
  const failed = conditions.findLast(({ type, status }) => status === "False" && !["Healthy", "Ready"].includes(type));
  return (failed ?? warning)?.message ?? error;
}

/** Some failures leave the status as it was: before 1.0 nearly all, and since then a dynamic secret's login. */
function whyNotSynced(secret: Resource, warning: Warning | undefined, at: Timestamp): NotReady | undefined {
  const { status } = secret;
  const isRepeating = warning !== undefined && warning.count > 1 && warning.lastTimestamp > lastUpdateOf(status);
  const error = (status && errorOf(status, warning)) ?? (isRepeating ? warning.message : undefined);
  if (error !== undefined)
    return {
      message: warning?.reason === "SecretDataBuilderError" ? "its data cannot be rendered" : secretMessage(error),
    };
  return status === undefined ? neverSynced(secret, at) : ifExpired(status, at);
}

function lastUpdateOf(status: Status | undefined): Timestamp {
  if (status === undefined) return 0;
  return Math.max(
    status.lastRenewalTime,
    status.lastRotation,
    ...status.conditions.map((each) => each.lastTransitionTime ?? 0),
  );
}

function ifExpired(
  { expiration, lastRenewalTime, secretLease: { duration } }: Status,
  at: Timestamp,
): NotReady | undefined {
  if (expiration > 0) return ifOverdue(expiration, at, "its certificate has expired");
  return duration > 0 && lastRenewalTime > 0
    ? ifOverdue(lastRenewalTime + duration, at, "its lease has expired")
    : undefined;
}
