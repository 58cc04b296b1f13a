import { z } from "zod";
import { BaseUrl, SecretSource } from "../values.ts";

/** Without keys, the SDK's credential chain is used (environment, web identity, instance). */
export const S3 = z.strictObject({
  bucket: z.string().min(1).describe("Bucket."),
  prefix: z
    .string()
    .default("")
    .describe("Only objects whose key begins with this prefix are listed, such as `prod/`."),
  region: z.string().min(1).default("us-east-1").describe("Region."),
  endpoint: BaseUrl.optional().describe("URL of a server other than Amazon's (MinIO, Ceph …)."),
  forcePathStyle: z
    .boolean()
    .default(false)
    .describe("Put the bucket in the path instead of the host name; most servers other than Amazon's need this."),
  accessKeyId: SecretSource.optional().describe("Access key id; requires `secretAccessKey`."),
  secretAccessKey: SecretSource.optional().describe("Secret access key."),
  sessionToken: SecretSource.optional().describe("Session token, if the keys are temporary."),
  roleArn: z
    .string()
    .regex(
      /^arn:[^:]*:iam:[^:]*:[^:]*:role\/\S+$/u,
      "the ARN of a role, such as arn:aws:iam::123456789012:role/backups",
    )
    .optional()
    .describe("Role to assume, with the keys or else with the SDK's credential chain."),
  externalId: z.string().min(1).optional().describe("External id that the role's trust policy demands."),
  stsEndpoint: BaseUrl.optional().describe("URL of the STS that gives roles, if it is not Amazon's public one."),
  caFile: z
    .string()
    .min(1)
    .optional()
    .describe("PEM file of the CA of `endpoint` and `stsEndpoint`; default: the system's."),
  encryption: z
    .enum(["sse-s3", "sse-kms"])
    .optional()
    .describe("Server-side encryption of what sealwatch writes; default: the bucket's own."),
  kmsKeyId: z
    .string()
    .min(1)
    .optional()
    .describe("Id, ARN or alias of the key for `sse-kms`; default: Amazon's `aws/s3`."),
});
export type S3 = z.infer<typeof S3>;
export type AwsKeys = Pick<S3, "accessKeyId" | "secretAccessKey" | "sessionToken">;
