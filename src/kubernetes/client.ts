import type { Configuration, KubeConfig } from "@kubernetes/client-node";
import { createBodyLimit } from "../lib/body-limit.ts";
import { FailureError, nestedErrorCode, refusal, type FailureReason } from "../lib/failure.ts";
import { timeoutSignal } from "../lib/running-time.ts";

export type KubernetesLogin = {
  /** Default: the service account of our own pod. */
  readonly kubeconfigFile?: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
};

const CALL_MS = 10_000;

/**
 * Reads the kubeconfig, but sends nothing yet. Throws `refused`, naming `setting`, the key of `kubeconfigFile` in the
 * configuration.
 */
export async function openKubernetes(login: KubernetesLogin, setting: string) {
  // The package is large, so it is loaded only if the configuration needs it.
  const client = await import("@kubernetes/client-node");
  const config = new client.KubeConfig();
  loadConfig(config, login, setting);
  /** For the client's API classes: their calls end with the signal, or after ten seconds. */
  const until = (signal: AbortSignal): Configuration => {
    const bounded = AbortSignal.any([signal, timeoutSignal(CALL_MS)]);
    return client.createConfiguration({
      baseServer: new client.ServerConfiguration(config.getCurrentCluster()?.server ?? "", {}),
      authMethods: { default: config },
      promiseMiddleware: [
        {
          pre: async (request) => {
            request.setSignal(bounded);
            return await Promise.resolve(request);
          },
          post: async ({ httpStatusCode, headers, body }) => {
            const text = async (): Promise<string> =>
              await readLimited(body.stream?.() as AsyncIterable<Buffer> | null);
            return await Promise.resolve(new client.ResponseContext(httpStatusCode, headers, { ...body, text }));
          },
        },
      ],
    });
  };
  return { client, config, until };
}

/** Enough for a list of a thousand pods. Without these limits, the client would read a response of any size. */
const LIMITS = { bytes: 32 * 1024 * 1024, values: 1_000_000 };

class TooLarge extends Error {}

async function readLimited(body: AsyncIterable<Buffer> | null): Promise<string> {
  const exceeded = createBodyLimit(LIMITS.bytes, LIMITS.values, false);
  const chunks: Buffer[] = [];
  for await (const chunk of body ?? []) {
    const why = exceeded(chunk);
    if (why !== undefined) throw new TooLarge(why);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

function loadConfig(config: KubeConfig, { kubeconfigFile, env }: KubernetesLogin, setting: string): void {
  if (kubeconfigFile === undefined) {
    if (env["KUBERNETES_SERVICE_HOST"] === undefined) throw noServiceAccount(setting);
    config.loadFromCluster();
    return;
  }
  try {
    config.loadFromFile(kubeconfigFile);
  } catch (error) {
    throw unreadableKubeconfig(`${setting} ${kubeconfigFile}`, error);
  }
}

function noServiceAccount(setting: string): FailureError {
  return refusal(
    `cannot ask the Kubernetes API: this is not a pod with a service account (KUBERNETES_SERVICE_HOST is not set); set ${setting}`,
  );
}

function unreadableKubeconfig(file: string, error: unknown): FailureError {
  const { code = "no kubeconfig" } = (error ?? {}) as NodeJS.ErrnoException;
  return new FailureError(
    { reason: "refused", retryable: false, message: `cannot read ${file}: ${code}; correct the path or the file` },
    { cause: error },
  );
}

export type Kubernetes = Awaited<ReturnType<typeof openKubernetes>>;

export type KubernetesCall = {
  /** Verb and resource: `list the pods of namespace vault`. */
  readonly task: string;
  /** The permission that a Role must grant for it. */
  readonly needs: string;
};

/** The message never contains text from the server's response. */
export function kubernetesFailure({ task, needs }: KubernetesCall, error: unknown): FailureError {
  const { reason, why, advice } = explain(error, needs);
  return new FailureError(
    { reason, retryable: reason !== "denied", message: `cannot ${task} at the Kubernetes API: ${why}; ${advice}` },
    { cause: error },
  );
}

type Explanation = { readonly reason: FailureReason; readonly why: string; readonly advice: string };

function explain(error: unknown, needs: string): Explanation {
  if (error instanceof TooLarge)
    return { reason: "too-large", why: error.message, advice: "check the address, and narrow any selector" };
  const status = kubernetesStatusOf(error);
  if (status === 401)
    return { reason: "denied", why: "answered 401", advice: "it does not accept the credential: provide a new one" };
  if (status === 403) return { reason: "denied", why: "answered 403", advice: `permit ${needs} by a Role there` };
  if (status !== undefined)
    return { reason: "server-error", why: `answered ${status}`, advice: "check the API server's log" };
  const name = (error as Error | undefined)?.name;
  if (name === "AbortError") return { reason: "aborted", why: "the caller gave up", advice: "nothing to do" };
  if (name === "TimeoutError") return { reason: "timeout", why: "no answer in time", advice: "check the API server" };
  return {
    reason: "unreachable",
    why: nestedErrorCode(error) ?? "the connection failed",
    advice: "check the address, the network and its certificate",
  };
}

/** The status is in `code` for a call and for an error within a watch, and in `statusCode` for the watch itself. */
export function kubernetesStatusOf(error: unknown): number | undefined {
  const { statusCode, code } = (error ?? {}) as { readonly statusCode?: unknown; readonly code?: unknown };
  // An abort also has a numeric `code`, but a small one.
  return [statusCode, code].find((value): value is number => typeof value === "number" && value >= 400);
}
