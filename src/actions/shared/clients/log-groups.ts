import { isRecord, parseJson } from "../../../lib/json.ts";
import { fromJson } from "../../../server-log/log-line.ts";
import { fingerprintOf, toQuote } from "../../../server-log/message.ts";
import type { Mount } from "../../../vault/endpoints/mounts.ts";

/** Lines that differ only in ids and numbers. `text` is redacted. */
export type LogGroup = { readonly text: string; readonly count: number; readonly isOfMount: boolean };

const MAX_LINE = 16_384;
const MAX_TEXT = 200;

/** Plugins report a refused login only at the level debug. */
const FAILURE = /\b(?:error|fail(?:ed|ure)?|unauthorized|denied|refused|invalid|unable|cannot)\b/iu;

/** Groups the failures in `sys/monitor`'s stream: those of the mount first, then the most frequent. */
export function groupLog(log: string, mount: Pick<Mount, "path" | "accessor"> | undefined): readonly LogGroup[] {
  const groups = new Map<string, LogGroup>();
  for (const raw of log.split("\n")) {
    const fields = raw.length > MAX_LINE ? undefined : parseJson(raw);
    const line = isRecord(fields) ? fromJson(fields) : undefined;
    if (line === undefined || !(["warn", "error"].includes(line.level) || FAILURE.test(line.text))) continue;
    const isOfMount = mount !== undefined && Object.values(fields ?? {}).some((value) => mentionsMount(value, mount));
    const key = `${isOfMount} ${fingerprintOf(line.text)}`;
    const { text = toQuote(line.text, MAX_TEXT), count = 0 } = groups.get(key) ?? {};
    groups.set(key, { text, count: count + 1, isOfMount });
  }
  return [...groups.values()].toSorted(
    (left, right) => Number(right.isOfMount) - Number(left.isOfMount) || right.count - left.count,
  );
}

/** A plugin's logger is named after its mount's accessor, and a lease after its path. */
function mentionsMount(value: unknown, { path, accessor }: Pick<Mount, "path" | "accessor">): boolean {
  return typeof value === "string" && (value.startsWith(path) || (accessor !== "" && value.includes(accessor)));
}

export const LOG_CAUSES = ["descriptors", "tls", "credentials", "unreachable", "exhausted", "other"] as const;

/** The error messages of Go's network code, databases, directories and cloud APIs. The first match wins. */
const CAUSE_PATTERNS: readonly (readonly [(typeof LOG_CAUSES)[number], RegExp])[] = [
  ["descriptors", /too many open files/iu],
  ["tls", /x509:|tls: /iu],
  ["exhausted", /too many (?:connections|clients|requests)|connection slots|throttl|rate exceeded|limitexceeded/iu],
  [
    "credentials",
    /authentication failed|(?<!login )unauthori[sz]ed|access ?denied|invalid credentials|login failed|forbidden|permission denied|expiredtoken|invalidclienttokenid|invalid_client/iu,
  ],
  [
    "unreachable",
    /connection re(?:fused|set)|no such host|no route|unreachable|i\/o timeout|timed out|deadline exceeded/iu,
  ],
];

export function causeIn(text: string): (typeof LOG_CAUSES)[number] {
  return CAUSE_PATTERNS.find(([, sign]) => sign.test(text))?.[0] ?? "other";
}
