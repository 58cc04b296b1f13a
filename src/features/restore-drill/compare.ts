import { toFailure, type Failure } from "../../lib/failure.ts";
import { plain } from "../../lib/plain-text.ts";
import { shortList } from "../../lib/short-list.ts";
import type { Endpoint } from "../../vault/endpoint.ts";
import { declaredAuditDevices, sysAudit } from "../../vault/endpoints/audit.ts";
import { policyNames } from "../../vault/endpoints/policies.ts";
import { entityCount } from "./endpoints.ts";
import { sysAuthMethods, sysMounts } from "../../vault/endpoints/mounts.ts";
import type { Comparison } from "./result.ts";

/** Reads from the source's active node, or from the copy. */
export type ReadEndpoint = <T>(endpoint: Endpoint<T>) => Promise<T>;

type Reading<T> = { readonly value: T } | { readonly failure: Failure };
type Names = readonly string[];
type ComparisonOutcome = Omit<Comparison, "subject">;

export type Inventory = {
  readonly mounts: Reading<Names>;
  readonly authMethods: Reading<Names>;
  readonly auditDevices: Reading<Names>;
  readonly policies: Reading<Names>;
  readonly entities: Reading<number>;
};

/** Never throws: a part that cannot be read holds its failure. */
export async function readInventory(read: ReadEndpoint): Promise<Inventory> {
  const paths = async (endpoint: Endpoint<readonly { readonly path: string }[]>): Promise<Names> =>
    (await read(endpoint)).map(({ path }) => path);
  const [mounts, authMethods, auditDevices, policies, entities] = await Promise.all([
    attempt(paths(sysMounts)),
    attempt(paths(sysAuthMethods)),
    attempt(paths(sysAudit)),
    attempt(read(policyNames)),
    attempt(read(entityCount)),
  ]);
  return { mounts, authMethods, auditDevices, policies, entities };
}

/** Why nothing of an inventory could be read; undefined if a part could. */
export function whyUnreadable(inventory: Inventory): Failure | undefined {
  const readings = Object.values(inventory);
  const failures = readings.flatMap((reading) => ("failure" in reading ? [reading.failure] : []));
  return failures.length === readings.length ? failures[0] : undefined;
}

/** OpenBao removes a device that the configuration declared as soon as it starts without that declaration. */
export async function readDeclaredDevices(read: ReadEndpoint): Promise<Reading<Names>> {
  return await attempt(read(declaredAuditDevices));
}

/** `declared` are the source's audit devices that no restore brings back. */
export function compareInventories(
  copy: Inventory,
  source: Inventory,
  declared: Reading<Names> = { value: [] },
): readonly Comparison[] {
  const compareDevices = (ofCopy: Names, ofSource: Names) => compareAuditDevices(ofCopy, ofSource, declared);
  return [
    { subject: "mounts", ...compareReadings(copy.mounts, source.mounts, compareNames) },
    { subject: "auth methods", ...compareReadings(copy.authMethods, source.authMethods, compareNames) },
    { subject: "audit devices", ...compareReadings(copy.auditDevices, source.auditDevices, compareDevices) },
    { subject: "policies", ...compareReadings(copy.policies, source.policies, compareNames) },
    { subject: "entities", ...compareReadings(copy.entities, source.entities, compareCounts) },
  ];
}

function compareReadings<T extends Names | number>(
  copy: Reading<T>,
  source: Reading<T>,
  compare: (copy: T, source: T) => ComparisonOutcome,
): ComparisonOutcome {
  if ("failure" in copy) return { verdict: "unknown", text: copy.failure.message };
  if ("value" in source) return compare(copy.value, source.value);
  const count = typeof copy.value === "number" ? copy.value : copy.value.length;
  return { verdict: "unknown", text: `${count} in the copy; ${source.failure.message}` };
}

function compareCounts(copy: number, source: number): ComparisonOutcome {
  return copy === source
    ? { verdict: "same", text: `${copy} in both` }
    : { verdict: "differs", text: `${copy} in the copy, ${source} in the source` };
}

function compareNames(copy: Names, source: Names): ComparisonOutcome {
  const [onlyInSource, onlyInCopy] = [without(source, copy), without(copy, source)];
  if (onlyInSource.length + onlyInCopy.length === 0) return { verdict: "same", text: `${copy.length} in both` };
  const parts = [
    `${copy.length} in the copy, ${source.length} in the source`,
    ...(onlyInSource.length === 0 ? [] : [`only in the source: ${listNames(onlyInSource)}`]),
    ...(onlyInCopy.length === 0 ? [] : [`only in the copy: ${listNames(onlyInCopy)}`]),
  ];
  return { verdict: "differs", text: parts.join("; ") };
}

function compareAuditDevices(copy: Names, source: Names, declared: Reading<Names>): ComparisonOutcome {
  if ("failure" in declared) {
    const all = compareNames(copy, source);
    if (without(source, copy).length === 0) return all;
    const why = `the source's configuration may declare them, but ${declared.failure.message}`;
    return { verdict: "unknown", text: `${all.text}; ${why}` };
  }
  const stored = compareNames(without(copy, declared.value), without(source, declared.value));
  if (declared.value.length === 0) return stored;
  const leftOut = `left out, because the source's configuration declares them: ${listNames(declared.value)}`;
  return { ...stored, text: `${stored.text}; ${leftOut}` };
}

function without(names: Names, others: Names): Names {
  return [...new Set(names).difference(new Set(others))];
}

const MAX_NAMES = 10;

export function listNames(names: Names): string {
  return plain(shortList(names.toSorted(), MAX_NAMES)).replaceAll(/\s+/gu, " ");
}

async function attempt<T>(reading: Promise<T>): Promise<Reading<T>> {
  return await reading.then(
    (value) => ({ value }),
    (error: unknown) => ({ failure: toFailure(error) }),
  );
}
