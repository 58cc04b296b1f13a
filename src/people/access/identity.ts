import { z } from "zod";

/** A person's identity, as asserted by an issuer or a proxy. It has no role: that is looked up at each request. */
export const Identity = z.object({
  via: z.enum(["oidc", "proxy", "token"]),
  /** Never reassigned to another person. */
  sub: z.string(),
  /** What `people[].oidc` is compared with; for a personal token, the listed person's name. */
  subject: z.string(),
  /** Further accounts that the token names, such as `email:…`. They grant nothing: they only show who is who. */
  aliases: z.array(z.string()).optional(),
  /** Those of the configured groups' claims that the person has. */
  claims: z.array(z.object({ name: z.string().optional(), value: z.string() })),
  /** Of a personal token: its keyed digest. */
  credential: z.string().optional(),
  /** The id of the session in which the identity was presented. */
  session: z.string().optional(),
  /** Of a personal token. No session outlasts it. */
  expiresAt: z.number().optional(),
  /** The names of the claims that the issuer sent, for display. */
  received: z.string().optional(),
  /** Clauses that say why the person may lack a group. */
  untold: z.array(z.string()).optional(),
});
export type Identity = z.infer<typeof Identity>;
