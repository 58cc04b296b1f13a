import type { Secret } from "../../lib/secret.ts";
import type { VaultTransport } from "../../vault/call.ts";
import type { Tokens } from "../../vault/transport.ts";

export type ServerBinary = { readonly product: "vault" | "openbao"; readonly version: string };

/** Findings from the server's log and its isolation. None of them names a secret or a storage key. */
export type Observations = {
  readonly hasExited: boolean;
  /** Why the server cannot start, restore or become active. Waiting longer will not help. */
  readonly error: string | undefined;
  /** The `host:port` of servers that it tried to reach and was refused. */
  readonly refused: readonly string[];
  readonly failedRevocations: number;
  /** The paths of mounts that it could not load, mostly for want of their plugin. */
  readonly brokenMounts: readonly string[];
  readonly cannotAudit: boolean;
  readonly isDiskFull: boolean;
};

/** The settings that advice names, which depend on where the server runs. */
export type SettingNames = {
  readonly program: string;
  readonly seal: string;
  /** All that the seal depends on. */
  readonly sealInputs: string;
  readonly space: string;
  readonly plugins: string;
  /** Undefined if a file audit device can write wherever it likes. */
  readonly auditDirectories: string | undefined;
};

/**
 * A server that exists for one drill, and reaches nothing but the KMS. It has no address that could be configured, so a
 * restore cannot be aimed at any other server. Methods throw `FailureError`.
 */
export type ScratchServer = {
  readonly program: ServerBinary;
  /** The types of the seals that it has for `start("auto")`; empty if it has none. */
  readonly sealTypes: readonly string[];
  readonly names: SettingNames;
  /** Describes its isolation, as the end of "It runs …". */
  readonly isolation: string;
  /** Appends a chunk to the snapshot that `restore` sends. */
  readonly keep: (chunk: Uint8Array) => Promise<void>;
  /** Launches the server without waiting for it. One that runs is killed first, and its data stays. */
  readonly start: (seal: "shamir" | "auto") => Promise<void>;
  /** Needs no closing: `destroy` closes the connections. */
  readonly connect: (tokens?: Tokens, namespace?: string) => VaultTransport;
  /** Sends the stored snapshot to `snapshot-force`. The server responds before it restores. */
  readonly restore: (rootToken: Secret, signal: AbortSignal) => Promise<void>;
  /** For the holders of key shares: `on HOST, as USER, run: COMMAND`. */
  readonly howToUnseal: string;
  readonly observe: () => Observations;
  /** Returns when the server has exited and its data is gone. */
  readonly destroy: () => Promise<void>;
};

export const PRODUCT_NAMES = { vault: "Vault", openbao: "OpenBao" } as const;

/** Reads what `vault version` or `bao version` prints; undefined for any other text. */
export function parseVersionOutput(output: string): ServerBinary | undefined {
  const [, name, version] = /^(Vault|OpenBao) v(\d\S*?),?(?:\s|$)/mu.exec(output) ?? [];
  return version === undefined ? undefined : { version, product: name === "Vault" ? "vault" : "openbao" };
}

export function nameOf({ product, version }: ServerBinary): string {
  return `${PRODUCT_NAMES[product]} ${version}`;
}
