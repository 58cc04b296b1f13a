import { z } from "zod";
import { tokenByAccessor, type FoundToken } from "../../vault/endpoints/tokens.ts";
import { defineCheck } from "../action.ts";
import { formatList } from "../sentence.ts";
import { ifFound, nodeRead } from "../shared/calls.ts";

const MAX_POLICIES = 20;

/** The output holds neither the token nor its accessor. */
export const token = defineCheck({
  name: "vault.token",
  summary: "Look a token up by its accessor",
  input: z.strictObject({ accessor: z.string().min(1).describe("The token's accessor, never the token itself.") }),
  output: z.object({
    exists: z
      .boolean()
      .describe("Vault knows a token with this accessor. If not, the other values are 0, empty or false."),
    display_name: z.string().describe("The name that its auth method gave it: `userpass-alice`."),
    path: z.string().describe("Where it was made: `auth/userpass/login/alice`."),
    policies: z.array(z.string()).describe("The token's policies and those of its identity, at most 20."),
    root: z.boolean().describe("The token has the `root` policy."),
    type: z.string().describe("`service` or `batch`, as Vault reports it."),
    ttl_seconds: z.int().describe("Seconds left; 0 when it never expires."),
    expires: z.string().describe("When it expires, in RFC 3339; empty if it never expires."),
    orphan: z.boolean().describe("It has no parent, so it is not revoked with another token."),
  }),
  sentence: (result) =>
    result.exists
      ? `The token of ${result.display_name} is valid. Policies: ${formatList(result.policies)}.`
      : "No token has this accessor.",
  policy: [{ path: "auth/token/lookup-accessor", capabilities: ["update"] }],
  read: async (context, { accessor }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const found = await ifFound(active.read(tokenByAccessor(accessor), nodeRead(context)));
    return found === undefined ? UNKNOWN : describe(found);
  },
});

const UNKNOWN = {
  exists: false,
  display_name: "",
  path: "",
  policies: [],
  root: false,
  type: "",
  ttl_seconds: 0,
  expires: "",
  orphan: false,
};

function describe({ displayName, path, policies, type, ttlSeconds, expires, orphan }: FoundToken) {
  return {
    exists: true,
    display_name: displayName,
    path,
    policies: policies.slice(0, MAX_POLICIES),
    root: policies.includes("root"),
    type,
    ttl_seconds: Math.trunc(ttlSeconds),
    expires,
    orphan,
  };
}
