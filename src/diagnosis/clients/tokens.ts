import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { tokenLifeByAccessor } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { Expiry } from "./expiry.ts";

type TokenReadContext = {
  readonly node: Pick<VaultNode, "read">;
  readonly token: { readonly name: string; readonly accessor: string };
  readonly call: CallOptions;
  readonly now: Timestamp;
};

/** Empty for a token that never expires. `before` is the last result for the same accessor. */
export async function readTokenExpiry(
  { node, token, call, now }: TokenReadContext,
  before: readonly Expiry[] | undefined,
): Promise<readonly Expiry[]> {
  const named = { kind: "token", subject: token.name, name: "" } as const;
  try {
    const life = await node.read(tokenLifeByAccessor(token.accessor), call);
    if (life.expiresAtSeconds === undefined) return [];
    // An agent renews its token before a tenth of its life is left.
    const noticeMs = (1000 * life.creationTtlSeconds) / (life.wasRenewed === true ? 10 : 3);
    return [{ ...named, at: 1000 * life.expiresAtSeconds, noticeMs }];
  } catch (error) {
    if (toFailure(error).reason !== "not-found") throw error;
    // One that was never seen alive may be a typing mistake, so it wakes nobody.
    if (before === undefined) return [{ ...named, at: now, noticeMs: 0, isGone: true }];
    const [{ at, noticeMs } = { at: now, noticeMs: 1 }] = before;
    return [{ ...named, at: Math.min(at, now), noticeMs, isGone: true }];
  }
}
