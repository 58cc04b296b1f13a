import { formatDuration } from "../lib/duration.ts";
import { exhaustive } from "../lib/exhaustive.ts";
import { FailureError, nestedErrorCode, type Obstacle } from "../lib/failure.ts";
import { explainHandshake } from "../lib/handshake.ts";
import { CutOff } from "../lib/wire/send.ts";
import { callFailure, uncertain, type Call, type Explanation } from "./call.ts";

/** The limits of a call, to be named in its error. */
export type Limits = { readonly connectMs: number; readonly timeoutMs: number; readonly maxBytes: number };

type Cause = {
  readonly codes: readonly string[];
  readonly why: string;
  readonly advice: string;
  readonly obstacle?: Obstacle;
};

/** Failures before the request was sent: it cannot have taken effect. */
const NEVER_SENT: readonly Cause[] = [
  {
    codes: ["ECONNREFUSED"],
    why: "nothing listens at {address} (connection refused)",
    advice: "check that the server runs",
  },
  {
    codes: ["ENOTFOUND", "EAI_AGAIN", "EAI_NODATA"],
    why: "the name in {address} does not resolve",
    advice: "check the address and the DNS",
  },
  {
    codes: ["EHOSTUNREACH", "ENETUNREACH", "EHOSTDOWN", "ENETDOWN"],
    why: "there is no route to {address}",
    advice: "check the network and its policies",
  },
  {
    codes: ["EPROTO"],
    why: "{address} does not speak TLS",
    advice: "check the port, and whether the address must begin with http://",
    obstacle: "not-tls",
  },
];

const BROKEN: readonly Cause[] = [
  {
    codes: ["ECONNRESET", "EPIPE", "UND_ERR_SOCKET", "ECONNABORTED", "UND_ERR_CLOSED", "UND_ERR_DESTROYED"],
    why: "the connection to {address} broke",
    advice: "check whether the server restarted",
  },
];

const ENDED_ADVICE =
  "check whether the server restarted, or refuses our client certificate (tls.certFile): it reads the authority of these only at its start";

/** These are about our own machine, network, resolver or connection pool, and say nothing about the server. */
const OWN_SIDE: readonly string[] = ["EAI_AGAIN", "ENETUNREACH", "ENETDOWN", "UND_ERR_CLOSED", "UND_ERR_DESTROYED"];

/** Explains what `send` threw: `unreachable` with its cause, `timeout`, `aborted` or `too-large`. */
export function connectionFailure(call: Call, limits: Limits, error: unknown): FailureError {
  if (error instanceof FailureError) return error;
  return callFailure(call, explain(call, limits, error), error);
}

function explain(call: Call, limits: Limits, error: unknown): Explanation {
  if (error instanceof CutOff) return explainCutOff(call, limits, error.kind);
  const code = nestedErrorCode(error) ?? "";
  if (code === "UND_ERR_CONNECT_TIMEOUT" || code === "ETIMEDOUT") {
    return {
      reason: "timeout",
      retryable: true,
      why: `no connection to ${call.address} within ${formatDuration(limits.connectMs)}`,
      advice: "check the network, its policies and the machine",
    };
  }
  if (isParserError(error) || code === "UND_ERR_HEADERS_OVERFLOW") {
    return uncertain(call, {
      reason: "invalid-answer",
      why: `${call.address} does not answer in HTTP`,
      advice: "check the port: 8201 is the cluster's own",
    });
  }
  return explainUnreachable(call, code);
}

/** By name, because undici gives this error the parser's own code, or none. */
function isParserError(error: unknown): boolean {
  return error instanceof Error && error.name === "HTTPParserError";
}

function explainUnreachable(call: Call, code: string): Explanation {
  const fill = ({ why, advice, obstacle }: Cause): Omit<Explanation, "retryable"> => ({
    reason: "unreachable",
    why: why.replace("{address}", call.address),
    advice: obstacleOf(call, code) === "connection-ended" ? ENDED_ADVICE : advice,
    obstacle: obstacle ?? obstacleOf(call, code),
  });
  const handshake = explainHandshake(code, {
    certificate: `the certificate of ${call.address}`,
    server: call.address,
    ifUnknownAuthority: "set tls.caFile to the authority's certificate",
    ifOtherName: "set tls.serverName to a name that is in the certificate",
  });
  if (handshake !== undefined) return { reason: "unreachable", retryable: true, ...handshake };
  const neverSent = NEVER_SENT.find(({ codes }) => codes.includes(code));
  if (neverSent !== undefined) return { ...fill(neverSent), retryable: true };
  const broken = BROKEN.find(({ codes }) => codes.includes(code));
  if (broken !== undefined) return uncertain(call, fill(broken));
  const tls = code.startsWith("ERR_SSL_") || code.startsWith("ERR_TLS_");
  return uncertain(call, {
    reason: "unreachable",
    why: `${tls ? "TLS" : "the connection"} to ${call.address} failed${code === "" ? "" : ` (${code})`}`,
    advice: tls ? "check tls.certFile and tls.keyFile: the server may want a client certificate" : "check the server",
    obstacle: tls ? "connection-ended" : "own-side",
  });
}

/**
 * If a connection ends after the TLS handshake, it showed a certificate that we trust, so the server is there and may
 * want a client certificate. Before the handshake the other end may be a proxy or a forwarded port, and these accept
 * connections for a dead server too.
 */
function obstacleOf({ address }: Call, code: string): Obstacle | undefined {
  if (OWN_SIDE.includes(code)) return "own-side";
  return code === "UND_ERR_SOCKET" && address.startsWith("https:") ? "connection-ended" : undefined;
}

function explainCutOff(call: Call, limits: Limits, kind: CutOff["kind"]): Explanation {
  switch (kind) {
    case "timeout":
      return uncertain(call, {
        reason: "timeout",
        why: `no complete answer within ${formatDuration(limits.timeoutMs)}`,
        advice: "the node hangs or is overloaded: check its disk, its audit devices and the network",
      });
    case "aborted":
      return uncertain(call, { reason: "aborted", why: "the caller gave up", advice: "start it again when needed" });
    case "too-large":
      return uncertain(call, {
        reason: "too-large",
        why: `the answer is larger than ${limits.maxBytes} bytes`,
        advice: "ask for less",
      });
    default:
      return exhaustive(kind);
  }
}
