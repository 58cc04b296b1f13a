import { readFile } from "node:fs/promises";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { text as readText } from "node:stream/consumers";
import { createSecureContext, type SecureContext } from "node:tls";
import { z } from "zod";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { OpenBaoResponse } from "./openbao.ts";

/** `path` is below `/v1/`. An empty token sends none. */
type ApiRequest = {
  readonly address: string;
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
  readonly token?: string;
  readonly timeoutMs?: number;
};

/** Resolves for any status code; only a broken connection or the timeout throws. */
export type ApiClient = (request: ApiRequest) => Promise<OpenBaoResponse>;

const TIMEOUT_MS = 20_000;

/**
 * Separate from `src/vault` on purpose: tests compare what the program says about a cluster with what this client says.
 * It follows no redirect and keeps no connection open.
 */
export async function createApiClient(caFile: string): Promise<ApiClient> {
  const secureContext = caFile === "" ? undefined : createSecureContext({ ca: await readFile(caFile, "utf8") });
  return (request) => send(request, secureContext);
}

async function send(request: ApiRequest, secureContext: SecureContext | undefined): Promise<OpenBaoResponse> {
  const url = new URL(`/v1/${request.path}`, request.address);
  const text = request.body === undefined ? undefined : JSON.stringify(request.body);
  const options = {
    method: request.method,
    headers: {
      ...(request.token === undefined || request.token === "" ? {} : { "x-vault-token": request.token }),
      // Node sends no length with a DELETE by itself, and then Vault sees no body.
      ...(text === undefined ? {} : { "content-length": Buffer.byteLength(text) }),
    },
    agent: false as const,
    signal: timeoutSignal(request.timeoutMs ?? TIMEOUT_MS),
    ...(secureContext === undefined ? {} : { secureContext }),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (url.protocol === "https:" ? httpsRequest : httpRequest)(url, options, resolve).on("error", reject).end(text);
  });
  return { statusCode: response.statusCode ?? 0, body: parseBody(await readText(response)) };
}

function parseBody(text: string): unknown {
  if (text === "") return undefined;
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return text;
  }
}

const SealStatus = z.object({ initialized: z.boolean(), sealed: z.boolean() });
const Leader = z.object({
  ha_enabled: z.boolean().optional(),
  is_self: z.boolean().default(false),
  active_time: z.string().optional(),
});
const Autopilot = z.object({ data: z.object({ healthy: z.boolean(), voters: z.array(z.string()).nullish() }) });

export async function readSealStatus(api: ApiClient, address: string): Promise<z.infer<typeof SealStatus>> {
  return SealStatus.parse((await api({ address, method: "GET", path: "sys/seal-status" })).body);
}

/** Throws for a sealed node, which returns 503. */
export async function readLeader(
  api: ApiClient,
  address: string,
): Promise<{ readonly isSelf: boolean; readonly activeSince: number }> {
  const { statusCode, body } = await api({ address, method: "GET", path: "sys/leader", timeoutMs: 2000 });
  if (statusCode !== 200) throw new Error(`sys/leader on ${address} was answered ${statusCode}`);
  const { ha_enabled: hasHa, is_self: isSelf, active_time: activeTime } = Leader.parse(body);
  return { isSelf: isSelf || hasHa === false, activeSince: activeTime === undefined ? 0 : Date.parse(activeTime) };
}

/** Must be called on the active node. */
export async function readAutopilot(
  api: ApiClient,
  address: string,
  token: string,
): Promise<{ readonly healthy: boolean; readonly voters: readonly string[] }> {
  const path = "sys/storage/raft/autopilot/state";
  const { statusCode, body } = await api({ address, method: "GET", path, token });
  if (statusCode !== 200) throw new Error(`${path} on ${address} was answered ${statusCode}`);
  const { healthy, voters } = Autopilot.parse(body).data;
  return { healthy, voters: voters ?? [] };
}
