import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { isIP } from "node:net";
import { checkServerIdentity, connect } from "node:tls";
import type { V1MutatingWebhook } from "@kubernetes/client-node";
import { webhookGrant, type InjectorSettings } from "../grants.ts";
import { nestedErrorCode } from "../../../lib/failure.ts";
import { timeoutSignal } from "../../../lib/running-time.ts";
import { unreadable, type ReadContext } from "./list.ts";
import type { Webhook } from "./report.ts";

const HANDSHAKE_MS = 2000;

/** The name of the webhook's Service leads to this injector only from inside the same Kubernetes cluster. */
export async function readWebhook(
  context: ReadContext,
  settings: InjectorSettings,
  isInCluster: boolean,
): Promise<Webhook | "missing"> {
  const webhook = await getWebhook(context, settings);
  if (webhook === undefined) return "missing";
  const { caBundle = "", service, url = "" } = webhook.clientConfig;
  const refusesPods = webhook.failurePolicy === "Fail";
  const cas = parseBundle(caBundle);
  if (cas.length === 0) return { refusesPods, caExpiresAt: undefined };
  const called =
    service === undefined ? url : `https://${service.name}.${service.namespace}.svc:${service.port ?? 443}`;
  const address = settings.address ?? (isInCluster ? called : undefined);
  return {
    refusesPods,
    caExpiresAt: Math.max(...cas.map(({ validTo }) => Date.parse(validTo))),
    verifyError: await context.attempt(verify(address, hostnameOf(called), cas)),
  };
}

/** The injector maintains the CA of the first webhook only. */
async function getWebhook(
  { requests, signal }: ReadContext,
  settings: InjectorSettings,
): Promise<V1MutatingWebhook | undefined> {
  const grant = webhookGrant(settings);
  const { name } = grant;
  const found = await requests.readUnless(
    [404],
    {
      task: `read the webhook ${name}`,
      grant,
      send: async (client, configuration) =>
        await new client.AdmissionregistrationV1Api(configuration).readMutatingWebhookConfiguration({ name }),
    },
    { signal },
  );
  return found?.webhooks?.[0];
}

/** Skips blocks that are not certificates, as the API server does. */
function parseBundle(base64: string): readonly X509Certificate[] {
  const blocks = Buffer.from(base64, "base64")
    .toString()
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/gu);
  return (blocks ?? []).flatMap((pem) => {
    try {
      return [new X509Certificate(pem)];
    } catch {
      return [];
    }
  });
}

function hostnameOf(address: string): string {
  return new URL(address).hostname.replaceAll(/[[\]]/gu, "");
}

/**
 * Makes the same TLS handshake as the API server, and sends nothing. Returns why the certificate is invalid, or
 * undefined if it is valid.
 */
async function verify(
  address: string | undefined,
  name: string,
  cas: readonly X509Certificate[],
): Promise<string | undefined> {
  const failure = (why: string, advice: string): Error =>
    unreadable("refused", `cannot verify the injector's certificate: ${why}; ${advice}`);
  if (address === undefined)
    throw failure("its Service cannot be reached with a kubeconfig", "set secretDelivery.injector.address");
  const { host, port } = new URL(address);
  const socket = connect({
    host: hostnameOf(address),
    port: Number(port || 443),
    ...(isIP(name) === 0 && { servername: name }),
    checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
    ca: cas.map(String),
    // Go accepts an intermediate CA as the anchor.
    allowPartialTrustChain: true,
  });
  try {
    await once(socket, "secureConnect", { signal: timeoutSignal(HANDSHAKE_MS) });
    return undefined;
  } catch (error) {
    if (socket.authorizationError) return String(socket.authorizationError);
    const why = (error as Error).name === "AbortError" ? "timed out" : (nestedErrorCode(error) ?? "failed");
    throw failure(
      `no TLS connection to ${host} (${why})`,
      "check its Service, and that NetworkPolicies let sealwatch in",
    );
  } finally {
    socket.destroy();
  }
}
