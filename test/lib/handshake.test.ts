import { describe, expect, it } from "@jest/globals";
import { explainConnection } from "../../src/alerting/explain-connection.ts";
import { explained } from "../../src/app/http-calls.ts";
import { verdictOnConnection } from "../../src/backup/places/cloud-failure.ts";
import { s3Failure } from "../../src/backup/places/s3-failure.ts";
import { explainHandshake } from "../../src/lib/handshake.ts";
import { postgresFailure } from "../../src/runs/store/postgres/failure.ts";

const thrown = (code: string): Error => Object.assign(new Error("of the library"), { code });
const KEYS = { url: "prometheus.url", caFile: "prometheus.caFile" };
const REQUEST = {
  call: "restart",
  part: "call",
  caFile: undefined,
  method: "POST",
  url: "https://service.example",
  headers: {},
  timeoutMs: 1000,
} as const;

const CLIENTS: readonly { readonly client: string; readonly tell: (error: Error) => string | undefined }[] = [
  { client: "Prometheus and Alertmanager", tell: (error) => explainConnection(error, KEYS).why },
  { client: "a configured call", tell: (error) => explained(REQUEST, error, true).message },
  { client: "Azure and Google", tell: (error) => verdictOnConnection(error)?.slice(1).join("; ") },
  {
    client: "S3",
    tell: (error) => s3Failure(error, new AbortController().signal, { bucket: "backups", prefix: "" }).message,
  },
  { client: "PostgreSQL", tell: (error) => postgresFailure({ what: "read", where: "db" }, error).message },
];

describe.each(CLIENTS)("the client of $client", ({ tell }) => {
  it.each([
    { code: "CERT_NOT_YET_VALID", says: /certificate is not valid yet.*; compare the clocks of both machines$/u },
    { code: "CERT_HAS_EXPIRED", says: /certificate has expired.*; renew the certificate of the server$/u },
    { code: "ERR_TLS_CERT_ALTNAME_INVALID", says: /certificate has another name/u },
    { code: "UNABLE_TO_GET_ISSUER_CERT", says: /certificate is from an unknown authority/u },
    { code: "CERT_REVOKED", says: /certificate is not accepted/u },
  ])("tells $code as what it is", ({ code, says }) => {
    expect(tell(thrown(code))).toMatch(says);
  });
});

describe("a failed handshake", () => {
  it("means that a change was not sent", () => {
    const error = thrown("CERT_NOT_YET_VALID");

    expect(explained(REQUEST, error, true).reason).toBe("refused");
    expect(explainConnection(error, KEYS).isUnsent).toBe(true);
  });

  it.each(["ECONNRESET", "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", ""])(
    "is not read into %j, which can come after the request",
    (code) => {
      expect(explainHandshake(code)).toBeUndefined();
    },
  );
});
