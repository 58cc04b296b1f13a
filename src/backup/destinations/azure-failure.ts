import {
  NAME_TAKEN,
  NO_SUCH_OBJECT,
  WRONG_SERVER,
  type HttpStatusError,
  type Verdict,
} from "../../cloud/cloud-failure.ts";

export type AzureTask = "list" | "read" | "write" | "point" | "remove";

const PERMISSIONS: Readonly<Record<AzureTask, string>> = {
  list: "the role Storage Blob Data Reader, or the SAS permission l",
  read: "the role Storage Blob Data Reader, or the SAS permission r",
  write: "the role Storage Blob Data Contributor, or the SAS permissions r and w",
  point: "the role Storage Blob Data Contributor, or the SAS permissions r and w",
  remove: "the role Storage Blob Data Contributor, or the SAS permission d",
};

const BAD_CREDENTIALS: Verdict = [
  "denied",
  "the server does not accept the credentials",
  "configure a valid key, a SAS token that has not expired or an identity of the account's tenant, and check the clock",
];
const ARCHIVED: Verdict = [
  "denied",
  "the blob is in the archive tier",
  "rehydrate it first, which takes hours",
  "archived",
];
const HELD: Verdict = [
  "refused",
  "an immutability policy or a legal hold protects the blob",
  "wait until that expires or is lifted",
];
const KEY_ADVICE = "check azure.encryptionScope, and that its key in Key Vault is enabled and open to the account";

const BY_ERROR_CODE: Readonly<Record<string, Verdict>> = {
  ContainerNotFound: ["not-found", "there is no such container", "correct azure.container or azure.endpoint"],
  BlobNotFound: NO_SUCH_OBJECT,
  BlobAlreadyExists: NAME_TAKEN,
  ConditionNotMet: NAME_TAKEN,
  AuthenticationFailed: BAD_CREDENTIALS,
  InvalidAuthenticationInfo: BAD_CREDENTIALS,
  KeyBasedAuthenticationNotPermitted: ["denied", "the account forbids logins by key", "log in with an identity"],
  AuthorizationFailure: [
    "denied",
    "the account refuses this network or these credentials",
    "check the account's firewall and private endpoints, and the credentials",
  ],
  AuthorizationSourceIPMismatch: ["denied", "the SAS token is for another IP address", "make one for this address"],
  AccountIsDisabled: ["denied", "the account is disabled", "enable it or its subscription"],
  BlobArchived: ARCHIVED,
  BlobBeingRehydrated: [
    "denied",
    "the blob is still on its way from the archive tier",
    "wait, which may take hours",
    "archived",
  ],
  BlobImmutableDueToPolicy: HELD,
  BlobImmutableDueToLegalHold: HELD,
  LeaseIdMissing: ["refused", "another program holds a lease on the blob", "wait for it, or break the lease"],
  Md5Mismatch: ["server-error", "the bytes changed on their way to the server", "try again"],
  InvalidBlockList: ["refused", "another program wrote a blob of this name meanwhile", "choose another name"],
  CannotVerifyCopySource: ["refused", "the server cannot read the blob to copy", "check its tier and the firewall"],
};

/** Explains an error response of Blob Storage. */
export function explainAzure({ status, serviceCode }: HttpStatusError, task: AzureTask): Verdict | undefined {
  const known = Object.hasOwn(BY_ERROR_CODE, serviceCode) ? BY_ERROR_CODE[serviceCode] : undefined;
  if (known !== undefined) return known;
  if (/Encryption|^KeyVault/u.test(serviceCode))
    return ["denied", `the encryption key cannot be used (${serviceCode})`, KEY_ADVICE];
  if (status === 401) return BAD_CREDENTIALS;
  if (status === 403) return ["denied", "these credentials may not do that", `give them ${PERMISSIONS[task]}`];
  return status === 404 ? ["not-found", "the server knows no such account or container", WRONG_SERVER] : undefined;
}
