import { explainConnection } from "../lib/connection-error.ts";
import { formatDuration } from "../lib/duration.ts";
import { exhaustive } from "../lib/exhaustive.ts";
import { FailureError, type Obstacle } from "../lib/failure.ts";
import { CallAbortedError } from "../lib/wire/send.ts";
import { callFailure, uncertain, type Call, type Explanation } from "./call.ts";

/** The limits of a call, to be named in its error. */
export type Limits = { readonly connectMs: number; readonly timeoutMs: number; readonly maxBytes: number };

const ADVICE = {
  "certificate-authority": "set tls.caFile to the CA's certificate",
  "certificate-name": "set tls.serverName to a name that is in the certificate",
  "not-http": "check the port: 8201 is the cluster's own",
};

const CONNECTION_CLOSED_ADVICE =
  "check whether the server restarted, or refuses sealwatch's client certificate (tls.certFile): it reads the CA of these only at its start";

/** These are about our own machine, network, resolver or connection pool, and say nothing about the server. */
const LOCAL_ERROR_CODES: readonly string[] = [
  "EAI_AGAIN",
  "ENETUNREACH",
  "ENETDOWN",
  "UND_ERR_CLOSED",
  "UND_ERR_DESTROYED",
];

/** Explains what `send` threw: `unreachable` with its cause, `timeout`, `aborted` or `too-large`. */
export function connectionFailure(call: Call, limits: Limits, error: unknown): FailureError {
  if (error instanceof FailureError) return error;
  return callFailure(call, explain(call, limits, error), error);
}

function explain(call: Call, limits: Limits, error: unknown): Explanation {
  if (error instanceof CallAbortedError) return explainAbort(call, limits, error.kind);
  const { cause, reason, why, advice, code, handshake, isUnsent } = explainConnection(error, {
    address: call.address,
    advice: ADVICE,
  });
  if (cause === "timeout") {
    return {
      reason,
      retryable: true,
      why: `no connection to ${call.address} within ${formatDuration(limits.connectMs)}`,
      advice: "check the network, its policies and the machine",
    };
  }
  const obstacle = handshake ?? obstacleOf(call, code);
  const known = { reason, why, advice: obstacle === "connection-ended" ? CONNECTION_CLOSED_ADVICE : advice, obstacle };
  if (isUnsent) return { ...known, retryable: true };
  if (cause === "broken" || cause === "not-http") return uncertain(call, known);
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
  if (LOCAL_ERROR_CODES.includes(code)) return "own-side";
  return code === "UND_ERR_SOCKET" && address.startsWith("https:") ? "connection-ended" : undefined;
}

function explainAbort(call: Call, limits: Limits, kind: CallAbortedError["kind"]): Explanation {
  switch (kind) {
    case "timeout":
      return uncertain(call, {
        reason: "timeout",
        why: `no complete answer within ${formatDuration(limits.timeoutMs)}`,
        advice: "check the node's load, its disk, its audit devices and the network",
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
