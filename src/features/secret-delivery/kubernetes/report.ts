import type { Timestamp } from "../../../lib/clock.ts";
import type { Failure } from "../../../lib/failure.ts";

/** `namespace` is empty for an object of the whole cluster. */
export type ObjectRef = { readonly kind: string; readonly namespace: string; readonly name: string };

/** `message` is redacted, but untrusted. `since` is undefined if the object does not record it. */
export type NotReady = { readonly message: string; readonly since?: Timestamp | undefined };

export type Deployment = {
  readonly replicas: number;
  readonly available: number;
  readonly unavailableSince?: Timestamp | undefined;
  /** An injector that makes its own CA, and writes it into its webhook. */
  readonly hasAutoTls?: boolean;
};

/** A store or VaultConnection has an address, a VaultAuth uses a connection, and a secret uses stores or a VaultAuth. */
export type SyncObject = ObjectRef & {
  readonly isSecret: boolean;
  /** Absent from a store of another provider too. */
  readonly address?: string | undefined;
  readonly uses: readonly ObjectRef[];
  readonly notReady?: NotReady | undefined;
};

export type Webhook = {
  /** With `failurePolicy: Fail`, the API server refuses pods while the injector fails. */
  readonly refusesPods: boolean;
  /** When the last certificate of `caBundle` expires; undefined if it has none. */
  readonly caExpiresAt: Timestamp | undefined;
  /** OpenSSL's code, if `caBundle` does not verify the certificate that the injector serves. */
  readonly verifyError?: string | undefined;
};

/** A part is undefined if it could not be read, and `unread` then says why. */
type Controller = {
  readonly controller: ObjectRef;
  readonly deployment: Deployment | "missing" | undefined;
  readonly unread: readonly Failure[];
};

export type InjectorReport = Controller & {
  readonly webhookName: string;
  readonly webhook: Webhook | "missing" | undefined;
};

export type SyncReport = Controller & {
  readonly tool: "externalSecrets" | "secretsOperator";
  readonly objects: readonly SyncObject[] | undefined;
};

/** What the Kubernetes API says about the configured tools, whichever Vault their objects point at. */
export type DeliveryReport = {
  readonly at: Timestamp;
  readonly injector?: InjectorReport | undefined;
  readonly syncs: readonly SyncReport[];
};
