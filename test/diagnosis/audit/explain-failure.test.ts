import { describe, expect, it } from "@jest/globals";
import {
  call,
  createTraffic,
  denied,
  failed,
  hashed,
  invalidToken,
  lockedOut,
  login,
  missing,
  read,
  tokenOf,
  userLogin,
  write,
  type Call,
} from "./audit-traffic.ts";

const shop = read("shop");
const creds = read("shop", "database/creds/shop");
const ROLE = { token_policies: hashed("shop"), token_ttl: 600 };

const HARMLESS = [
  write("secret/data/shop/other"),
  write("sys/policies/acl/billing", { policy: hashed("new") }),
  write("auth/approle/role/billing", ROLE),
  write("auth/approle/role/shop", ROLE),
  write("database/roles/billing", { default_ttl: 60 }),
  write("sys/mounts/database/tune", { description: hashed("new") }),
];

type Story = { setUp?: Call[]; good: Call; fault?: Call[]; bad: Call };

/** Harmless writes come between the fault and the first failure. */
function failureOf({ setUp = [], good, fault = [], bad }: Story) {
  const traffic = createTraffic();
  traffic.add(write("auth/approle/role/shop", ROLE), ...setUp);
  traffic.repeat(60, [good]);
  traffic.add(...fault, ...HARMLESS);
  traffic.repeat(40, [bad]);
  const [failure, ...others] = traffic.failures();
  expect(others).toEqual([]);
  return failure;
}

describe("the cause of a failure", () => {
  it.each([
    ["secret-deleted", shop, call("operator", "delete", "secret/data/shop/db"), missing(shop)],
    ["changed", shop, call("operator", "delete", "secret/metadata/shop/db"), missing(shop)],
    ["policy-changed", shop, write("sys/policies/acl/shop", { policy: hashed("") }), denied(shop)],
    ["changed", creds, write("database/static-roles/owner", { username: hashed("vault") }), failed(creds)],
    ["changed", creds, write("database/rotate-root/main"), failed(creds)],
    ["changed", creds, call("operator", "delete", "database/roles/shop"), failed(creds)],
    ["changed", creds, call("operator", "delete", "sys/mounts/database"), missing(creds)],
  ])("is the related write, and none without it: %s %#", (cause, good, fault, bad) => {
    expect(failureOf({ good, fault: [fault], bad })).toMatchObject({
      cause,
      change: { caller: "operator", path: fault.request?.path },
    });
    expect(failureOf({ setUp: [fault], good, bad })).toMatchObject({ cause: "unknown", change: undefined });
  });

  it("is no write that was refused, or that cannot give this error", () => {
    const policy = write("sys/policies/acl/shop", { policy: hashed("") });
    expect(failureOf({ good: shop, fault: [denied(policy)], bad: denied(shop) })?.change).toBeUndefined();
    expect(failureOf({ good: shop, fault: [policy], bad: missing(shop) })?.change).toBeUndefined();
  });

  it("has only the field that changed, and the error before the lockout, also after a restart", async () => {
    const config = (password: string) =>
      write("auth/ldap/config", { url: hashed("url"), bindpass: hashed(password), starttls: true });
    const traffic = createTraffic();
    traffic.add(config("new"));
    await traffic.restart(0);
    traffic.repeat(60, [userLogin("alice")]);
    traffic.add(config("old"));
    traffic.repeat(5, [failed(userLogin("alice"), "invalid credentials")]);
    traffic.repeat(100, [lockedOut(userLogin("alice"))]);
    expect(traffic.failures()).toMatchObject([
      { isLockedOut: true, change: { fields: ["bindpass"] }, quotes: [{ text: "invalid credentials" }, {}] },
    ]);
  });

  it.each([
    [{ secret_id_ttl: 60 }, "secret-id-expired"],
    [{ secret_id_num_uses: 60 }, "secret-id-expired"],
    [{ secret_id_ttl: 6000 }, "unknown"],
  ])("follows from a secret ID's limits: %j", (limit, cause) => {
    const issued = {
      ...write("auth/approle/role/shop/secret-id"),
      response: { data: { secret_id: hashed("secret shop"), ...limit } },
    };
    expect(failureOf({ setUp: [issued], good: login("shop"), bad: failed(login("shop")) })).toMatchObject({
      cause,
      callers: ["shop"],
    });
  });

  it("is another secret ID than in the last good login", () => {
    const failure = failureOf({ good: login("shop"), bad: failed(login("shop", "typo")) });
    expect(failure).toMatchObject({ cause: "request-differs", callers: ["shop"] });
    expect(failure?.quotes[1]?.caption).toContain("`secret_id`");
  });

  it("is a parameter that is now missing, and not the caller's own last write", () => {
    const put = (more: object) => call("shop", "update", "secret/data/shop/db", { data: {}, ...more });
    const traffic = createTraffic();
    traffic.repeat(60, (cas) => [put({ options: { cas } })]);
    traffic.repeat(40, [failed(put({}))]);
    expect(traffic.failures()).toMatchObject([{ cause: "request-differs", change: undefined }]);
  });

  const tokenFor = (seconds: number) => ({
    ...login("shop"),
    response: { auth: tokenOf("shop", { token_ttl: seconds }) },
  });

  it.each([
    [60, "token-expired"],
    [54, "token-expired"],
    [63, "token-expired"],
    [10, "unknown"],
    [6000, "unknown"],
  ])("is a token's expiry only if the times agree: %i s", (seconds, cause) => {
    expect(failureOf({ setUp: [tokenFor(seconds)], good: shop, bad: invalidToken(shop) })).toMatchObject({
      cause,
      callers: ["shop"],
    });
  });

  it("names who revoked the token", () => {
    const fault = [write("auth/token/revoke-accessor", { accessor: hashed("accessor shop") })];
    expect(failureOf({ good: shop, fault, bad: invalidToken(shop) })?.quotes[1]?.caption).toContain("`operator`");
  });

  it("is a lease's token also for a process that has not read the lease's issue", async () => {
    const response = { data: {}, secret: { lease_id: "database/creds/shop/1" } };
    const good = { ...call("shop", "update", "sys/leases/renew", { lease_id: hashed("lease") }), response };
    const traffic = createTraffic();
    traffic.add(tokenFor(60), { ...creds, response });
    traffic.repeat(60, [good]);
    await traffic.restart(10);
    traffic.repeat(40, [failed(good)]);
    expect(traffic.failures()).toMatchObject([{ cause: "lease-ended" }]);
  });

  it.each([failed, invalidToken])("is the end of the token that fetched a lease: %p", (fail) => {
    const response = { data: {}, secret: { lease_id: "database/creds/shop/1" } };
    const good = { ...call("shop", "update", "sys/leases/renew", { lease_id: hashed("lease") }), response };
    expect(failureOf({ setUp: [tokenFor(60), { ...creds, response }], good, bad: fail(good) })?.cause).toBe(
      "lease-ended",
    );
  });
});

describe("text from the audit log", () => {
  it("has no value of a raw request or response", async () => {
    const secret = "plantedvalue";
    const good = call("shop", "update", "database/config/main", { password: secret, nested: { list: [secret] } });
    const traffic = createTraffic();
    const others = [{ ...shop, response: { data: { error: secret } } }, write("secret/x", { [secret]: secret })];
    traffic.repeat(60, [good, shop]);
    traffic.repeat(40, [
      { ...good, error: secret, response: { data: { error: `bad input ${secret}` } } },
      ...others,
      failed(userLogin(secret)),
    ]);
    await traffic.restart(0);
    expect(traffic.failures()).toHaveLength(1);
    expect(JSON.stringify([traffic.failures(), [...traffic.stored]])).not.toContain(secret);
  });

  it("cannot leave its code span, link or mention", () => {
    const good = read("a`<!channel>\n", `secret/data/https://example.org/hvs.${"A1".repeat(14)}/${"x".repeat(5000)}`);
    const { caption = "" } = failureOf({ good, bad: denied(good) })?.quotes[0] ?? {};
    expect(caption.split("`")).toHaveLength(5);
    expect(caption).not.toMatch(/[<>\n]|:\/\/|A1A1|x{200}/u);
  });
});
