import type { OpenBaoCluster, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import type { Tool } from "../../../support/binaries.ts";
import type { TestClusterOptions } from "../../../support/openbao.ts";
import { recoveryTitle } from "../../../support/shipped-wording.ts";

/** What an expert would do to end an outage. It starts and unseals no node. */
export type Repair = {
  /** What a screen must say for a person to know that this repair is needed. */
  readonly named: RegExp;
  /** It changes a node's configuration file. */
  readonly needsRestart?: boolean;
  readonly run: () => Promise<unknown>;
};

type OutageTarget = {
  readonly cluster: OpenBaoCluster;
  readonly kms: OpenBaoCluster | undefined;
  readonly resources: AsyncDisposableStack;
  /** The operator powers such a node off when a screen says so. */
  readonly markBroken: (node: OpenBaoNode) => void;
};

type PreparedOutage = {
  readonly options?: Partial<TestClusterOptions>;
  /** Runs before sealwatch is set up, and leaves the cluster healthy. */
  readonly setUp?: (cluster: OpenBaoCluster, resources: AsyncDisposableStack) => Promise<unknown>;
  /** Returns no repair if the printed commands alone must end it. */
  readonly inject: (target: OutageTarget) => Promise<Repair | undefined>;
};

export type Outage = {
  readonly title: string;
  readonly product: ServerProduct;
  readonly seal?: "shamir" | "transit";
  readonly nodes?: 1 | 3;
  readonly needs?: readonly Tool[];
  /** What the status must say: the cause, and then the step. */
  readonly advice: RegExp;
  readonly prepare: (resources: AsyncDisposableStack) => PreparedOutage | Promise<PreparedOutage>;
};

/** The titles of the steps that ask people to fix a cause, for an outage's `advice`. */
export const FIX_CAUSE = recoveryTitle("fix", { nodes: [] });
export const FIX_ERROR = recoveryTitle("fix", { subject: "error" });
export const FIX_EXIT = recoveryTitle("start", { subject: "exit" });
