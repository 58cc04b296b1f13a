import type * as Sdk from "@aws-sdk/client-kms";
import { createS3Login, type S3Login } from "../../../cloud/aws-login.ts";
import { ExplainedError, TRANSIENT, type Verdict } from "../../../cloud/cloud-failure.ts";
import { explainConnection } from "../../../lib/connection-error.ts";
import { FailureError } from "../../../lib/failure.ts";
import { shellWord } from "../../../lib/shell-word.ts";
import { limitBody } from "../../../lib/wire/limit-body.ts";
import type { ProxyVariables } from "../../../lib/wire/proxy.ts";
import type { Key, KeyDescription, KeyState } from "../key.ts";
import { withRotation, type Rotation } from "./rotation.ts";

type AwsKeyOptions = S3Login & {
  readonly name: string;
  /** A key id, `alias/NAME`, or the ARN of either. */
  readonly keyId: string;
  readonly endpoint?: string | undefined;
  readonly rotation?: boolean | undefined;
  readonly proxies?: ProxyVariables | undefined;
};

type Session = {
  readonly sdk: typeof Sdk;
  readonly client: Sdk.KMSClient;
  readonly sending: { readonly abortSignal: AbortSignal };
};

/** An operation of the KMS, and the permissions that it needs. */
type Task = { readonly verb: string; readonly rights: string };

const DESCRIBE: Task = { verb: "read the state of", rights: "kms:DescribeKey" };
const ROTATION: Task = { verb: "read the rotation of", rights: "kms:GetKeyRotationStatus and kms:ListKeyRotations" };
const ROUND_TRIP: Task = { verb: "encrypt and decrypt with", rights: "kms:Encrypt and kms:Decrypt" };

const CONNECT_MS = 5000;
/** A description has about 1 KB. */
const BODY_BYTES = 1024 * 1024;

/** A key of AWS KMS. The SDK is heavy, so it is only loaded at the first read. */
export function createAwsKey(options: AwsKeyOptions): Key {
  const { name, keyId, region, endpoint } = options;
  const connect = async () => {
    const { createAgents } = await import("../../../lib/wire/dispatcher.ts");
    const agents = createAgents({ connectMs: CONNECT_MS, proxies: options.proxies });
    return { requestHandler: { ...agents, connectionTimeout: CONNECT_MS } };
  };
  const logIn = createS3Login(options, connect, (error) => new ExplainedError(...verdictOnLogin(error, options)));
  const request = async <T>(
    task: Task,
    abortSignal: AbortSignal,
    call: (session: Session) => Promise<T>,
  ): Promise<T> => {
    let client: Sdk.KMSClient | undefined;
    try {
      const sdk = await import("@aws-sdk/client-kms");
      const credentials = await logIn();
      client = new sdk.KMSClient({ region, credentials, ...(await connect()), ...(endpoint && { endpoint }) });
      limitBody(client.config.requestHandler, BODY_BYTES, () => new ExplainedError(...NOT_KMS));
      return await call({ sdk, client, sending: { abortSignal } });
    } catch (error) {
      throw error instanceof FailureError ? error : cannot(task, options, verdictOn(error, task));
    } finally {
      client?.destroy();
    }
  };
  return {
    name,
    provider: "aws",
    id: keyId,
    describe: async (signal) => {
      const key = await request(DESCRIBE, signal, async (session) => await readMetadata(session, keyId));
      const description = descriptionOf(key, region);
      if (options.rotation !== true) return description;
      return await withRotation(description, signal, async (limit) => {
        return await request(ROTATION, limit, async (session) => await readRotation(session, key));
      });
    },
    roundTrip: async (plain, signal) =>
      await request(ROUND_TRIP, signal, async (session) => await encryptAndDecrypt(session, keyId, plain)),
  };
}

type Metadata = Sdk.KeyMetadata & { readonly KeyState: Sdk.KeyState };

async function readMetadata({ sdk, client, sending }: Session, KeyId: string): Promise<Metadata> {
  const { KeyMetadata: key } = await client.send(new sdk.DescribeKeyCommand({ KeyId }), sending);
  if (key?.KeyState === undefined) throw new ExplainedError(...NOT_KMS);
  return { ...key, KeyState: key.KeyState };
}

/** A key that is `Updating` changes its primary region, and goes on working meanwhile. */
const STATES: Readonly<Partial<Record<Sdk.KeyState, KeyState>>> = {
  Enabled: "enabled",
  Updating: "enabled",
  Disabled: "disabled",
  PendingDeletion: "pending-deletion",
  PendingReplicaDeletion: "pending-deletion",
};

const LACKS: Readonly<Partial<Record<Sdk.KeyState, string>>> = {
  PendingImport: "it has no key material: import the same material again",
  Unavailable: "its custom key store is disconnected",
};

function descriptionOf(key: Metadata, region: string): KeyDescription {
  const state = STATES[key.KeyState] ?? "unavailable";
  const lack = LACKS[key.KeyState];
  return {
    state,
    deletionAt: key.DeletionDate?.getTime(),
    expiresAt: key.ValidTo?.getTime(),
    remarks: lack === undefined ? [] : [lack],
    command: commandFor(state, key.Arn ?? key.KeyId, region),
  };
}

/** These commands take no alias. A key whose deletion is cancelled stays disabled. */
function commandFor(state: KeyState, keyId: string | undefined, region: string): string | undefined {
  if (keyId === undefined) return undefined;
  const aws = (verb: string): string => `aws kms ${verb} --region ${shellWord(region)} --key-id ${shellWord(keyId)}`;
  if (state === "pending-deletion") return `${aws("cancel-key-deletion")} && ${aws("enable-key")}`;
  return state === "disabled" ? aws("enable-key") : undefined;
}

/** One page holds the rotations of centuries. Only the ARN reaches a key of another account. */
async function readRotation({ sdk, client, sending }: Session, key: Metadata): Promise<Rotation> {
  const KeyId = key.Arn ?? key.KeyId;
  const status = await client.send(new sdk.GetKeyRotationStatusCommand({ KeyId }), sending);
  const { Rotations = [] } = await client.send(new sdk.ListKeyRotationsCommand({ KeyId, Limit: 1000 }), sending);
  const dates = [key.CreationDate, ...Rotations.map(({ RotationDate }) => RotationDate)];
  const times = dates.flatMap((date) => date?.getTime() ?? []);
  return {
    rotatedAt: times.length === 0 ? undefined : Math.max(...times),
    rotatesAt: status.NextRotationDate?.getTime(),
  };
}

async function encryptAndDecrypt({ sdk, client, sending }: Session, KeyId: string, plain: Uint8Array) {
  const { CiphertextBlob } = await client.send(new sdk.EncryptCommand({ KeyId, Plaintext: plain }), sending);
  const { Plaintext } = await client.send(new sdk.DecryptCommand({ KeyId, CiphertextBlob }), sending);
  if (Plaintext === undefined) throw new ExplainedError(...NOT_KMS);
  return Plaintext;
}

const KEYS = "configure valid keys";
const NETWORK = "check aws.region and aws.endpoint, and that the service can be reached from here";
const NOT_KMS: Verdict = ["invalid-answer", "the answer describes no key", "check that aws.endpoint is KMS"];
const UNUSABLE: Verdict = ["refused", "the key cannot be used in its state", "look at it with `aws kms describe-key`"];

/** By the error names of KMS, of STS and of the SDK. */
const BY_NAME: Readonly<Record<string, Verdict>> = {
  NotFoundException: [
    "not-found",
    "there is no such key or alias",
    "check aws.keyId, aws.region and the account; if they are right, the key or its alias was deleted: do not restart any node",
  ],
  InvalidArnException: ["not-found", "no key can have this ARN", "correct aws.keyId"],
  DisabledException: UNUSABLE,
  KMSInvalidStateException: UNUSABLE,
  InvalidKeyUsageException: ["refused", "it is no symmetric key for encryption", "correct aws.keyId"],
  UnrecognizedClientException: ["denied", "the service does not know these credentials", KEYS],
  InvalidSignatureException: [
    "denied",
    "the signature is wrong",
    "check the secret access key and this machine's clock",
  ],
  ExpiredTokenException: ["denied", "the credentials have expired", KEYS],
  CredentialsProviderError: [
    "denied",
    "there are no credentials in the environment, web identity or instance",
    "give them there or as aws.accessKeyId and aws.secretAccessKey",
  ],
  ThrottlingException: ["rate-limited", "the service asks for fewer requests", "look at the account's request quota"],
  Throttling: ["rate-limited", "the service asks for fewer requests", "look at the account's request quota"],
  AbortError: ["timeout", "the service did not answer in time", NETWORK],
};

function factsOf(error: unknown) {
  const { name, code, $metadata } = Object(error) as Partial<Record<string, unknown>>;
  const { httpStatusCode: status } = Object($metadata) as Partial<Record<string, unknown>>;
  return { name: String(name), code, status: typeof status === "number" ? status : undefined };
}

/** NEVER keep the SDK's message or the error as a cause: both may contain the access key id and the signed text. */
function verdictOn(error: unknown, { rights }: Task): Verdict {
  if (error instanceof ExplainedError) return error.verdict;
  const { name, code, status } = factsOf(error);
  if (name === "AccessDeniedException")
    return [
      "denied",
      "sealwatch's identity may not, which says nothing about the nodes'",
      `allow it ${rights}, in the key's policy too`,
    ];
  const known = Object.hasOwn(BY_NAME, name) ? BY_NAME[name] : undefined;
  if (known !== undefined) return known;
  if (status !== undefined) return verdictOnStatus(status, rights);
  if (typeof code !== "string") return ["unreachable", `the request failed (${name})`, NETWORK];
  const { handshake, why, advice } = explainConnection(error);
  return ["unreachable", why, handshake === undefined ? NETWORK : advice];
}

function verdictOnStatus(status: number, rights: string): Verdict {
  const said = `the service said ${status}`;
  if (status < 300) return NOT_KMS;
  if (status === 401 || status === 403) return ["denied", said, `${KEYS} that may use ${rights}`];
  if (status === 429) return ["rate-limited", said, "look at the account's request quota"];
  if (status >= 500) return ["server-error", said, "look at the health of KMS in this region"];
  return ["refused", said, "check aws.keyId, and that aws.endpoint is KMS"];
}

/** A failure of STS says nothing about KMS, so it is never reported as a fault of KMS. */
function verdictOnLogin(error: unknown, { roleArn }: AwsKeyOptions): Verdict {
  const verdict = verdictOn(error, DESCRIBE);
  const [reason, why] = verdict;
  const { name, status = 0 } = factsOf(error);
  if (name === "CredentialsProviderError") return verdict;
  const login = roleArn === undefined ? "the login" : `the role ${roleArn}`;
  if (status >= 400 && status < 500 && reason !== "rate-limited")
    return ["denied", `STS refused ${login}`, "check the credentials, the role's trust policy and aws.externalId"];
  const advice = "check the credentials' source and the way to STS (aws.stsEndpoint)";
  return [reason === "server-error" ? "unreachable" : reason, `${login} failed at STS: ${why}`, advice];
}

function cannot({ verb }: Task, { keyId, region, endpoint }: AwsKeyOptions, [reason, why, advice]: Verdict) {
  const location = endpoint === undefined ? region : `${region} at ${new URL(endpoint).host}`;
  const message = `cannot ${verb} key ${keyId} in AWS KMS ${location}: ${why}; ${advice}`;
  return new FailureError({ reason, message, retryable: TRANSIENT.has(reason) });
}
