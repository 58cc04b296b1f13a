import type { Configuration } from "@kubernetes/client-node";
import { z } from "zod";
import { FailureError } from "../lib/failure.ts";
import { describeGrant, type Grant } from "../vocabulary/kubernetes-role.ts";
import {
  kubernetesFailure,
  kubernetesStatusOf,
  openKubernetes,
  type Kubernetes,
  type KubernetesCall,
  type KubernetesLogin,
} from "./client.ts";
import { plain } from "../lib/plain-text.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import { redact } from "../lib/secret.ts";
import { shellWord } from "../lib/shell-word.ts";
import type { Options } from "./workload.ts";

export type Request<T> = {
  /** Verb and object: `evict the pod vault-0`. */
  readonly task: string;
  readonly grant: Grant;
  readonly send: (client: Kubernetes["client"], configuration: Configuration) => Promise<T>;
};

/** All of these methods throw `FailureError`. */
export type Requests = {
  readonly read: <T>(request: Request<T>, options: Options) => Promise<T>;
  /** Undefined if the API server responds with one of these statuses. */
  readonly readUnless: <T>(
    statuses: readonly number[],
    request: Request<T>,
    options: Options,
  ) => Promise<T | undefined>;
  readonly change: (request: Request<unknown>, options: Options) => Promise<void>;
};

/** Loads the client at the first request. After a failure the kubeconfig is read again, as it may have been renewed. */
export function createRequests(login: KubernetesLogin, setting = "kubernetes.kubeconfigFile"): Requests {
  let opened: Kubernetes | undefined;
  const attempt = async <T>(request: Request<T>, options: Options, recover: (error: unknown) => T): Promise<T> => {
    opened ??= await openKubernetes(login, setting);
    const { client, until } = opened;
    const { signal, timeoutMs } = options;
    const bounded = timeoutMs === undefined ? signal : AbortSignal.any([signal, timeoutSignal(timeoutMs)]);
    try {
      return await request.send(client, until(bounded));
    } catch (error) {
      const status = kubernetesStatusOf(error);
      if (status === undefined || status === 401) opened = undefined;
      return recover(error);
    }
  };
  return {
    read: async (request, options) => await attempt(request, options, (error) => failRead(request, error)),
    readUnless: async (statuses, request, options) =>
      await attempt(request, options, (error) =>
        statuses.includes(kubernetesStatusOf(error) ?? 0) ? undefined : failRead(request, error),
      ),
    change: async (request, options) => {
      await attempt(request, options, (error) => failChange(request, error));
    },
  };
}

function callOf({ task, grant }: Request<unknown>): KubernetesCall {
  return { task, needs: describeGrant(grant) };
}

function failRead(request: Request<unknown>, error: unknown): never {
  if (kubernetesStatusOf(error) !== 404) throw kubernetesFailure(callOf(request), error);
  const where = request.grant.namespace ?? "";
  const message = `cannot ${request.task} at the Kubernetes API: namespace ${where} has none of this name; check the cluster's \`kubernetes\` in the configuration`;
  throw new FailureError({ reason: "not-found", retryable: false, message }, { cause: error });
}

const ADVICE: Readonly<Record<number, string>> = {
  404: "it is gone, so look at what is there now",
  409: "it was changed or replaced a moment ago, so look at it and retry",
  429: "retry when the other pods are ready",
};

/** The wording of an RBAC denial. Any other 403 comes from an admission policy or webhook, which no Role can fix. */
const BY_RBAC = /\bcannot [a-z]+ resource "/u;

/** With a 4xx the API server says that it changed nothing. After any other failure, only the probe can tell. */
function failChange(request: Request<unknown>, error: unknown): never {
  const status = kubernetesStatusOf(error) ?? 500;
  const serverMessage = messageOf(error);
  if (status >= 500 || status === 401 || BY_RBAC.test(serverMessage)) throw kubernetesFailure(callOf(request), error);
  const advice = ADVICE[status] ?? "ask the owner of the Kubernetes cluster";
  const message = `cannot ${request.task} at the Kubernetes API: answered ${status} (${serverMessage}); nothing was changed: ${advice}`;
  throw new FailureError({ reason: "refused", retryable: true, message }, { cause: error });
}

const Status = z.object({ message: z.string() });

/** Limits what a webhook can write into a run. */
const MAX_MESSAGE_LENGTH = 400;

function messageOf(error: unknown): string {
  const { body } = (error ?? {}) as { readonly body?: unknown };
  try {
    const { message } = Status.parse(typeof body === "string" ? JSON.parse(body) : body);
    return redact(plain(message)).slice(0, MAX_MESSAGE_LENGTH);
  } catch {
    return "no reason given";
  }
}

/** A JSON merge patch; the client's default is a JSON patch. */
export function asMergePatch(client: Kubernetes["client"]) {
  return client.setHeaderOptions("Content-Type", client.PatchStrategy.MergePatch);
}

/** `command` makes the same change with kubectl. */
export type ChangeRequest = Request<unknown> & { readonly command: () => string };

export function kubectl(subcommand: string, namespace: string, name: string, patch?: object): string {
  const merge = patch === undefined ? "" : ` --type merge --patch ${shellWord(JSON.stringify(patch))}`;
  return `kubectl ${subcommand} -n ${shellWord(namespace)} ${shellWord(name)}${merge}`;
}
