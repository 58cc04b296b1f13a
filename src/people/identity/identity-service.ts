import { FailureError, type FailureReason } from "../../lib/failure.ts";
import type { HttpSettings } from "../../lib/http-settings.ts";
import { parseJson } from "../../lib/json.ts";
import { explainStatus, type StatusHints } from "../../lib/wire/explain-status.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import {
  createServiceClient,
  type RequestFailure,
  type ServiceResponse,
  type ServiceClient,
  type ServiceRequest,
} from "../../lib/wire/service-client.ts";
import { isProtectedAddress } from "../access/sources.ts";

/** A service that says who people are. */
export type IdentityService = StatusHints & Pick<ServiceClient, "send">;

export type IdentityRequestOptions = {
  readonly service: IdentityService;
  /** For error messages: `the keys of https://issuer.example`. */
  readonly what: string;
  /** For the whole response. */
  readonly timeoutMs: number;
  readonly maxBytes?: number;
  /** An error quotes the server's message. Not for errors that anonymous visitors see. */
  readonly isQuoted?: true;
};

/** Far more than any issuer's keys need. */
const MAX_BYTES = 256 * 1024;

/** These services usually lie outside the company's network, so the environment's proxy counts by default. */
export function openIdentityService(
  settings: HttpSettings,
  { section, ...messages }: StatusHints & { readonly section: string },
  env: ProxyVariables = {},
): IdentityService {
  const open = (proxy: HttpSettings["proxy"]): ServiceClient =>
    createServiceClient({ ...settings, proxy }, { section, environment: { env } });
  const [secure, plain] = [open(settings.proxy ?? "environment"), open("none")];
  // Plain HTTP is allowed on loopback only, and must not leave the machine through a proxy.
  return {
    ...messages,
    send: async (request) => await (request.url.startsWith("https:") ? secure : plain).send(request),
  };
}

export type IssuerConnection = Pick<HttpSettings, "caFile" | "certFile" | "keyFile" | "proxy">;

export function openIssuer(oidc: IssuerConnection, env?: ProxyVariables): IdentityService {
  const ifDenied = "let sealwatch through whatever is in front of the issuer";
  const messages = { service: "an issuer", section: "access.oidc", urlKey: "access.oidc.issuer", ifDenied };
  return openIdentityService(oidc, messages, env);
}

/** Over https or loopback, and without redirects. Throws `FailureError`. */
export async function requestService(
  request: Pick<ServiceRequest, "method" | "url" | "headers" | "body">,
  options: IdentityRequestOptions,
): Promise<ServiceResponse> {
  const { service, timeoutMs, maxBytes = MAX_BYTES } = options;
  const { url } = request;
  if (!isProtectedAddress(url)) throw failure(options, "refused", `${url} is neither https nor on loopback; use https`);
  const response = await service
    .send({ ...request, timeoutMs, maxBytes })
    .catch(({ reason, message }: RequestFailure) => {
      throw failure(options, reason, message);
    });
  if (response.statusCode < 300 || response.statusCode >= 400) return response;
  throw failure(options, "refused", explainStatus(response, service).why);
}

/** A GET. An error's status has the reason `server-error`, because `denied` would blame the person. */
export async function readJson(
  url: string,
  options: IdentityRequestOptions,
  headers: ServiceRequest["headers"] = {},
): Promise<unknown> {
  const request = { method: "GET", url, headers: { accept: "application/json", ...headers } } as const;
  const response = await requestService(request, options);
  if (response.statusCode !== 200) {
    const shown = options.isQuoted ? response : { ...response, text: "" };
    throw failure(options, "server-error", explainStatus(shown, options.service).why);
  }
  const json = parseJson(response.text);
  if (json !== undefined) return json;
  throw failure(options, "invalid-answer", `the answer is not JSON; check ${options.service.urlKey}`);
}

function failure({ what }: IdentityRequestOptions, reason: FailureReason, why: string): FailureError {
  return new FailureError({ reason, retryable: reason !== "refused", message: `cannot read ${what}: ${why}` });
}
