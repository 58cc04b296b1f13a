import type { Obstacle } from "./failure.ts";

type Trouble = Exclude<Obstacle, "connection-ended" | "own-side">;

/** Node's error codes. Each ends the TLS handshake, so no byte of a request has been sent. */
const CODES: Readonly<Record<Trouble, readonly string[]>> = {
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
  "not-tls": ["ERR_SSL_WRONG_VERSION_NUMBER", "ERR_SSL_PACKET_LENGTH_TOO_LONG"],
};

/** The words that differ from one client to the next, mostly because they name its keys in the configuration. */
type Words = {
  readonly certificate?: string;
  readonly server?: string;
  readonly ifUnknownAuthority?: string;
  readonly ifOtherName?: string;
  readonly ifNotTls?: string;
};

type Explained = { readonly obstacle: Trouble; readonly why: string; readonly advice: string };

/** Undefined if the code is not that of a failed TLS handshake. */
export function explainHandshake(code: string, words: Words = {}): Explained | undefined {
  const obstacle = (Object.keys(CODES) as readonly Trouble[]).find((each) => CODES[each].includes(code));
  if (obstacle === undefined) return undefined;
  const [why, advice] = sentencesOf(words)[obstacle];
  return { obstacle, why, advice };
}

function sentencesOf({
  certificate = "its certificate",
  server = "it",
  ifUnknownAuthority = "name its certificate authority in NODE_EXTRA_CA_CERTS",
  ifOtherName = "use a name that is in it",
  ifNotTls = "check the port, and whether the address must begin with http://",
}: Words): Readonly<Record<Trouble, readonly [why: string, advice: string]>> {
  return {
    "certificate-name": [`${certificate} has another name`, ifOtherName],
    "certificate-authority": [`${certificate} is from an unknown authority`, ifUnknownAuthority],
    "certificate-expired": [`${certificate} has expired`, "renew the certificate of the server"],
    "certificate-not-yet-valid": [`${certificate} is not valid yet`, "compare the clocks of both machines"],
    "certificate-refused": [
      `${certificate} is not accepted`,
      "give the server a certificate that is made for servers and is not revoked",
    ],
    "not-tls": [`${server} does not speak TLS`, ifNotTls],
  };
}
