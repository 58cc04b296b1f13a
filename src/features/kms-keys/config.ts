import { z } from "zod";
import { Interval } from "../../runbook/schema.ts";
import { Gcs } from "../../config/sections/backup/gcs.ts";
import { Azure } from "../../config/sections/backup/azure.ts";
import { S3 } from "../../config/sections/backup/s3.ts";
import { BaseUrl, baseUrlWithout, NodeAddress, SecretSource, Tls } from "../../config/sections/values.ts";

/** Without keys, the SDK's credential chain is used (environment, web identity, instance). */
const AwsKey = z.strictObject({
  keyId: z.string().min(1).describe("The seal's `kms_key_id`: a key id, `alias/NAME`, or the ARN of either."),
  region: z.string().min(1).describe("Region of the key."),
  endpoint: BaseUrl.optional().describe("URL to use instead of the region's, such as a VPC endpoint."),
  ...S3.pick({
    accessKeyId: true,
    secretAccessKey: true,
    sessionToken: true,
    roleArn: true,
    externalId: true,
    stsEndpoint: true,
  }).shape,
  rotation: z
    .boolean()
    .optional()
    .describe("Also read the last and the next rotation; needs `kms:GetKeyRotationStatus` and `kms:ListKeyRotations`."),
});

/** Without a login of its own, the application default credentials are used. */
const GcpKey = z.strictObject({
  keyName: z
    .string()
    .regex(
      /^projects\/[\w.:-]+\/locations\/[\w-]+\/keyRings\/[\w-]+\/cryptoKeys\/[\w-]+$/u,
      "projects/…/locations/…/keyRings/…/cryptoKeys/…, without a version",
    )
    .describe("The seal's `project`, `region`, `key_ring` and `crypto_key`, as the key's resource name."),
  version: z.int().positive().optional().describe("Version to watch; default: the primary one."),
  endpoint: baseUrlWithout(/[^/]/u, "it has a path, and sealwatch appends /v1 itself; end it after the host")
    .optional()
    .describe("URL of a private or regional endpoint; default: `https://cloudkms.googleapis.com`."),
  ...Gcs.pick({ credentialsFile: true, accessToken: true }).shape,
});

/** Without a secret, Azure's default credential is used (environment, workload identity, managed identity, `az`). */
const AzureKey = z.strictObject({
  vaultUrl: baseUrlWithout(/[^/]/u, "it has a path; end it after the host, and give the key as `keyName`")
    .refine((text) => new URL(text).protocol === "https:", "a token of Entra ID is only sent over TLS; use https://")
    .describe("URL of the key vault or managed HSM, such as `https://NAME.vault.azure.net`."),
  keyName: z
    .string()
    .regex(/^[A-Za-z0-9-]{1,127}$/u, "the key's name alone: letters, digits and -")
    .describe("The seal's `key_name`."),
  version: z
    .string()
    .regex(/^[0-9a-f]{32}$/u, "the 32 hexadecimal digits at the end of the key's identifier")
    .optional()
    .describe("Version to watch; default: the current one."),
  ...Azure.pick({ tenantId: true, clientId: true, clientSecret: true }).shape,
  rotation: z
    .boolean()
    .optional()
    .describe("Also read the next rotation; needs the right to read the rotation policy."),
});

const TransitKey = z.strictObject({
  address: NodeAddress.describe("The seal's `address`: the Vault or OpenBao that holds the key, without `/v1`."),
  keyName: z
    .string()
    .regex(/^\w(?:[\w.-]*\w)?$/u, "the key's name alone, without its mount")
    .describe("The seal's `key_name`."),
  mountPath: z
    .string()
    .regex(/^\/?(?:\w[\w.-]*\/)*\w[\w.-]*\/?$/u, "the path of a mount, like transit/")
    .default("transit")
    .describe("The seal's `mount_path`."),
  namespace: z.string().min(1).optional().describe("The seal's `namespace`."),
  version: z.int().positive().optional().describe("Version that must still decrypt; default: the latest."),
  token: SecretSource.describe("A token of that server, which sealwatch does not renew. Never the seal's own."),
  tls: Tls.optional(),
});

const AbsolutePath = z.string().regex(/^\//u, "an absolute path");

/** It takes no PIN: sealwatch never logs in to a token. */
const Pkcs11Key = z.strictObject({
  library: AbsolutePath.describe("The seal's `lib`: the HSM's PKCS#11 library, on sealwatch's machine."),
  tokenLabel: z.string().min(1).describe("The seal's `token_label`."),
  keyLabel: z
    .string()
    .min(1)
    .optional()
    .describe("The seal's `key_label`, only if the token shows the key or its public half without a login."),
  program: AbsolutePath.default("/usr/bin/pkcs11-tool").describe("OpenSC's `pkcs11-tool`."),
  environment: z
    .record(z.string().regex(/^[A-Za-z_]\w*$/u, "the name of a variable"), z.string())
    .optional()
    .describe("Variables that the library needs, such as `SOFTHSM2_CONF`. It gets none of sealwatch's."),
});

/** One key that unseals the cluster. It has exactly one provider, whose settings are under the provider's name. */
export const KmsKey = z.strictObject({
  name: z.string().min(1).describe("Value of the label `key`."),
  aws: AwsKey.optional().describe("A key of AWS KMS; sealwatch needs `kms:DescribeKey` on it."),
  gcp: GcpKey.optional().describe("A key of Google Cloud KMS; sealwatch needs the role `cloudkms.viewer` on it."),
  azure: AzureKey.optional().describe("A key of Azure Key Vault; sealwatch needs the role Key Vault Reader."),
  transit: TransitKey.optional().describe("A key in another Vault or OpenBao; sealwatch needs `read` on it."),
  pkcs11: Pkcs11Key.optional().describe("A token of an HSM, as far as it shows itself without a PIN."),
  roundTrip: z
    .boolean()
    .optional()
    .describe("Also encrypt and decrypt random bytes. The rights for that also decrypt the cluster's root key."),
  refresh: Interval.prefault("5m").describe("How often the key's state is read, independently of scrapes."),
});
export type KmsKey = z.infer<typeof KmsKey>;

export const CLUSTER_KEYS = {
  kmsKeys: z.array(KmsKey).optional().describe("Auto-unseal keys whose state sealwatch reads from the KMS."),
};
