import { z } from "zod";
import { checkHttpClient } from "./http-client.ts";
import { SecretSource } from "./values.ts";

/** Where Kubernetes mounts the service account token in every pod. */
const SERVICE_ACCOUNT_TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token";

const mount = (name: string) =>
  z.string().min(1).default(name).describe("Where the auth method is mounted, without `auth/`.");

const namespace = z.string().min(1).optional().describe("Namespace of the auth method; default: the cluster's.");

/** How sealwatch logs in by itself. It renews the token, and logs in again if the token is revoked. */
export const Auth = z.discriminatedUnion("method", [
  z.strictObject({
    method: z.literal("approle"),
    mount: mount("approle"),
    namespace,
    roleId: z.string().min(1).describe("Id of the role; it is not a secret."),
    secretId: SecretSource.describe("Secret id of the role."),
  }),
  z.strictObject({
    method: z.literal("kubernetes"),
    mount: mount("kubernetes"),
    namespace,
    role: z.string().min(1).describe("Role of the auth method."),
    jwtFile: z.string().min(1).default(SERVICE_ACCOUNT_TOKEN).describe("File of the service account's token."),
  }),
  z.strictObject({
    method: z.literal("jwt"),
    mount: mount("jwt"),
    namespace,
    role: z.string().min(1).describe("Role of the auth method."),
    jwt: SecretSource.describe("The JWT, for instance a projected service account token."),
  }),
  z
    .strictObject({
      method: z.literal("cert"),
      mount: mount("cert"),
      namespace,
      role: z.string().min(1).optional().describe("Role of the auth method; default: any that fits the certificate."),
      certFile: z
        .string()
        .min(1)
        .optional()
        .describe("PEM file of the certificate to log in with; default: the cluster's `tls.certFile`."),
      keyFile: z.string().min(1).optional().describe("PEM file of that certificate's key."),
    })
    .superRefine(checkHttpClient),
]);
export type Auth = z.infer<typeof Auth>;
