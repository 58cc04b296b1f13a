import { toFailure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { Endpoint } from "../../vault/endpoint.ts";
import { securitySettings, type SecuritySettings } from "./endpoints.ts";
import type { SysSealStatus } from "../../vault/endpoints/seal.ts";
import { sysHostInfo, type HostInfo } from "../../vault/endpoints/server.ts";
import { isUnsealed } from "../../diagnosis/observation/node-state.ts";
import type { NodeProbe } from "../../diagnosis/observation/probe-nodes.ts";
import type { ReadResult } from "./attempt.ts";

export type NodeReading = {
  readonly name: string;
  readonly address: string;
  readonly seal: ReadResult<Pick<SysSealStatus, "type" | "recoverySeal" | "migration" | "initialized" | "storageType">>;
  readonly settings: ReadResult<SecuritySettings>;
  readonly swapBytes: ReadResult<number>;
};

type NodeResponses = {
  readonly probe: NodeProbe;
  readonly settings: ReadResult<SecuritySettings>;
  readonly host: ReadResult<HostInfo>;
};

const NOT_ITS_OWN = { why: "as a standby it does not report its own settings" };

/** Reads each node's own state and settings. Never throws. */
export async function readNodes(probes: readonly NodeProbe[], call: CallOptions): Promise<readonly NodeReading[]> {
  const all = await Promise.all(
    probes.map(async (probe): Promise<NodeResponses> => {
      const [settings, host] = await Promise.all([
        readEndpoint(probe, securitySettings, call),
        readEndpoint(probe, sysHostInfo, call),
      ]);
      return { probe, settings, host };
    }),
  );
  const active = all.find(({ probe }) => probe.state === "active");
  return all.map((responses) =>
    toReading(responses.probe.state === "active" ? responses : withoutForwarded(responses, active)),
  );
}

async function readEndpoint<T>(probe: NodeProbe, endpoint: Endpoint<T>, call: CallOptions): Promise<ReadResult<T>> {
  const { node, state, failure } = probe;
  if (failure !== undefined || !isUnsealed(state)) return { why: failure?.message ?? `it is ${state}` };
  try {
    return { value: await node.read(endpoint, call) };
  } catch (error) {
    const { reason, message } = toFailure(error);
    return reason === "standby" ? NOT_ITS_OWN : { why: message };
  }
}

/**
 * An OpenBao standby that serves no reads returns the active node's responses, and nothing marks them as forwarded. So
 * a standby's responses count only if their listeners or host name differ from the active node's.
 */
function withoutForwarded(standby: NodeResponses, active: NodeResponses | undefined): NodeResponses {
  const isOwn = [listenersOf, hostnameOf].some((mark) => {
    const [own, actives] = [mark(standby), active && mark(active)];
    return own !== undefined && actives !== undefined && own !== actives;
  });
  if (isOwn) return standby;
  const { probe, settings, host } = standby;
  return { probe, settings: "why" in settings ? settings : NOT_ITS_OWN, host: "why" in host ? host : NOT_ITS_OWN };
}

function listenersOf({ settings }: NodeResponses): string | undefined {
  return "value" in settings ? JSON.stringify(settings.value.listeners) : undefined;
}

function hostnameOf({ host }: NodeResponses): string | undefined {
  return "value" in host ? host.value.hostname : undefined;
}

function toReading({ probe: { node, seal, failure }, settings, host }: NodeResponses): NodeReading {
  return {
    name: node.name,
    address: node.address,
    seal: seal === undefined ? { why: failure?.message ?? "it did not report its seal type" } : { value: seal },
    settings,
    swapBytes: "why" in host ? host : swapOf(host.value),
  };
}

function swapOf({ memory }: HostInfo): ReadResult<number> {
  return memory === undefined ? { why: "it cannot read its machine's memory" } : { value: memory.swapTotalBytes };
}
