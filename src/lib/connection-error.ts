import { nestedErrorCode, type FailureReason, type Obstacle } from "./failure.ts";

type Handshake = Exclude<Obstacle, "connection-ended" | "own-side">;
type BeforeRequest = Handshake | "refused" | "no-name" | "no-route";

export type ConnectionCause = BeforeRequest | "timeout" | "client-certificate" | "broken" | "not-http" | "unknown";

/** Node's error codes. Each ends the TLS handshake. */
const HANDSHAKE_CODES: Readonly<Record<Handshake, readonly string[]>> = {
  "certificate-name": ["ERR_TLS_CERT_ALTNAME_INVALID"],
  "certificate-authority": [
    "DEPTH_ZERO_SELF_SIGNED_CERT",
    "SELF_SIGNED_CERT_IN_CHAIN",
    "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
    "UNABLE_TO_GET_ISSUER_CERT",
    "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
    "UNABLE_TO_DECRYPT_CERT_SIGNATURE",
    "CERT_SIGNATURE_FAILURE",
    "CERT_UNTRUSTED",
    "INVALID_CA",
  ],
  "certificate-expired": ["CERT_HAS_EXPIRED"],
  "certificate-not-yet-valid": ["CERT_NOT_YET_VALID"],
  "certificate-refused": [
    "CERT_REVOKED",
    "CERT_REJECTED",
    "CERT_CHAIN_TOO_LONG",
    "PATH_LENGTH_EXCEEDED",
    "INVALID_PURPOSE",
    "ERROR_IN_CERT_NOT_BEFORE_FIELD",
    "ERROR_IN_CERT_NOT_AFTER_FIELD",
  ],
  "not-tls": ["ERR_SSL_WRONG_VERSION_NUMBER", "ERR_SSL_PACKET_LENGTH_TOO_LONG", "EPROTO"],
};

const BEFORE_REQUEST_CODES: Readonly<Record<BeforeRequest, readonly string[]>> = {
  ...HANDSHAKE_CODES,
  refused: ["ECONNREFUSED"],
  "no-name": ["ENOTFOUND", "EAI_AGAIN", "EAI_NODATA"],
  "no-route": ["EHOSTUNREACH", "ENETUNREACH", "EHOSTDOWN", "ENETDOWN"],
};

const CODES: Readonly<Partial<Record<ConnectionCause, readonly string[]>>> = {
  ...BEFORE_REQUEST_CODES,
  timeout: ["UND_ERR_CONNECT_TIMEOUT", "ETIMEDOUT"],
  broken: [
    "ECONNRESET",
    "ECONNABORTED",
    "EPIPE",
    "UND_ERR_SOCKET",
    "UND_ERR_CLOSED",
    "UND_ERR_DESTROYED",
    "UND_ERR_RES_CONTENT_LENGTH_MISMATCH",
  ],
  "not-http": ["UND_ERR_HEADERS_OVERFLOW"],
};

/** The TLS alerts with which a server refuses a client's certificate, or the lack of one. */
const CLIENT_CERTIFICATE_ALERT = /^ERR_SSL_.*ALERT_(?:.*CERTIFICATE|UNKNOWN_CA)/u;

/** The texts that differ from one client to the next: mostly advice, which names its keys in the configuration. */
export type ConnectionHints = {
  /** Named in the sentence; by default the server is "it". */
  readonly address?: string;
  readonly advice?: Readonly<Partial<Record<ConnectionCause, string>>>;
};

export type ConnectionError = {
  readonly cause: ConnectionCause;
  readonly reason: Extract<FailureReason, "unreachable" | "timeout" | "invalid-answer">;
  readonly why: string;
  readonly advice: string;
  /** The system's code; empty if there is none. */
  readonly code: string;
  /** Set if the TLS handshake failed. */
  readonly handshake: Handshake | undefined;
  /** The code means that no connection was made. */
  readonly isUnsent: boolean;
};

/** Explains an error of a socket, for every client. Goes by the code: a library's message may quote the request. */
export function explainConnection(error: unknown, hints: ConnectionHints = {}): ConnectionError {
  const code = nestedErrorCode(error) ?? "";
  const cause = causeOf(error, code);
  const [why, advice] = sentencesOf(code, hints.address)[cause];
  return {
    cause,
    reason: cause === "timeout" ? cause : cause === "not-http" ? "invalid-answer" : "unreachable",
    why,
    advice: hints.advice?.[cause] ?? advice,
    code,
    handshake: cause in HANDSHAKE_CODES ? (cause as Handshake) : undefined,
    isUnsent: cause in BEFORE_REQUEST_CODES || code === "UND_ERR_CONNECT_TIMEOUT",
  };
}

function causeOf(error: unknown, code: string): ConnectionCause {
  // undici gives this error the parser's own code, or none.
  if ((error instanceof Error && error.name === "HTTPParserError") || code.startsWith("HPE_")) return "not-http";
  if (CLIENT_CERTIFICATE_ALERT.test(code)) return "client-certificate";
  return (Object.keys(CODES) as readonly ConnectionCause[]).find((each) => CODES[each]?.includes(code)) ?? "unknown";
}

type Sentences = Readonly<Record<ConnectionCause, readonly [why: string, advice: string]>>;

function sentencesOf(code: string, address: string | undefined): Sentences {
  const [it, there, to, name, certificate] =
    address === undefined
      ? ["it", "there", "", "its name", "its certificate"]
      : [address, `at ${address}`, ` to ${address}`, `the name in ${address}`, `the certificate of ${address}`];
  const network = "check the network and its policies";
  return {
    refused: [`nothing listens ${there} (connection refused)`, "check that the server runs"],
    "no-name": [`${name} does not resolve`, "check the address and the DNS"],
    "no-route": [`there is no route to ${it}`, network],
    timeout: [`the connection${to} timed out`, network],
    broken: [`the connection${to} broke`, "check whether the server restarted"],
    "not-http": [`${it} does not answer in HTTP`, "check the port"],
    "not-tls": [`${it} does not speak TLS`, "check the port, and whether the address must begin with http://"],
    "client-certificate": [`${it} wants a valid client certificate`, "configure one that it trusts"],
    "certificate-name": [`${certificate} has another name`, "use a name that is in it"],
    "certificate-authority": [`${certificate} is from an unknown CA`, "name its CA in NODE_EXTRA_CA_CERTS"],
    "certificate-expired": [`${certificate} has expired`, "renew the certificate of the server"],
    "certificate-not-yet-valid": [`${certificate} is not valid yet`, "compare the clocks of both machines"],
    "certificate-refused": [
      `${certificate} is not accepted`,
      "give the server a certificate that is made for servers and is not revoked",
    ],
    unknown: [`the connection${to} failed${code === "" ? "" : ` (${code})`}`, "check the server"],
  };
}
