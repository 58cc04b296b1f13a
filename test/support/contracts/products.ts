import { expect } from "@jest/globals";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import type { FailureReason } from "../../../src/lib/failure.ts";
import type { Endpoint } from "../../../src/vault/endpoint.ts";
import { licenseStatus, replicationStatus } from "../../../src/vault/endpoints/enterprise.ts";
import type { SysHealth } from "../../../src/vault/endpoints/health.ts";
import {
  recoveryRekeyStatus,
  recoveryRotationStatus,
  rekeyStatus,
  rootGenerationStatus,
  rootRotationStatus,
  rootTokenGenerationStatus,
  type CeremonyStatus,
} from "../../../src/vault/endpoints/keys.ts";
import { sealBackendStatus } from "../../../src/vault/endpoints/seal.ts";

/** A server product. `vault` is HashiCorp Vault 1.x, and `vault-2` is 2.x. */
export type ServerLine = ServerProduct | "vault-2";

/** The status of a key ceremony that has not been started, with a threshold of two shares. */
export const IDLE: CeremonyStatus = { started: false, progress: 0, required: 2 };

/** The outcome of a call: its response, `done` when it has none, or the reason for which it failed. */
export type Outcome = FailureReason | "done" | object;

/** Waits for a call, and gives its outcome instead of throwing. */
export async function outcomeOf(call: Promise<unknown>): Promise<unknown> {
  return await call.then(
    (result) => result ?? "done",
    (error: { readonly reason?: FailureReason }) => error.reason ?? error,
  );
}

/** The endpoints that only one product has, and the outcome of calling them on each. */
export const PATHS_APART: readonly ({ readonly endpoint: Endpoint<unknown>; readonly "vault-2"?: Outcome } & Record<
  ServerProduct,
  Outcome
>)[] = [
  { endpoint: rootTokenGenerationStatus, openbao: IDLE, vault: "not-found" },
  { endpoint: rootGenerationStatus, openbao: "refused", vault: IDLE, "vault-2": "denied" },
  { endpoint: rootRotationStatus, openbao: IDLE, vault: "not-found" },
  { endpoint: rekeyStatus, openbao: "refused", vault: IDLE, "vault-2": "denied" },
  { endpoint: recoveryRotationStatus, openbao: "refused", vault: "not-found" },
  { endpoint: recoveryRekeyStatus, openbao: "not-found", vault: "refused", "vault-2": "denied" },
  {
    endpoint: sealBackendStatus,
    openbao: "denied",
    vault: { healthy: true, backends: [{ name: "shamir", healthy: true }] },
  },
  { endpoint: replicationStatus, openbao: "not-found", vault: { dr: undefined, performance: undefined } },
  { endpoint: licenseStatus, openbao: "not-found", vault: "not-found" },
];

/** An endpoint, and the policy line that permits it. */
export type Guarded = { readonly endpoint: Endpoint<unknown>; readonly line: string };

/** The behaviour in which the products differ. They are alike in everything that has no field here. */
export type ProductFacts = {
  readonly rootToken: Endpoint<CeremonyStatus>;
  readonly newShares: Endpoint<CeremonyStatus>;
  /** The key ceremony endpoints that require a token. */
  readonly guardedCeremonies: readonly Guarded[];
  /** Whether a standby reports a rekey that is in progress on the active node. */
  readonly newSharesOnStandby: boolean;
  /** The outcome of reading `sys/host-info` on a standby. */
  readonly hostInfoOnStandby: Outcome;
  /**
   * The audit devices that the server's configuration file declares. `disablingAudit` is the outcome of disabling the
   * first.
   */
  readonly declaredAudit: readonly string[];
  readonly disablingAudit: Outcome;
  readonly sealingStandby: Outcome;
  /** The health response of a node that is still running after it was removed from raft. */
  readonly removed: Partial<SysHealth>;
  /** The health response of a standby that has had no leader for a while. */
  readonly leaderless: Partial<SysHealth>;
};

const VAULT: ProductFacts = {
  rootToken: rootGenerationStatus,
  newShares: rekeyStatus,
  guardedCeremonies: [],
  newSharesOnStandby: true,
  hostInfoOnStandby: "standby",
  declaredAudit: [],
  disablingAudit: "done",
  sealingStandby: "server-error",
  removed: { statusCode: 530, sealed: true, removedFromCluster: true },
  leaderless: { statusCode: 474, haConnectionHealthy: false },
};

const withToken = <T>(endpoint: Endpoint<T>): Endpoint<T> => ({ ...endpoint, token: "read" });

export const PRODUCTS: Readonly<Record<ServerLine, ProductFacts>> = {
  openbao: {
    rootToken: rootTokenGenerationStatus,
    newShares: rootRotationStatus,
    guardedCeremonies: [
      {
        endpoint: rootTokenGenerationStatus,
        line: `path "sys/generate-root-token/attempt" { capabilities = ["read"] }`,
      },
      { endpoint: rootRotationStatus, line: `path "sys/rotate/root/init" { capabilities = ["read"] }` },
    ],
    newSharesOnStandby: false,
    hostInfoOnStandby: expect.objectContaining({ disks: expect.any(Array) }),
    declaredAudit: ["file-a/", "file-b/"],
    disablingAudit: "refused",
    sealingStandby: "done",
    removed: { statusCode: 429, sealed: false, removedFromCluster: undefined },
    leaderless: { statusCode: 429, haConnectionHealthy: undefined },
  },
  vault: VAULT,
  "vault-2": {
    ...VAULT,
    rootToken: withToken(rootGenerationStatus),
    newShares: withToken(rekeyStatus),
    guardedCeremonies: [rootGenerationStatus, rekeyStatus].map((endpoint) => ({
      endpoint: withToken(endpoint),
      line: `path "${endpoint.path}" { capabilities = ["read"] }`,
    })),
  },
};

/** Returns the nonce of a started key ceremony. Vault needs the nonce to cancel a rekey. */
export function nonceOf(begun: unknown): string {
  const { nonce, data } = begun as { readonly nonce?: string; readonly data?: { readonly nonce: string } };
  return nonce ?? data?.nonce ?? "";
}
