import { isIP } from "node:net";
import { z } from "zod";
import { Interval } from "../../runbook/schema.ts";
import { SecretSource } from "./values.ts";

const HeaderName = z.string().regex(/^[A-Za-z0-9-]+$/u, "the name of a header, like X-Forwarded-Email");

const Network = z.string().refine((text) => {
  const [address = "", bits = "0", ...rest] = text.split("/");
  const family = isIP(address);
  return family !== 0 && rest.length === 0 && /^\d+$/u.test(bits) && Number(bits) <= (family === 4 ? 32 : 128);
}, "an IP address like 10.0.0.7, or a network like 10.0.0.0/24");

const Provider = z.strictObject({
  clientSecret: SecretSource.optional().describe("The client's secret; without it, sealwatch is a public client."),
  scopes: z
    .array(z.string().regex(/^[!#-[\]-~]+$/u, "one scope, without spaces"))
    .default([])
    .describe("Scopes to ask for besides `openid`, such as `email` and `profile`."),
});

const Proxy = z.strictObject({
  userHeader: HeaderName.describe("Header that names the person. It is compared with `people[].oidc`, in any case."),
  groupsHeader: HeaderName.optional().describe("Header with their groups, separated by commas, for `groups[].claim`."),
  addresses: z.array(Network).min(1).optional().describe("Addresses or networks from which the proxy connects."),
  secret: SecretSource.optional().describe("A secret that the proxy sends in the header `X-Sealwatch-Proxy-Secret`."),
});
export type SignInProxy = z.infer<typeof Proxy>;

export const SignIn = z.strictObject({
  sessionKey: SecretSource.describe(
    "At least 32 random characters that sign the sessions, the same on every replica. A new key invalidates all sessions.",
  ),
  sessionLength: Interval.refine((milliseconds) => milliseconds <= 7 * 86_400_000, "a time of at most 7d is wanted")
    .prefault("12h")
    .describe("How long a sign-in lasts, unless the person is revoked before."),
  oidc: Provider.optional().describe("People sign in at the issuer of `access.oidc`; its `audience` is the client id."),
  proxy: Proxy.optional().describe(
    "Instead of `oidc`: a proxy signs people in. With neither, they use `people[].token`.",
  ),
  anonymous: z
    .enum(["summary", "everything"])
    .default("summary")
    .describe("What a visitor without a role may read. Such a visitor can never change anything."),
});
export type SignIn = z.infer<typeof SignIn>;
