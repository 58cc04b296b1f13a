import { z } from "zod";
import { parseJson } from "../../../lib/json.ts";
import { redactServerMessage } from "../../../lib/redact-server-text.ts";
import type { Mount } from "../../../vault/endpoints/mounts.ts";

/** Lines that differ only in ids and numbers. `text` is redacted. */
export type LogGroup = { readonly text: string; readonly count: number; readonly isOfMount: boolean };

const Line = z.looseObject({
  "@level": z.string(),
  "@message": z.string(),
  "@module": z.string().default(""),
  error: z.string().optional().catch(undefined),
  err: z.string().optional().catch(undefined),
});

const MAX_LINE = 16_384;
const MAX_TEXT = 200;
const MAX_START = 50;

/** Plugins report a refused login only at the level debug. */
const FAILURE = /\b(?:error|fail(?:ed|ure)?|unauthorized|denied|refused|invalid|unable|cannot)\b/iu;

/**
 * Groups the failures in a server's log: those of the mount first, then the most frequent. Of a line, only message and
 * error are kept, because its other fields name leases, users and paths of secrets.
 */
export function groupLog(log: string, mount: Pick<Mount, "path" | "accessor"> | undefined): readonly LogGroup[] {
  const groups = new Map<string, LogGroup>();
  for (const raw of log.split("\n")) {
    const line = raw.length > MAX_LINE ? undefined : Line.safeParse(parseJson(raw)).data;
    if (line === undefined) continue;
    const message = [line["@message"], line.error ?? line.err].filter(Boolean).join(": ");
    if (!["warn", "error"].includes(line["@level"]) && !FAILURE.test(message)) continue;
    const isOfMount = mount !== undefined && Object.values(line).some((value) => mentionsMount(value, mount));
    const key = `${isOfMount} ${message.replaceAll(/\S+/gu, (word) => (/\d/u.test(word) ? "#" : word))}`;
    const { text = readable(message), count = 0 } = groups.get(key) ?? {};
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

/** Go wraps errors from the outside in, so a long text keeps its start and its end. Redacts before it cuts. */
function readable(message: string): string {
  const text = redactServerMessage(message).replaceAll("`", "'");
  if (text.length <= MAX_TEXT) return text;
  const start = text.slice(0, MAX_START).replace(/: .*|\s\S*$/u, "");
  const end = text.slice(MAX_START + 4 - MAX_TEXT).replace(/^.{0,60}?: /u, "");
  return `${start}: … ${end}`.toWellFormed();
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
