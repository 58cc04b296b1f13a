import { NAME_TAKEN, NO_SUCH_OBJECT, type HttpStatusError, type Verdict } from "../../cloud/cloud-failure.ts";
import type { CloudResponse } from "../../cloud/cloud-transport.ts";

export type GcsTask = "list" | "read" | "write" | "point" | "remove";

const PERMISSIONS: Readonly<Record<GcsTask, string>> = {
  list: "storage.objects.list (roles/storage.objectViewer)",
  read: "storage.objects.get (roles/storage.objectViewer)",
  write: "storage.objects.create (roles/storage.objectCreator)",
  point: "storage.objects.get, storage.objects.create and storage.objects.delete (roles/storage.objectUser)",
  remove: "storage.objects.delete (roles/storage.objectUser)",
};

export const NO_SUCH_BUCKET: Verdict = ["not-found", "there is no such bucket", "correct gcs.bucket or gcs.endpoint"];
const KEY_ADVICE = "check that the key is enabled, and that the project's Cloud Storage service agent may use it";
const HELD: Verdict = [
  "refused",
  "a retention policy or a hold protects the object",
  "wait until that expires or is lifted",
];

const BY_ERROR_CODE: Readonly<Record<string, Verdict>> = {
  retentionPolicyNotMet: HELD,
  objectUnderActiveHold: HELD,
  insufficientPermissions: ["denied", "the token lacks the scope", "give the machine the scope devstorage.read_write"],
  vpcServiceControls: ["denied", "VPC Service Controls forbid it", "let this identity and network into the perimeter"],
  accountDisabled: ["denied", "the project's billing account is disabled", "enable it"],
  rateLimitExceeded: ["rate-limited", "the server asks for fewer requests", "try again later, or raise `refresh`"],
};

/** Explains an error response of Cloud Storage. The errors of a download are plain text, and have only a status. */
export function explainGcs(
  { status, serviceCode }: HttpStatusError,
  task: GcsTask,
  hasKey: boolean,
): Verdict | undefined {
  const known = Object.hasOwn(BY_ERROR_CODE, serviceCode) ? BY_ERROR_CODE[serviceCode] : undefined;
  if (known !== undefined) return known;
  if (serviceCode.startsWith("cloudKms"))
    return ["denied", `the Cloud KMS key cannot be used (${serviceCode})`, KEY_ADVICE];
  if (status === 412) return NAME_TAKEN;
  if (status === 401) return ["denied", "the server does not accept the token", "configure valid credentials"];
  if (status === 403) {
    const key = hasKey && (task === "write" || task === "point") ? `, and ${KEY_ADVICE}` : "";
    return ["denied", "these credentials may not do that", `allow them ${PERMISSIONS[task]} on the bucket${key}`];
  }
  if (status !== 404) return undefined;
  return task === "list" || task === "write" ? NO_SUCH_BUCKET : NO_SUCH_OBJECT;
}

export function gcsErrorCodeOf({ text }: CloudResponse): unknown {
  try {
    return (JSON.parse(text) as { error: { errors: { reason?: unknown }[] } }).error.errors[0]?.reason;
  } catch {
    return undefined;
  }
}
