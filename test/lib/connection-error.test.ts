import { describe, expect, it } from "@jest/globals";
import { s3Failure } from "../../src/backup/destinations/s3-failure.ts";
import { verdictOnConnection } from "../../src/cloud/cloud-failure.ts";
import { explainConnection } from "../../src/lib/connection-error.ts";
import { requestFailure } from "../../src/lib/wire/service-client.ts";
import { postgresFailure } from "../../src/runs/store/postgres/failure.ts";

const thrown = (code: string): Error => Object.assign(new Error("of the library"), { code });
const LIMITS = { timeoutMs: 1000, maxBytes: 1000 };

const CLIENTS: readonly { readonly client: string; readonly tell: (error: Error) => string | undefined }[] = [
  { client: "an outside service", tell: (error) => requestFailure(error, LIMITS, { section: "a" }, false).message },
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
    { code: "UNABLE_TO_GET_ISSUER_CERT", says: /certificate is from an unknown CA/u },
    { code: "ECONNREFUSED", says: /nothing listens there/u },
    { code: "EAI_AGAIN", says: /name does not resolve/u },
    { code: "EHOSTUNREACH", says: /there is no route/u },
    { code: "CERT_REVOKED", says: /certificate is not accepted/u },
  ])("explains $code correctly", ({ code, says }) => {
    expect(tell(thrown(code))).toMatch(says);
  });
});

describe("a failed handshake", () => {
  it("means that a change was not sent", () => {
    expect(explainConnection(thrown("CERT_NOT_YET_VALID")).isUnsent).toBe(true);
  });

  it.each(["ECONNRESET", "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", ""])(
    "is not read into %j, which can come after the request",
    (code) => {
      expect(explainConnection(thrown(code))).toMatchObject({ handshake: undefined, isUnsent: false });
    },
  );
});
