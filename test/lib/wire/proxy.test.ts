import { describe, expect, it } from "@jest/globals";
import { proxyFor } from "../../../src/lib/wire/proxy.ts";

const SLACK = { isTls: true, hostname: "slack.com", port: 443 };

describe("the proxy of a server", () => {
  it.each([
    [{}, undefined],
    [{ HTTP_PROXY: "http://plain:3128" }, undefined],
    [{ HTTPS_PROXY: "proxy:3128" }, "http://proxy:3128"],
    [{ HTTPS_PROXY: "https://proxy" }, "https://proxy"],
    [{ HTTPS_PROXY: "http://upper", https_proxy: "http://lower" }, "http://lower"],
    [{ HTTPS_PROXY: "http://upper", https_proxy: "" }, "http://upper"],
  ])("with %j is %s", (variables, origin) => {
    expect(proxyFor(SLACK, variables)?.origin).toBe(origin);
  });

  it.each([
    ["*", "slack.com", true],
    ["localhost, Example.org", "s3.example.org", true],
    [".example.org", "example.org", true],
    ["*.example.org", "s3.example.org", true],
    ["example.org", "notexample.org", false],
    ["example.org:443", "example.org", true],
    ["example.org:9000", "example.org", false],
    ["10.0.0.0/8", "10.1.2.3", true],
    ["10.0.0.0/8", "11.1.2.3", false],
    ["10.0.0.0/99,,", "10.1.2.3", false],
    ["2.3", "10.1.2.3", false],
    ["::1", "::1", true],
    ["[::1]:443", "::1", true],
    ["fd00::/8", "fd12::1", true],
  ])("with NO_PROXY=%s is left out for %s: %s", (list, hostname, isDirect) => {
    expect(proxyFor({ ...SLACK, hostname }, { HTTPS_PROXY: "proxy", NO_PROXY: list }) === undefined).toBe(isDirect);
  });

  it("is refused, without its password, when it is of another kind", () => {
    expect(() => proxyFor(SLACK, { HTTPS_PROXY: "socks5://ops:canary@proxy" })).toThrow(
      /^(?!.*canary).*slack\.com:443.*HTTPS_PROXY.*http:\/\/ or https:\/\//su,
    );
  });
});
