import { parseResponse, type CallOptions, type ListenerProbe, type VaultStream, type VaultTransport } from "./call.ts";
import type { Change, Endpoint, StreamedEndpoint } from "./endpoint.ts";
import { readSysHealth, readSysLeader, type ServingSince, type SysHealth, type SysLeader } from "./endpoints/health.ts";
import { irrevocableLeases, type IrrevocableLeases } from "./endpoints/leases.ts";
import {
  autopilotState,
  raftConfiguration,
  streamRaftSnapshot,
  type AutopilotState,
  type RaftConfiguration,
} from "./endpoints/raft.ts";
import { sealNode, sysSealStatus, type SealOptions, type SysSealStatus } from "./endpoints/seal.ts";
import { readOperateCapabilities, type Capabilities } from "./endpoints/tokens.ts";

/** One server, or the only configured address. A new endpoint needs no new method here. */
export type VaultNode = {
  /** The name in the configuration, and the label `vault_node`. */
  readonly name: string;
  readonly raftNodeId: string;
  readonly address: string;
  /** Only if discovery or the configuration names its pod. */
  readonly pod?: string | undefined;

  readonly read: <T>(endpoint: Endpoint<T>, options?: CallOptions) => Promise<T>;
  readonly stream: (endpoint: StreamedEndpoint, options?: CallOptions) => Promise<VaultStream>;
  readonly health: (options?: CallOptions) => Promise<SysHealth>;
  readonly leader: (options?: CallOptions) => Promise<SysLeader>;
  readonly sealStatus: (options?: CallOptions) => Promise<SysSealStatus>;
  readonly raftConfiguration: (options?: CallOptions) => Promise<RaftConfiguration>;
  readonly autopilotState: (options?: CallOptions) => Promise<AutopilotState>;
  readonly irrevocableLeases: (options?: CallOptions) => Promise<IrrevocableLeases>;
  /** Connects and inspects the certificate. Sends nothing and never throws: the other calls report why they fail. */
  readonly probeListener: (options?: CallOptions) => Promise<ListenerProbe>;
  /**
   * What the token for actions may do on these paths. Undefined if the token may not query that. Throws `denied` if the
   * token is not valid.
   */
  readonly operateCapabilities: (paths: readonly string[], options?: CallOptions) => Promise<Capabilities | undefined>;

  // THESE THREE NEED AN APPROVAL. They send the token for actions, and `guardCluster` checks each of them.
  readonly change: <T>(change: Change<T>, options?: CallOptions) => Promise<T>;
  /** Not a `Change`, because it retries. */
  readonly seal: (options?: SealOptions) => Promise<void>;
  /** Changes nothing, but reads the whole storage. */
  readonly streamRaftSnapshot: (options?: CallOptions) => Promise<VaultStream>;
};

export function createVaultNode(transport: VaultTransport, raftNodeId: string, pod?: string): VaultNode {
  const seen: ServingSince = { since: undefined };

  const read: VaultNode["read"] = async ({ response: answer, question, interval: _interval, ...request }, options) => {
    const verb =
      question === undefined
        ? ({ method: "GET" } as const)
        : ({ method: "POST", body: question, isQuery: true } as const);
    const response = await transport.request({ ...options, ...request, ...verb });
    return parseResponse(transport, request.path, answer, response);
  };

  const change = async <T>(
    { response: answer, timeoutMs, ...request }: Change<T>,
    options?: CallOptions,
  ): Promise<T> => {
    const usualTime = timeoutMs === undefined ? {} : { timeoutMs };
    const response = await transport.request({ ...usualTime, ...options, ...request, token: "operate" });
    return answer === undefined ? (undefined as T) : parseResponse(transport, request.path, answer, response);
  };

  return {
    name: transport.nodeName,
    raftNodeId,
    address: transport.address,
    ...(pod === undefined ? {} : { pod }),
    read,
    stream: async ({ interval: _interval, ...endpoint }, options) =>
      await transport.stream({ ...options, ...endpoint }),
    health: async (options) => await readSysHealth(transport, options),
    leader: async (options) => await readSysLeader(transport, options, seen),
    sealStatus: async (options) => await read(sysSealStatus, options),
    raftConfiguration: async (options) => await read(raftConfiguration, options),
    autopilotState: async (options) => await read(autopilotState, options),
    irrevocableLeases: async (options) => await read(irrevocableLeases, options),
    probeListener: async (options) => await transport.probeListener(options),
    operateCapabilities: async (paths, options) => await readOperateCapabilities(transport, paths, options),
    change,
    seal: async (options) => await sealNode(transport, options),
    streamRaftSnapshot: async (options) => await streamRaftSnapshot(transport, options),
  };
}
