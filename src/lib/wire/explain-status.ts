import type { FailureReason } from "../failure.ts";
import { isRecord, parseJson } from "../json.ts";
import type { ServiceResponse } from "./service-client.ts";

/** A client's details about its service, for the advice. */
export type StatusHints = {
  /** `Prometheus`. */
  readonly service: string;
  /** The key of its address: `prometheus.url`. */
  readonly urlKey: string;
  readonly ifDenied: string;
  readonly ifNotFound?: string;
};

/** Explains a response that is not the expected one, with the server's own reason. `why` ends with the advice. */
export function explainStatus(
  response: ServiceResponse,
  { service, urlKey, ifDenied, ifNotFound = `check ${urlKey}` }: StatusHints,
): { readonly reason: FailureReason; readonly why: string } {
  const { statusCode: status, headers, text, quote } = response;
  if (status < 300)
    return { reason: "invalid-answer", why: `its answer (${status}) is not what ${service} sends; check ${urlKey}` };
  if (status < 400) {
    const origin = URL.parse(headers["location"] ?? "")?.origin;
    const where = origin === undefined ? "" : ` to ${quote(origin)}`;
    const why = `it redirects${where} (${status}), which is not followed; put its own address in ${urlKey}`;
    return { reason: "refused", why };
  }
  const quoted = quote(reasonIn(text));
  const detail = quoted === "" ? `(${status})` : `(${status}): "${quoted}"`;
  if (status >= 500) return { reason: "server-error", why: `server error ${detail}; read its log` };
  if (status === 401 || status === 403) return { reason: "denied", why: `it denied access ${detail}; ${ifDenied}` };
  if (status === 404) return { reason: "not-found", why: `it found nothing ${detail}; ${ifNotFound}` };
  if (status === 429) return { reason: "rate-limited", why: `a rate limit was reached ${detail}; wait a little` };
  return { reason: "refused", why: `it refused ${detail}; read its log` };
}

/** An error's body is plain text, JSON with the reason in one of the usual fields, or a proxy's page with a title. */
function reasonIn(text: string): string {
  if (text.trimStart().startsWith("<")) return /<title>([^<]*)</iu.exec(text.slice(0, 4096))?.[1] ?? "";
  return fieldOf(parseJson(text) ?? text, 2);
}

function fieldOf(value: unknown, depth: number): string {
  if (typeof value === "string") return value;
  if (!isRecord(value) || depth === 0) return "";
  return fieldOf(value["error_description"] ?? value["message"] ?? value["error"], depth - 1);
}
