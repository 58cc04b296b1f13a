import { describe, expect, it } from "@jest/globals";
import { FailureError } from "../../src/lib/failure.ts";
import { CallAbortedError } from "../../src/lib/wire/send.ts";
import { connectionFailure } from "../../src/vault/connection-failure.ts";
import { textWith } from "../support/text-matchers.ts";

const CALL = { method: "GET", path: "sys/leader", nodeName: "vault-1", address: "https://v:8200" } as const;
const LIMITS = { connectMs: 2000, timeoutMs: 5000, maxBytes: 100 };

describe("thrownFailure", () => {
  it.each([
    { code: "ECONNREFUSED", why: [CALL.address, "connection refused"] },
    { code: "ENOTFOUND", why: [CALL.address, "not resolve", "DNS"] },
    { code: "EHOSTUNREACH", why: ["no route", CALL.address] },
    {
      code: "CERT_HAS_EXPIRED",
      why: [CALL.address, "expired", "renew"],
    },
    {
      code: "CERT_NOT_YET_VALID",
      why: [CALL.address, "not valid yet", "clocks"],
    },
    {
      code: "UND_ERR_SOCKET",
      why: [CALL.address, "broke", "restarted", "tls.certFile"],
    },
    { code: "ECONNRESET", why: [CALL.address, "broke", "restarted"] },
    {
      code: "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED",
      why: [CALL.address, "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", "tls.certFile", "tls.keyFile"],
    },
    { code: "EWHATEVER", why: [CALL.address, "EWHATEVER"] },
  ])("explains $code", ({ code, why }) => {
    const failure = connectionFailure(CALL, LIMITS, Object.assign(new Error("x"), { code }));
    expect(failure).toMatchObject({
      reason: "unreachable",
      retryable: true,
      message: textWith("read", CALL.path, "vault-1", ...why),
    });
    expect(failure.message.includes("tls.certFile")).toBe(why.includes("tls.certFile"));
  });

  it.each([
    { code: "ECONNREFUSED", obstacle: undefined },
    { code: "ENOTFOUND", obstacle: undefined },
    { code: "EHOSTUNREACH", obstacle: undefined },
    { code: "UND_ERR_CONNECT_TIMEOUT", obstacle: undefined },
    { code: "CERT_HAS_EXPIRED", obstacle: "certificate-expired" },
    { code: "CERT_NOT_YET_VALID", obstacle: "certificate-not-yet-valid" },
    { code: "ERR_TLS_CERT_ALTNAME_INVALID", obstacle: "certificate-name" },
    { code: "UNABLE_TO_VERIFY_LEAF_SIGNATURE", obstacle: "certificate-authority" },
    { code: "CERT_SIGNATURE_FAILURE", obstacle: "certificate-authority" },
    { code: "CERT_REVOKED", obstacle: "certificate-refused" },
    { code: "ERR_SSL_WRONG_VERSION_NUMBER", obstacle: "not-tls" },
    { code: "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", obstacle: "connection-ended" },
    { code: "UND_ERR_SOCKET", obstacle: "connection-ended" },
    { code: "ECONNRESET", obstacle: undefined },
    { code: "EAI_AGAIN", obstacle: "own-side" },
    { code: "ENETUNREACH", obstacle: "own-side" },
    { code: "EMFILE", obstacle: "own-side" },
  ])("decides by $code whether the server may be gone", ({ code, obstacle }) => {
    expect(connectionFailure(CALL, LIMITS, Object.assign(new Error("x"), { code })).obstacle).toBe(obstacle);
  });

  it("takes a connection without TLS that ends for no sign of the server: a proxy may have taken it", () => {
    const call = { ...CALL, address: "http://v:8200" };
    expect(connectionFailure(call, LIMITS, { code: "UND_ERR_SOCKET" }).obstacle).toBeUndefined();
  });

  it("finds the code in the cause", () => {
    const error = new Error("outer", { cause: Object.assign(new Error("inner"), { code: "ECONNREFUSED" }) });
    expect(connectionFailure(CALL, LIMITS, error).message).toContain("nothing listens");
  });

  it("says that a connection took too long", () => {
    expect(connectionFailure(CALL, LIMITS, { code: "UND_ERR_CONNECT_TIMEOUT" })).toMatchObject({
      reason: "timeout",
      message: textWith("sys/leader", "vault-1", "no connection", CALL.address, "2s"),
    });
  });

  it.each([
    { name: "that was never sent", error: { code: "ECONNREFUSED" }, retryable: true },
    { name: "that never connected", error: { code: "UND_ERR_CONNECT_TIMEOUT" }, retryable: true },
    { name: "whose connection broke", error: { code: "ECONNRESET" }, retryable: false },
    { name: "that was cut off", error: new CallAbortedError("aborted"), retryable: false },
    { name: "that took too long", error: new CallAbortedError("timeout"), retryable: false },
  ])("calls a change $name retryable: $retryable", ({ error, retryable }) => {
    expect(connectionFailure({ ...CALL, method: "POST" }, LIMITS, error).retryable).toBe(retryable);
  });

  it("does not warn about a read-only POST, which may be retried", () => {
    const failure = connectionFailure(
      { ...CALL, method: "POST", isQuery: true },
      LIMITS,
      new CallAbortedError("timeout"),
    );
    expect(failure).toMatchObject({ reason: "timeout", retryable: true });
    expect(failure.message).toMatch(/^cannot read sys\/leader on vault-1: /u);
    expect(failure.message).not.toContain("may have taken effect");
  });

  it("leaves a failure that is already explained alone", () => {
    const denied = new FailureError({ reason: "denied", message: "cannot read the token", retryable: false });
    expect(connectionFailure(CALL, LIMITS, denied)).toBe(denied);
  });
});
