import { z } from "zod";
import type { Timestamp } from "../../../lib/clock.ts";
import { listGrant } from "../grants.ts";
import { FailureError, type FailureReason } from "../../../lib/failure.ts";
import type { Request, Requests } from "../../../kubernetes/request.ts";

/** One reading of one tool. */
export type ReadContext = {
  readonly requests: Pick<Requests, "readUnless">;
  readonly signal: AbortSignal;
  readonly at: Timestamp;
  /** Undefined if the read fails. The failure is reported, and the reading goes on without this part. */
  readonly attempt: <T>(read: Promise<T>) => Promise<T | undefined>;
};

const PAGE_SIZE = 250;
const MAX_PAGES = 40;

type Page = { readonly limit: number; readonly _continue?: string };

export function unreadable(reason: FailureReason, message: string): FailureError {
  return new FailureError({ reason, retryable: false, message });
}

/** Undefined if the API server does not serve the resource. Only the fields of `item` outlive their page. */
async function listPages<T>(
  { requests, signal }: ReadContext,
  item: z.ZodType<T>,
  requestOf: (page: Page) => Request<unknown>,
): Promise<readonly T[] | undefined> {
  // The client renames `continue` in the kinds that it knows.
  const metadata = z.object({ continue: z.string().optional(), _continue: z.string().optional() });
  const List = z.object({ items: z.array(item), metadata });
  const items: T[] = [];
  let request = requestOf({ limit: PAGE_SIZE });
  for (let pages = 0; pages < MAX_PAGES; pages += 1) {
    const response = await requests.readUnless([404], request, { signal });
    if (response === undefined) return undefined;
    const { data, error } = List.safeParse(response);
    if (data === undefined)
      throw unreadable(
        "refused",
        `cannot ${request.task}: ${error.issues[0]?.path.join(".")} has an unknown form; upgrade sealwatch`,
      );
    items.push(...data.items);
    const next = data.metadata.continue ?? data.metadata["_continue"] ?? "";
    if (next === "") return items;
    request = requestOf({ limit: PAGE_SIZE, _continue: next });
  }
  throw unreadable(
    "too-large",
    `cannot ${request.task}: there are more than ${PAGE_SIZE * MAX_PAGES}; use the operator's own metrics`,
  );
}

type CustomResource = {
  readonly group: string;
  readonly versions: readonly string[];
  readonly kind: string;
  readonly isOptional?: boolean;
};

/** Lists a custom resource in all namespaces, in the first of `versions` that is served. */
export async function listKind<T>(
  context: ReadContext,
  { group, versions, kind, isOptional }: CustomResource,
  item: z.ZodType<T>,
): Promise<readonly T[]> {
  const grant = listGrant(group, kind);
  for (const version of versions) {
    const items = await listPages(context, item, (page) => ({
      task: `list the ${kind}s`,
      grant,
      send: async (client, configuration): Promise<unknown> =>
        await new client.CustomObjectsApi(configuration).listClusterCustomObject({
          group,
          version,
          plural: grant.resource,
          ...page,
        }),
    }));
    if (items !== undefined) return items;
  }
  if (isOptional === true) return [];
  throw unreadable(
    "not-found",
    `the CRD ${grant.resource}.${group} (${versions.join(" or ")}) is not installed; install it, or correct secretDelivery`,
  );
}

const Warning = z.object({
  involvedObject: z.object({ uid: z.string().default("") }),
  reason: z.string().default(""),
  message: z.string().default(""),
  count: z.number().default(1),
  lastTimestamp: z
    .date()
    .nullish()
    .transform((date) => date?.getTime() ?? 0),
});
export type Warning = z.infer<typeof Warning>;

/** By the uid of their object, the newest first. Empty if they cannot be read. */
export async function listWarnings(
  context: ReadContext,
  apiVersion: string,
): Promise<ReadonlyMap<string, readonly Warning[]>> {
  const fieldSelector = `type=Warning,involvedObject.apiVersion=${apiVersion}`;
  const listing = listPages(context, Warning, (page) => ({
    task: `list the events of ${apiVersion}`,
    grant: listGrant("", "Event"),
    send: async (client, configuration) =>
      await new client.CoreV1Api(configuration).listEventForAllNamespaces({ fieldSelector, ...page }),
  }));
  const warnings = (await context.attempt(listing)) ?? [];
  return Map.groupBy(
    warnings.toSorted((left, right) => right.lastTimestamp - left.lastTimestamp),
    ({ involvedObject }) => involvedObject.uid,
  );
}
