import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { tokenLookupSelf } from "../../vault/endpoints/tokens.ts";
import { gauge, withValue, type Collector } from "../collector.ts";

const DEADLINE_SHARE = 0.4;

const expires = gauge(
  "sealwatch_token_expire_timestamp_seconds",
  "Unix time when the exporter's token expires unless it is renewed. No sample when it never does (sealwatch_token_expires 0).",
);
const ttl = gauge(
  "sealwatch_token_ttl_seconds",
  "The token's remaining TTL by Vault's own clock. No sample when it never expires (sealwatch_token_expires 0).",
);
const creationTtl = gauge(
  "sealwatch_token_creation_ttl_seconds",
  "The TTL that the token was issued with. No sample when it never expires (sealwatch_token_expires 0).",
);
const canExpire = gauge(
  "sealwatch_token_expires",
  "1 if the exporter's token expires, 0 if it never does (a root token).",
);
const renewable = gauge("sealwatch_token_renewable", "1 if the exporter's token can be renewed, 0 if not.");
const orphan = gauge(
  "sealwatch_token_orphan",
  "1 if the exporter's token outlives the token that created it, 0 if it is revoked with it.",
);

/** When the exporter's token expires, every collector that needs a token fails. */
export const ownToken: Collector = {
  name: "own-token",
  help: "The exporter's own token, looked up on the active node; never the token itself.",
  families: [expires, ttl, creationTtl, canExpire, renewable, orphan],
  policy: [{ path: "auth/token/lookup-self", capabilities: ["read"] }],
  async collect(context) {
    const active = await context.active();
    const token = await active.read(tokenLookupSelf, callBudget(context, DEADLINE_SHARE));
    const hasExpiry = token.expiresAtSeconds !== undefined;
    return [
      withValue(expires, token.expiresAtSeconds),
      withValue(ttl, hasExpiry ? token.ttlSeconds : undefined),
      withValue(creationTtl, hasExpiry ? token.creationTtlSeconds : undefined),
      withValue(canExpire, Number(hasExpiry)),
      withValue(renewable, Number(token.renewable)),
      withValue(orphan, Number(token.orphan)),
    ];
  },
};
