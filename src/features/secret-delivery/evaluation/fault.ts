import type { Deployment, NotReady, ObjectRef, SyncReport } from "../kubernetes/report.ts";
import type { Failure } from "../../../lib/failure.ts";

/** In the order in which a run takes them. */
export const DELIVERY_PROBLEMS = ["injector-failing", "secret-store-failing", "secrets-not-synced"] as const;
export type DeliveryProblem = (typeof DELIVERY_PROBLEMS)[number];

/** `auto-tls`: the webhook's CA is wrong, and the injector makes its own. `tls`: people provide it. */
export const DELIVERY_CAUSES = [
  "scaled-to-zero",
  "unavailable",
  "missing",
  "auto-tls",
  "tls",
  "store",
  "secrets",
] as const;

/** The limit for each problem. It keeps the fact small, because the fact is stored after every poll. */
export const MAX_FAULTS = 20;

export type DeliveryTool = "injector" | SyncReport["tool"];

/** One cause, however many secrets it affects. */
export type DeliveryFault = Partial<NotReady> & {
  readonly tool: DeliveryTool;
  readonly problem: DeliveryProblem;
  readonly cause: (typeof DELIVERY_CAUSES)[number];
  /** The Deployment or store that it is about. With `tool` and `problem`, it identifies the fault across polls. */
  readonly subject: string;
  /** The object to look at, whose `message` this is. */
  readonly object: ObjectRef;
  /** Our own words, without a full stop. */
  readonly says: string;
  readonly isFromHandshake?: true;
};

/** Why a tool may have more faults. `isFailure`: the API server failed, as opposed to a missing right or CRD. */
export type DeliveryGap = { readonly tool: DeliveryTool; readonly why: string; readonly isFailure?: boolean };

export type DeliveryFindings = {
  readonly faults: readonly DeliveryFault[];
  readonly gaps: readonly DeliveryGap[];
  /** What was read, for `doctor`. */
  readonly coverage: readonly string[];
};

export type ToolFindings = DeliveryFindings & {
  readonly tool: DeliveryTool;
  /** Nothing could be checked. */
  readonly isBlind: boolean;
  /** Whether this reading would show an earlier fault if it were still there. */
  readonly canSee: (fault: DeliveryFault) => boolean;
};

export function faultId({ tool, problem, subject }: DeliveryFault): string {
  return [tool, problem, subject].join(":");
}

export function nameOf({ kind, namespace, name }: ObjectRef): string {
  return `${kind} ${namespace && `${namespace}/`}${name}`;
}

export function gapsOf(tool: DeliveryTool, unread: readonly Failure[]): readonly DeliveryGap[] {
  return unread.map(({ message, retryable }) => ({ tool, why: message, isFailure: retryable }));
}

export function missingDeployment(tool: DeliveryTool, controller: ObjectRef): DeliveryGap {
  return { tool, why: `${nameOf(controller)} does not exist; correct secretDelivery.${tool}` };
}

export type Symptom = Pick<DeliveryFault, "cause" | "says" | "since" | "isFromHandshake">;

export function whyUnavailable(
  controller: ObjectRef,
  deployment: Deployment | "missing" | undefined,
): Symptom | undefined {
  if (typeof deployment !== "object") return undefined;
  if (deployment.replicas === 0) return { cause: "scaled-to-zero", says: `${nameOf(controller)} is scaled to 0` };
  if (deployment.available > 0) return undefined;
  return {
    cause: "unavailable",
    says: `${nameOf(controller)} has no available pod`,
    since: deployment.unavailableSince,
  };
}
