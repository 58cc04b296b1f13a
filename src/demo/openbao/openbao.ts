import type { PortRange } from "./free-ports.ts";
import type { RaftLink } from "./raft-link.ts";

export type ServerProduct = "openbao" | "vault";

export type ShamirSeal = { readonly type: "shamir"; readonly shares?: number; readonly threshold?: number };

/** `stanza` is the `seal` stanza of any kind of auto-unseal. */
export type ServerSeal = ShamirSeal | { readonly type: "auto"; readonly stanza: string };

/**
 * OpenBao reads audit devices from its configuration; Vault gets them through the API when the cluster is initialized.
 */
export type AuditDevice = {
  readonly name: string;
  readonly type: "file" | "socket";
  readonly options: Readonly<Record<string, string>>;
};

export type OpenBaoOptions = {
  /** The path of `bao` or `vault` itself, and not of a wrapper script. */
  readonly binary: string;
  /** Data, logs, configuration and certificates go here. The caller makes it and removes it. */
  readonly directory: string;
  readonly nodes: 1 | 3 | 5;
  /** How many of the nodes, counted from the last, join as permanent non-voters. Only OpenBao has them. */
  readonly nonVoters?: number;
  /** The `storage` stanza of a storage that all nodes share, in place of raft. */
  readonly storageStanza?: string;
  /** Default: Shamir, 3 shares, threshold 2. */
  readonly seal?: ServerSeal;
  /** Nodes are called `<prefix>-0`, `<prefix>-1` …, in raft too. Default `vault`. */
  readonly namePrefix?: string;
  /** Initialize, unseal, and wait until every node is a voter and one is the leader. Default true. */
  readonly initialize?: boolean;
  /** Uses the server's defaults: no telemetry, no audit device, and a generated cluster name. */
  readonly bare?: boolean;
  /** Default `sandbox`. */
  readonly clusterName?: string;
  /** Default true, with the cluster's own certificate authority. */
  readonly tls?: boolean;
  /** Raft's traffic to each node goes through a link that can be cut and slowed (`node.link`). Default false. */
  readonly links?: boolean;
  /** A killed node needs its ports again, so two clusters that run at the same time should use different ranges. */
  readonly ports?: PortRange;
  /** Serve metrics without a token; otherwise Vault's standbys do not serve their own. Default false. */
  readonly openMetrics?: boolean;
  /**
   * Raft's `performance_multiplier`. Default 5, as on a real server: an election takes 5 to 10 s. With 1 it takes a
   * fifth of that, but a leader steps down if its heartbeats are half a second late.
   */
  readonly multiplier?: number;
  /** How often the active node counts tokens and expiring leases. Default `10m`, as on a real server. */
  readonly usageGaugePeriod?: string;
  /** In addition to the two files (`AUDIT_DEVICES`) that every cluster has. */
  readonly audit?: readonly AuditDevice[];
  /** HCL at the end of every node's configuration, for instance `raw_storage_endpoint = true`. */
  readonly extraConfig?: string;
  /**
   * The nodes also listen on pod-like addresses, and advertise those. `node.address` still works, like a port-forward.
   */
  readonly podNetwork?: PodNetwork;
};

export type PodNetwork = {
  /** One loopback address for each node, other than 127.0.0.1. No certificate names them. */
  readonly ips: readonly string[];
  readonly port: number;
  /** More names in every certificate, such as `*.vault-internal`. */
  readonly dnsNames: readonly string[];
};

/** A JSON body is parsed, any other is text, and an empty one is undefined. */
export type OpenBaoResponse = { readonly statusCode: number; readonly body: unknown };

/** One real server process on loopback, and the faults that a test can inject. */
export type OpenBaoNode = {
  readonly name: string;
  /** API address, `https://127.0.0.1:<port>`. */
  readonly address: string;
  readonly clusterAddress: string;
  readonly directory: string;
  /** The connection to the other nodes; undefined without the option `links`. */
  readonly link: RaftLink | undefined;
  readonly pid: number | undefined;
  /** Waits for the process to exit. Default SIGKILL. Does nothing if it is not running. */
  readonly kill: (signal?: NodeJS.Signals) => Promise<void>;
  /** Waits for the most recently started process to exit, and returns how: `code 1` or `SIGKILL`. */
  readonly exited: () => Promise<string>;
  /** SIGSTOP: connections are accepted, but get no response. */
  readonly suspend: () => void;
  /** SIGCONT. */
  readonly resume: () => void;
  /**
   * Starts the process with the same configuration, and waits until `sys/health` responds with any status. If the
   * process exits first, as it does after 8 s without its KMS, throws `refused` with the end of its log.
   */
  readonly start: () => Promise<void>;
  /** Takes effect at the next `start`, for an upgrade. */
  readonly useBinary: (binary: string) => void;
  /** Deletes the raft data of a stopped node, as if its disk were lost. */
  readonly removeData: () => Promise<void>;
  /** Waits until the node reports that it is sealed. Vault's standbys refuse `PUT sys/seal`, so they are restarted. */
  readonly seal: () => Promise<void>;
  /** Waits until the node is unsealed. Gives it the key shares; with auto-unseal it restarts the node if needed. */
  readonly unseal: () => Promise<void>;
  readonly unsealWith: (share: string) => Promise<void>;
  /** Everything that the server has logged, across restarts. */
  readonly log: () => Promise<string>;
};

/** A cluster of real servers. Disposing of it is `stop()`, and closes the links. */
export type OpenBaoCluster = AsyncDisposable & {
  readonly name: string;
  readonly product: ServerProduct;
  readonly nodes: readonly OpenBaoNode[];
  /** PEM file of the certificate authority; empty without TLS. */
  readonly caFile: string;
  /** Empty until initialized. */
  readonly rootToken: string;
  /** Shares in base64; with auto-unseal these are recovery keys, which unseal nothing. */
  readonly unsealKeys: readonly string[];
  readonly node: (name: string) => OpenBaoNode;
  /** Waits until a node calls itself the leader. */
  readonly activeNode: () => Promise<OpenBaoNode>;
  /** Calls exactly this node and follows no redirect. `path` is below `/v1/`. Default token: root; `""` sends none. */
  readonly call: (
    node: OpenBaoNode,
    method: string,
    path: string,
    ...bodyAndToken: [body?: unknown, token?: string]
  ) => Promise<OpenBaoResponse>;
  /** A service token with exactly this policy (HCL). */
  readonly createToken: (policyHcl: string) => Promise<string>;
  /** Kills every process. A node can be started again afterwards. */
  readonly stop: () => Promise<void>;
};
