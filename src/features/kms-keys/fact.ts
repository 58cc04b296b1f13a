import { toFailure } from "../../lib/failure.ts";
import type { KeyCondition } from "../../vocabulary/key-condition.ts";
import { defineFact, type Dated } from "../../diagnosis/facts/fact.ts";
import type { KeyReport } from "../../vocabulary/key-report.ts";

export type KmsKeys = {
  /** A key that cannot be read keeps its last known state, so that a failed read does not look like a repair. */
  readonly keys: readonly KeyReport[];
  /** Why a key's present state is unknown. */
  readonly unread: string | undefined;
};

const UNREAD: ReadonlySet<KeyCondition> = new Set(["unreachable", "throttled", "denied", "unknown"]);

/** The keys of `clusters[].kmsKeys`, as their KMS describes them. Needs no node. */
export const kmsKeys = defineFact<KmsKeys>({
  policy: [],
  expiries: ({ keys }) =>
    keys.flatMap(({ name: subject, expiresAt: at }) =>
      at === undefined ? [] : [{ kind: "kms-key", subject, name: "", at }],
    ),
  read: async (reads, before) => {
    const known = before?.value.keys ?? [];
    try {
      const reports = (await reads.keys?.(reads)) ?? [];
      const lastOf = (key: KeyReport): KeyReport =>
        known.find(({ name, id }) => name === key.name && id === key.id) ?? key;
      return { keys: reports.map((key) => (isUnread(key) ? lastOf(key) : key)), unread: reports.find(isUnread)?.says };
    } catch (error) {
      return { keys: known, unread: toFailure(error).message };
    }
  },
});

export function isUnread({ condition }: KeyReport): boolean {
  return UNREAD.has(condition);
}

export function explainUnreadKeys({
  last,
}: {
  readonly last: { readonly kmsKeys?: Dated<KmsKeys> };
}): string | undefined {
  return last.kmsKeys?.value.unread;
}

/** One finding for all these keys, with the commands that restore them if their KMS has such commands. */
export function keyFindings(
  keys: readonly KeyReport[],
  unread: string | undefined,
): readonly { detail: string; helps?: string }[] {
  if (keys.length === 0) return [];
  const commands = keys.flatMap(({ command }) => (command === undefined ? [] : [`\`${command}\``]));
  const helps = `Do not restart any node. Pause automatic restarts. Unless the key's owner intended this, run: ${commands.join("; ")}`;
  const detail = `${unread === undefined ? "" : "last known: "}${keys.map(({ says }) => says).join(" ")}`;
  return [{ detail: detail.replace(/\.$/u, ""), ...(commands.length > 0 && { helps }) }];
}
