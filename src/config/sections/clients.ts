import { z } from "zod";
import { featureKeys } from "../../features/index.ts";
import { USUAL_PKI_MOUNTS } from "../../vocabulary/vault-policy.ts";
import { Interval } from "../../runbook/schema.ts";
import { Auth } from "./auth.ts";
import { LowerCaseName, NodeAddress, SecretSource, Tls } from "./values.ts";

/** Each one costs requests and series. */
const MAX_TOKENS = 100;
const MAX_CANARIES = 20;

/** People copy paths with leading or trailing slashes, or from a URL. */
const ApiPath = z
  .string()
  .overwrite((text) => text.trim().replaceAll(/^\/+(?:v1\/)?|\/+$/gu, ""))
  .regex(/^(?!(?:.*\/)?\.\.?(?:\/|$))[^\s*+?#"]+$/u, "an API path without wildcards, spaces or a query");

const NamedToken = z.strictObject({
  name: LowerCaseName.describe("Name that people see in alerts."),
  accessor: z
    .string()
    .trim()
    .regex(/^[\w-]{24}(?:\.\w+)?$/u, "the accessor that `vault token lookup` prints, never the token itself")
    .describe("The token's accessor."),
});

const Canary = z
  .strictObject({
    name: LowerCaseName.describe("Name that people see in alerts."),
    auth: Auth.optional().describe(
      "Logs in like this and revokes the token afterwards. Both write to Vault's storage.",
    ),
    token: SecretSource.optional().describe("Token to read with, instead of `auth`."),
    read: ApiPath.optional().describe("API path to read, such as `secret/data/canary`. The answer is discarded."),
    interval: Interval.prefault("1m").describe("Time between two tries. After a first failure it tries again at once."),
  })
  .refine(
    ({ auth, token, read }) => (auth === undefined ? token !== undefined && read !== undefined : token === undefined),
    "a canary needs `auth`, or else `token` and `read`",
  );
export type Canary = z.infer<typeof Canary>;

export const Clients = z.strictObject({
  address: NodeAddress.optional().describe(
    "The address that clients use, usually a load balancer. It is checked like a node, and canaries go through it.",
  ),
  tls: Tls.optional().describe("TLS settings for `address`; default: the cluster's."),
  pkiMounts: z
    .array(ApiPath)
    .default([...USUAL_PKI_MOUNTS])
    .describe("PKI mounts whose roles and settings `sealwatch policy` lets it read. Issuers are found in all mounts."),
  tokens: z.array(NamedToken).max(MAX_TOKENS).default([]).describe("Clients' tokens whose expiry is watched."),
  canaries: z.array(Canary).max(MAX_CANARIES).default([]).describe("Requests that sealwatch makes as a client."),
  ...featureKeys("clients"),
});
export type Clients = z.infer<typeof Clients>;
