import { globSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/lib/package/files.ts";
import type { CallOptions, VaultTransport } from "../../src/vault/call.ts";
import type { Change, Endpoint, StreamedEndpoint } from "../../src/vault/endpoint.ts";
import { createVaultNode } from "../../src/vault/node.ts";

/**
 * One call of the API as the program makes it; with `unread` nothing of a good response is read here (a stream, or a
 * change that says nothing).
 */
export type EndpointCall = {
  readonly file: string;
  readonly name: string;
  readonly unread: boolean;
  readonly response: Endpoint<unknown>["response"] | undefined;
  readonly call: (transport: VaultTransport, options: CallOptions) => Promise<unknown>;
};

type Reader = (transport: VaultTransport, ...rest: readonly unknown[]) => Promise<unknown>;

export const ENDPOINT_FILES = globSync(["src/vault/endpoints/*.ts", "src/features/*/endpoints.ts"], {
  cwd: packageRoot,
}).toSorted();

const CONNECTION = { mount: "database", connection: "orders" };
const PREFIX = { namespace: "", mount: "secret/" };

/** What a function takes (a reader: between the transport and the options), where one text is not enough. */
const ARGUMENTS: Readonly<Record<string, readonly unknown[]>> = {
  readOperateCapabilities: [["sys/health"]],
  quotaUpdate: ["global", { rate: 1, intervalSeconds: 1, path: "" }],
  ownCapabilities: [["sys/health"]],
  auditHash: ["file", "value"],
  databaseConnection: [CONNECTION],
  connectionReset: [CONNECTION],
  rootCredentialRotation: [CONNECTION],
  databaseNames: ["database", "config"],
  staticRole: ["database", "app"],
  secretMetadata: [{ mount: "secret", path: "canary" }],
  mountTypes: [PREFIX],
  secretNames: [PREFIX, "shop/"],
  currentVersion: [PREFIX, "shop/database"],
};

/** Functions that make no call. */
const HELPERS = new Set([
  "isSameUser",
  "metadataPath",
  "restoreDrillPolicy",
  "explainBrokenSnapshot",
  "inNamespace",
  "policyPrefix",
  "secretMetadataPolicy",
]);

/** These take a node, and call only endpoints that are in the matrix themselves. */
const COMPOSED = new Set(["isUnsealedNamespace", "listNamespaces", "readMounts", "supportsNamespaces"]);

/** What changes something and says nothing of worth; of the last the content is worth nothing here. */
const CHANGES = new Set(["sealNode", "streamRaftSnapshot"]);

/** Gives every call that one of `ENDPOINT_FILES` exports: endpoints as data, functions that make one of a name, and readers. */
export async function everyEndpoint(): Promise<readonly EndpointCall[]> {
  const found = await Promise.all(
    ENDPOINT_FILES.map(async (file) => {
      const exported = (await import(join(packageRoot, file))) as Readonly<Record<string, unknown>>;
      return Object.entries(exported).flatMap(([name, value]) => toCall(file, name, value));
    }),
  );
  return found.flat();
}

function toCall(file: string, name: string, value: unknown): readonly EndpointCall[] {
  if (typeof value !== "function") return fromData(file, name, value);
  if (HELPERS.has(name) || COMPOSED.has(name)) return [];
  if (name.startsWith("read") || CHANGES.has(name)) {
    const given = ARGUMENTS[name] ?? [];
    const call: EndpointCall["call"] = async (transport, options) =>
      await readOut(await (value as Reader)(transport, ...given, options));
    return [{ file, name, unread: CHANGES.has(name), response: undefined, call }];
  }
  const given = ARGUMENTS[name] ?? ["example/"];
  return fromData(file, name, (value as (...all: readonly unknown[]) => unknown)(...given));
}

/** A stream is a call that goes on until it is read. */
async function readOut(response: unknown): Promise<unknown> {
  const { body } = Object(response) as { readonly body?: AsyncIterable<Uint8Array> };
  let bytes = 0;
  if (body === undefined) return response;
  for await (const piece of body) {
    bytes += piece.length;
    if (bytes > 1_000_000) break;
  }
  return bytes;
}

function fromData(file: string, name: string, value: unknown): readonly EndpointCall[] {
  if (typeof value !== "object" || value === null || !("path" in value) || "capabilities" in value) return [];
  if ("method" in value) {
    const change = value as Change<unknown>;
    const call: EndpointCall["call"] = async (transport, options) =>
      await createVaultNode(transport, "").change(change, options);
    return [{ file, name, unread: change.response === undefined, response: change.response, call }];
  }
  if ("response" in value) {
    const endpoint = value as Endpoint<unknown>;
    const call: EndpointCall["call"] = async (transport, options) =>
      await createVaultNode(transport, "").read(endpoint, options);
    return [{ file, name, unread: false, response: endpoint.response, call }];
  }
  const call: EndpointCall["call"] = async (transport, options) => {
    const { body } = await transport.stream({ ...options, ...(value as StreamedEndpoint), maxBytes: 1_000_000 });
    let bytes = 0;
    for await (const chunk of body) bytes += chunk.length;
    return bytes;
  };
  return [{ file, name, unread: true, response: undefined, call }];
}
