import pMap from "p-map";
import { FailureError } from "../lib/failure.ts";
import { auditHash, sysAudit } from "../vault/endpoints/audit.ts";
import type { VaultNode } from "../vault/node.ts";
import { HASH_PREFIX, type AuditRecord } from "./audit-record.ts";
import { createValueFinder, type SearchValues } from "./record-filter.ts";

/** Limits the values per search, because hashing each one is an audited call. */
export const MAX_VALUES = 1000;

/** Limits concurrent calls, so that a search does not slow the server down. */
export const CONCURRENCY = 8;

export type HashOptions = {
  readonly node: VaultNode;
  readonly device: string;
  readonly signal: AbortSignal;
};

/** Has Vault hash a value with an audit device's salt. */
export async function hashValue({ node, device, signal }: HashOptions, value: string): Promise<string> {
  return await node.read(auditHash(device, value), { signal });
}

/**
 * Runs `task` for each of the other audit devices: each has its own salt, and the log may come from one of them.
 * Undefined if Vault refuses, for example because the token may not list devices. The search works without them.
 */
export async function withOtherDevices<T>(
  { node, device, signal }: HashOptions,
  task: (other: HashOptions) => Promise<T>,
): Promise<ReadonlyMap<string, T> | undefined> {
  const bare = (name: string): string => name.replace(/\/$/u, "");
  try {
    const devices = (await node.read(sysAudit, { signal })).map(({ path }) => bare(path));
    const results = new Map<string, T>();
    for (const other of devices.filter((each) => each !== bare(device)))
      results.set(other, await task({ node, device: other, signal }));
    return results;
  } catch (error) {
    if (signal.aborted || !(error instanceof FailureError)) throw error;
    return undefined;
  }
}

async function hashValues(options: HashOptions, values: readonly string[]): Promise<readonly string[]> {
  return await pMap(values, async (value) => await hashValue(options, value), { concurrency: CONCURRENCY });
}

/** One line of a list of values, in each form that may be meant: with and without surrounding spaces and quotes. */
export type Value = { readonly line: number; readonly forms: readonly string[] };

/** Which of the values the log holds, in any record. */
export type ValuesSeen = {
  readonly device: string;
  readonly count: number;
  /** Line numbers of the values that are not in the log. */
  readonly missing: readonly number[];
  /** The cluster's other audit devices; undefined if Vault did not list them. */
  readonly otherDevices: readonly string[] | undefined;
  /** The other device whose hashes are in the log, if none of those of `device` are. */
  readonly writtenBy: string | undefined;
};

/** Knows the hashes of the values, and records which of them occur in the log. */
export type ValueSearch = {
  readonly searchTerms: SearchValues;
  readonly see: (record: AuditRecord, text: string) => void;
  readonly result: () => ValuesSeen;
};

/**
 * Has Vault hash the values for this device and for all others: with the wrong salt, they would look as if they had
 * never been used.
 */
export async function prepareValueSearch(options: HashOptions, values: readonly Value[]): Promise<ValueSearch> {
  const forms = [...new Set(values.flatMap((value) => value.forms))];
  const plain = new Set(forms.filter((form) => !form.startsWith(HASH_PREFIX)));
  const own = await hashValues(options, [...plain]);
  const others = await withOtherDevices(options, async (other) => await hashValues(other, [...plain]));
  const hashOf = new Map([...plain].map((form, index) => [form, own[index] ?? ""]));
  // A hash that was copied from the log is searched for as it is.
  const hashes = new Set(forms.map((form) => hashOf.get(form) ?? form));
  const findValues = createValueFinder({
    plain,
    hashes: new Set([...hashes, ...[...(others?.values() ?? [])].flat()]),
  });
  const seen = new Set<string>();
  const seenInHashCalls = new Set<string>();
  return {
    searchTerms: { plain, hashes },
    see: (record, text) => {
      // A live log also holds the hashing calls above. They prove which salt it has, but are not a use of the value.
      const set = record.path.startsWith("sys/audit-hash/") ? seenInHashCalls : seen;
      for (const value of findValues(record, text)) set.add(value);
    },
    result: () => {
      const isSeen = (form: string): boolean => seen.has(form) || seen.has(hashOf.get(form) ?? form);
      const wrote = (ofDevice: readonly string[]): boolean =>
        ofDevice.some((hash) => seen.has(hash) || seenInHashCalls.has(hash));
      return {
        device: options.device,
        count: values.length,
        missing: values.filter((value) => !value.forms.some(isSeen)).map(({ line }) => line),
        otherDevices: others === undefined ? undefined : [...others.keys()],
        writtenBy: wrote(own) ? undefined : [...(others ?? [])].find(([, ofDevice]) => wrote(ofDevice))?.[0],
      };
    },
  };
}
