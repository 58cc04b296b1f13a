import { z } from "zod";
import { cloudFailure, ExplainedError, type HttpStatusError, type Verdict } from "../../../cloud/cloud-failure.ts";
import { CLOUD_LIMITS, createTransport, type CloudResponse } from "../../../cloud/cloud-transport.ts";
import { createGcsLogin, type GcsLoginOptions } from "../../../cloud/google-login.ts";
import { parseIsoTime } from "../../../lib/iso-time.ts";
import { shellWord } from "../../../lib/shell-word.ts";
import type { Key, KeyDescription, KeyState } from "../key.ts";

type GcpKeyOptions = GcsLoginOptions & {
  readonly name: string;
  /** `projects/…/locations/…/keyRings/…/cryptoKeys/…`. */
  readonly keyName: string;
  /** Default: the primary one. */
  readonly version?: number | undefined;
  readonly endpoint?: string | undefined;
};

/** A description has about 1 KB. */
const LIMITS = { ...CLOUD_LIMITS, attempts: 2, bodyBytes: 1024 * 1024 };

const Time = z.string().transform(parseIsoTime).optional();
const Version = z.object({
  name: z.string().regex(/\/cryptoKeyVersions\/\d+$/u),
  state: z.string(),
  createTime: Time,
  destroyTime: Time,
});
const CryptoKey = z.object({ name: z.string(), primary: Version.optional(), nextRotationTime: Time });
const Encrypted = z.object({ ciphertext: z.string() });
const Decrypted = z.object({ plaintext: z.string() });

type Task = { readonly verb: string; readonly role: string };

const DESCRIBE: Task = { verb: "read the state of", role: "roles/cloudkms.viewer" };
const ROUND_TRIP: Task = { verb: "encrypt and decrypt with", role: "roles/cloudkms.cryptoKeyEncrypterDecrypter" };

/** A key of Google Cloud KMS, through its REST API. Google's library for logins is loaded at the first read. */
export function createGcpKey(options: GcpKeyOptions): Key {
  const { name, keyName, version, endpoint = "https://cloudkms.googleapis.com" } = options;
  const id = version === undefined ? keyName : `${keyName}/cryptoKeyVersions/${version}`;
  const send = createTransport({ limits: LIMITS, proxies: options.proxies, errorCodeOf });
  const logIn = createGcsLogin({ ...options, section: "gcp" }, LIMITS);
  const request = async <T>(task: Task, signal: AbortSignal, [path, responseSchema, payload]: Call<T>): Promise<T> => {
    try {
      const { text } = await send({
        method: payload === undefined ? "GET" : "POST",
        url: new URL(`/v1/${path}`, endpoint).href,
        headers: { ...(await logIn(signal)), "content-type": "application/json" },
        body: payload && JSON.stringify(payload),
        signal,
      });
      return responseSchema.parse(JSON.parse(text));
    } catch (error) {
      const what = `${task.verb} key ${id} at ${new URL(endpoint).host}`;
      throw cloudFailure(toLoginError(error), { what, signal, explain: (refusal) => explain(refusal, task) });
    }
  };
  return {
    name,
    provider: "gcp",
    id,
    describe: async (signal) => {
      if (version !== undefined) return descriptionOf(await request(DESCRIBE, signal, [id, Version]), keyName);
      const { primary, nextRotationTime } = await request(DESCRIBE, signal, [id, CryptoKey]);
      if (primary === undefined)
        return { state: "unavailable", deletionAt: undefined, remarks: ["it has no primary version"] };
      return { ...descriptionOf(primary, keyName), rotatesAt: nextRotationTime };
    },
    roundTrip: async (plain, signal) => {
      const payload = { plaintext: Buffer.from(plain).toString("base64") };
      const encrypted = await request(ROUND_TRIP, signal, [`${id}:encrypt`, Encrypted, payload]);
      const { plaintext } = await request(ROUND_TRIP, signal, [`${keyName}:decrypt`, Decrypted, encrypted]);
      return Buffer.from(plaintext, "base64");
    },
  };
}

type Call<T> = readonly [path: string, answer: z.ZodType<T>, question?: object];

const STATES: ReadonlyMap<string, KeyState> = new Map([
  ["ENABLED", "enabled"],
  ["DISABLED", "disabled"],
  ["DESTROY_SCHEDULED", "pending-deletion"],
]);

function descriptionOf(version: z.infer<typeof Version>, keyName: string): KeyDescription {
  const state = STATES.get(version.state) ?? "unavailable";
  const number = version.name.split("/").at(-1) ?? "";
  const stateLabel = /^[A-Z_]{1,40}$/u.test(version.state) ? version.state : "in an unknown state";
  return {
    state,
    deletionAt: state === "pending-deletion" ? version.destroyTime : undefined,
    rotatedAt: version.createTime,
    remarks: state === "enabled" ? [] : [`its version ${number} is ${stateLabel}`],
    command: commandFor(state, keyName, number),
  };
}

/** A restored version is disabled. */
function commandFor(state: KeyState, keyName: string, version: string): string | undefined {
  const [, project, , location, , ring, , key] = keyName.split("/").map(shellWord);
  const gcloud = (verb: string): string =>
    `gcloud kms keys versions ${verb} ${version} --key ${key} --keyring ${ring} --location ${location} --project ${project}`;
  if (state === "pending-deletion") return `${gcloud("restore")} && ${gcloud("enable")}`;
  return state === "disabled" ? gcloud("enable") : undefined;
}

/** A login service that fails says nothing about Cloud KMS, so it must not look like a fault of the KMS. */
function toLoginError(error: unknown): unknown {
  if (!(error instanceof ExplainedError)) return error;
  const [reason, why, advice] = error.verdict;
  return reason === "server-error" ? new ExplainedError("unreachable", why, advice) : error;
}

/** These causes share the status 403 with a missing role. */
function errorCodeOf({ text }: CloudResponse): string | undefined {
  if (text.includes('"SERVICE_DISABLED"')) return "ServiceDisabled";
  return text.includes('"BILLING_DISABLED"') ? "BillingDisabled" : undefined;
}

function explain({ status, serviceCode }: HttpStatusError, task: Task): Verdict | undefined {
  if (serviceCode === "ServiceDisabled")
    return ["denied", "the Cloud KMS API is disabled in a project", "enable it in the key's and in the identity's"];
  if (serviceCode === "BillingDisabled") return ["denied", "billing is disabled in the project", "enable it"];
  if (status === 401) return ["denied", "the service does not accept the token", "configure a valid login"];
  if (status === 403)
    return [
      "denied",
      "sealwatch's identity may not, which says nothing about the nodes'",
      `give it ${task.role} on the key, and check gcp.keyName and VPC Service Controls`,
    ];
  if (status === 404)
    return [
      "not-found",
      "there is no such key or version",
      "check gcp.keyName, and do not restart any node until it is found",
    ];
  if (status === 429) return ["rate-limited", "a quota is used up", "look at the project's quotas for Cloud KMS"];
  if (status === 400 && task === ROUND_TRIP)
    return [
      "refused",
      "the key cannot be used (400)",
      "look at its purpose, and at its external key manager if it has one",
    ];
  return status >= 500 ? ["server-error", `the service said ${status}`, "look at the health of Cloud KMS"] : undefined;
}
