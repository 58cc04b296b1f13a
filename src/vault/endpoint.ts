import { z } from "zod";
import { refusal, type FailureError } from "../lib/failure.ts";
import type { Json } from "../lib/json.ts";
import type { VaultRequest } from "./call.ts";

/*
 * The forms in which `endpoints/` describes Vault's API. Each entry there names its verb and path, and in brackets the
 * capabilities that its token needs.
 */

/**
 * A signal that a setting may have changed: autopilot's members, the licence in `sys/health`, or one of Vault's own
 * metrics, by its value or by which of its series grow.
 */
export type InvalidationKey = "members" | "license" | { readonly metric: string; readonly by: "value" | "growth" };

/**
 * How long scrapes, pages and the bot share a response, in multiples of `exporter.readInterval`, unless its
 * invalidation key changes. A read without an interval is made at every poll. Of two endpoints with the same request,
 * only one may have an interval.
 */
export type ReadInterval = {
  readonly intervals: number;
  readonly invalidationKey?: InvalidationKey;
  /** For a `not-found` from a cluster whose storage is not raft. No invalidation key changes that. */
  readonly intervalsWithoutRaft?: number;
};

/** By default 15 seconds, 5 minutes and 10 minutes. */
export const READ_INTERVALS = { state: { intervals: 1 }, setting: { intervals: 20 }, rare: { intervals: 40 } } as const;

/** A read, for `node.read`. It must never change anything: no guard runs before it is sent. */
export type Endpoint<T> = Pick<VaultRequest, "path" | "query" | "accept" | "maxBytes" | "namespace"> & {
  readonly token: "none" | "read";
  readonly interval?: ReadInterval;
  /** Makes the read a POST with this body. Only for paths that change nothing, such as `sys/capabilities-self`. */
  readonly question?: Json;
  /** Lists only the fields that sealwatch needs, so that it fits all versions of both products. */
  readonly response: z.ZodType<T>;
};

/** A read whose response may be too large to hold in memory, for `node.stream`. */
export type StreamedEndpoint = Pick<VaultRequest, "path" | "query" | "maxBytes"> &
  Pick<Endpoint<unknown>, "token" | "interval">;

/**
 * A call that changes the cluster, for `node.change`. That method sends it with the token for actions, and in a run it
 * checks the guard first (`guardCluster`).
 *
 * NEVER add a change that replaces the root key. sealwatch never does that: OpenBao's `PUT sys/rotate/root` replaces it
 * without requiring a single key share. src/config/check-calls.ts refuses such paths under `calls`.
 */
export type Change<T = void> = Pick<VaultRequest, "method" | "path" | "query" | "body" | "timeoutMs" | "wrapMs"> & {
  /** Only for a change whose response the caller needs. */
  readonly response?: z.ZodType<T>;
};

/** The output type of a schema. */
export type Parsed<Schema extends z.ZodType> = Readonly<z.infer<Schema>>;

/** Most of Vault's responses come in an envelope, below `data`. */
export function enveloped<T>(schema: z.ZodType<T>): z.ZodType<T> {
  return z.object({ data: schema }).transform(({ data }) => data);
}

type CamelCase<Key> = Key extends `${infer Head}_${infer Tail}` ? `${Head}${Capitalize<CamelCase<Tail>>}` : Key;
type Camel<T> = { readonly [Key in keyof T as CamelCase<Key>]: T[Key] };

/** Renames `node_id` to `nodeId`, and so on; nested objects stay as they are. */
export function camel<T extends object>(fields: T): Camel<T> {
  const rename = (key: string): string => key.replaceAll(/_(.)/gu, (_, letter: string) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [rename(key), value])) as Camel<T>;
}

/** Escapes each segment of a lease prefix or a mount. Throws `refused` for `.` and `..`, which lead to another path. */
export function escapePath(prefix: string): string {
  const segments = prefix.split("/");
  if (segments.some((segment) => segment === "." || segment === "..")) throw leadsElsewhere();
  return segments.map((segment) => encodeURIComponent(segment.toWellFormed())).join("/");
}

function leadsElsewhere(): FailureError {
  return refusal(
    `cannot name leases by a prefix with "." or ".." in it: that is another path; check whether a proxy answers instead of Vault`,
  );
}

/** What Go's `ParseBool` takes as true. */
export function isGoTrue(value: unknown): boolean {
  return /^(?:1|t|true)$/iu.test(String(value));
}

/** What Go writes for "never". */
const ZERO_YEAR = "0001-";

/** Go's default format: `2026-12-22 13:42:30.284975207 +0000 UTC m=+2.105598096`. */
const PLAIN = /^(?<date>[\d-]+) (?<time>[\d:.]+) (?<hours>[+-]\d\d)(?<minutes>\d\d)\b.*$/u;

/**
 * Parses RFC 3339 or Go's default format into Unix seconds, with milliseconds. Undefined for Go's zero time and for
 * anything else.
 */
export function parseGoTime(text: string): number | undefined {
  const milliseconds = text.startsWith(ZERO_YEAR)
    ? Number.NaN
    : Date.parse(text.replace(PLAIN, "$<date>T$<time>$<hours>:$<minutes>"));
  return Number.isNaN(milliseconds) ? undefined : milliseconds / 1000;
}

const UNITS_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

const WHOLE = /^[+-]?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+$/u;

const PART = /(?<![\d.])(?<amount>[\d.]+)(?<unit>ns|us|µs|μs|ms|s|m|h)/gu;

/** Parses a Go duration ("1.2s", "24h0m0s", "920.007ms") into milliseconds; undefined for anything else. */
export function parseGoDuration(text: string): number | undefined {
  if (text === "0") return 0;
  if (!WHOLE.test(text)) return undefined;
  let total = 0;
  for (const { groups } of text.matchAll(PART)) {
    total += Number(groups?.["amount"]) * (UNITS_MS[groups?.["unit"] ?? ""] ?? 0);
  }
  return text.startsWith("-") ? -total : total;
}
