import { nestedErrorCode, type FailureReason } from "../lib/failure.ts";
import { explainHandshake } from "../lib/handshake.ts";
import { redact } from "../lib/secret.ts";

/** The keys of the configuration that the advice names. */
type Keys = { readonly url: string; readonly caFile: string };

/** `isUnsent` is true only if the server certainly did not get the request. */
type Explained = { readonly reason: FailureReason; readonly why: string; readonly isUnsent: boolean };

/** Explains an error of a socket. */
export function explainConnection(error: unknown, keys: Keys): Explained {
  const code = nestedErrorCode(error) ?? "";
  if (code === "UND_ERR_CONNECT_TIMEOUT" || code === "ETIMEDOUT") {
    const why = "no connection in time; check the network and its policies";
    return { reason: "timeout", why, isUnsent: code === "UND_ERR_CONNECT_TIMEOUT" };
  }
  if ((error instanceof Error && error.name === "HTTPParserError") || code === "UND_ERR_HEADERS_OVERFLOW") {
    const why = `it does not answer in HTTP; check the port in ${keys.url}`;
    return { reason: "invalid-answer", why, isUnsent: false };
  }
  const unconnected = whyNotConnected(code, keys);
  if (unconnected !== undefined) return { reason: "unreachable", why: unconnected, isUnsent: true };
  const why =
    code === "ECONNRESET" || code === "UND_ERR_SOCKET"
      ? "the connection broke; check whether it restarted"
      : `the connection failed${code === "" ? "" : ` (${code})`}; check that it runs`;
  return { reason: "unreachable", why, isUnsent: false };
}

function whyNotConnected(code: string, { url, caFile }: Keys): string | undefined {
  const handshake = explainHandshake(code, {
    ifUnknownAuthority: `set ${caFile}`,
    ifOtherName: `use a name in ${url} that is in it`,
  });
  if (handshake !== undefined) return `${handshake.why}; ${handshake.advice}`;
  switch (code) {
    case "ECONNREFUSED":
      return "nothing listens there (connection refused); check that it runs";
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return `its name does not resolve; check ${url} and the DNS`;
    case "EHOSTUNREACH":
    case "ENETUNREACH":
      return "there is no route to it; check the network and its policies";
    default:
      return undefined;
  }
}

const MAX_WORDS = 300;

/** A server's own words, as one short line without secrets. */
export function shorten(words: string): string {
  const line = words.replaceAll(/[\s\p{Cc}]+/gu, " ").trim();
  return redact(line.length > MAX_WORDS ? `${line.slice(0, MAX_WORDS)}…` : line);
}
