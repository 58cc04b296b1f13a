import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { createDice } from "../../support/dice.ts";
import { createTraffic, denied, failed, invalidToken, login, missing, read, userLogin } from "./audit-traffic.ts";

const shop = read("shop");

function healthy(calls = [shop]) {
  const traffic = createTraffic();
  traffic.repeat(120, calls);
  return traffic;
}

describe("a caller that fails", () => {
  it.each([
    [1000, 30],
    [30_000, 3],
    [300_000, 3],
  ])("is found if it tries every %i ms, and recovers with its successes", (everyMs, tries) => {
    const traffic = createTraffic();
    traffic.repeat(10, [shop, read("billing")], everyMs);
    traffic.repeat(tries, [missing(shop), read("billing")], everyMs);
    const failures = traffic.failures();
    expect(failures).toMatchObject([{ callers: ["shop"], problem: "client-errors", mount: "secret/" }]);
    traffic.repeat(tries, [shop], everyMs);
    expect(traffic.evidence()).toMatchObject({ failures: [], recovered: failures[0]?.ids.slice(0, 1) });
  });

  it("keeps its start and its first error for hours, and through restarts", async () => {
    const traffic = healthy();
    traffic.repeat(1, [failed(shop, "the first")]);
    const since = traffic.now();
    for (const reread of [0, 50, 1500]) {
      traffic.repeat(1000, [failed(shop, "a later one")], 5000);
      await traffic.restart(reread);
      expect(traffic.failures()).toMatchObject([{ since, quotes: [{ text: "the first" }, {}] }]);
    }
  });

  it("is found again after an earlier outage, with the new start", () => {
    const traffic = healthy();
    traffic.repeat(600, [denied(shop)]);
    traffic.repeat(60, [shop]);
    traffic.repeat(1, [missing(shop)]);
    const since = traffic.now();
    expect(traffic.failures()).toEqual([]);
    traffic.repeat(30, [missing(shop)]);
    expect(traffic.failures()).toMatchObject([{ since, problem: "client-errors" }]);
  });

  it("is not recovered when it gives up", () => {
    const traffic = healthy();
    traffic.repeat(40, [denied(shop)]);
    traffic.repeat(70, [read("shop", "secret/data/other")], 10_000);
    expect(traffic.evidence()).toMatchObject({ failures: [], recovered: [] });
  });

  it("is found if one of its three instances fails", () => {
    const traffic = healthy([shop, shop, shop]);
    traffic.repeat(50, [shop, invalidToken(shop), shop]);
    expect(traffic.failures()).toMatchObject([{ callers: ["shop"], problem: "clients-refused" }]);
  });

  it("is found if it is deployed with a wrong path, and recovers on the old one", () => {
    const traffic = healthy();
    traffic.repeat(40, [missing(read("shop", "secret/shop/database"))]);
    const failures = traffic.failures();
    expect(failures).toMatchObject([{ callers: ["shop"], cause: "request-differs" }]);
    traffic.repeat(30, [shop]);
    expect(traffic.evidence()).toMatchObject({ failures: [], recovered: failures[0]?.ids.slice(0, 1) });
  });

  it("is found if it never uses a path twice", () => {
    const traffic = createTraffic();
    traffic.repeat(60, (index) => [read("sync", `secret/data/a${index}`)]);
    traffic.repeat(30, (index) => [denied(read("sync", `secret/data/b${index}`))]);
    expect(traffic.failures()).toMatchObject([{ callers: ["sync"] }]);
  });

  it("pages if every user of a mount fails once or twice", () => {
    const traffic = createTraffic();
    traffic.repeat(4, (index) => [userLogin(`user${index}`)], 60_000);
    traffic.repeat(7, (index) => [failed(userLogin(`user${index % 4}`))], 10_000);
    expect(traffic.failures()).toMatchObject([{ problem: "mount-failing", mount: "auth/ldap/" }]);
  });

  it("is found in a flood of new callers and paths", () => {
    const traffic = healthy();
    traffic.repeat(30, (second) => [denied(shop), ...Array.from({ length: 400 }, (_, n) => read(`c${second}x${n}`))]);
    expect(traffic.failures()).toMatchObject([{ callers: ["shop"] }]);
    expect(traffic.audit().activity.flows.length).toBeLessThanOrEqual(6000);
  });

  it("is found if its first error on a standby looks like a forwarded request", () => {
    const traffic = healthy([login("shop")]);
    traffic.repeat(400, [{ ...failed(login("shop")), node: "vault-1" }], 100);
    expect(traffic.failures()).toMatchObject([{ callers: ["shop"] }]);
  });

  it("is found if only standbys refuse it", () => {
    const traffic = healthy([login("shop")]);
    traffic.repeat(60, (index) => [index % 3 ? { ...failed(login("shop")), node: "vault-1" } : otherConnection()]);
    expect(traffic.failures()).toMatchObject([{ callers: ["shop"] }]);
  });
});

function otherConnection() {
  return { ...login("shop"), request: { ...login("shop").request, remote_port: 50_000 } };
}

describe("ordinary failures", () => {
  const standby = (error: string) => ({ ...failed(login("shop"), error), node: "vault-1" });

  it.each([
    ["a request that never worked", () => [shop, denied(read("shop", "secret/data/optional"))]],
    ["a brief spike", (index: number) => [index < 15 ? denied(shop) : shop]],
    ["a wrong password", (index: number) => (index % 15 === 0 ? [failed(userLogin("alice"))] : [])],
    ["guesses at users", (index: number) => [failed(userLogin(`guess${index}`))]],
    ["a scan for missing secrets", (index: number) => [missing(read("shop", `secret/data/s${index}`))]],
    ["a standby that cannot write", () => [standby("cannot write to readonly storage"), login("shop")]],
    ["a standby that hashes why it forwards", () => [standby("invalid request"), login("shop")]],
    ["the same, with the leader's record first", () => [login("shop"), standby("invalid request")]],
  ])("raise nothing: %s", (_title, calls) => {
    const traffic = healthy([shop, login("shop"), userLogin("alice")]);
    for (let index = 0; index < 100; index++) {
      traffic.repeat(1, calls(index));
      expect(traffic.failures()).toEqual([]);
    }
  });

  it.each([4, 10, 30, 100])("raise nothing if a caller picks among %i secrets, half of which do not exist", (count) => {
    const dice = createDice(count);
    const calls = Array.from({ length: count }, (_, n) => read("web", `secret/data/cart-${n}`)).map((each, n) =>
      n % 2 ? missing(each) : each,
    );
    const traffic = createTraffic();
    for (let poll = 0; poll < 120; poll++) {
      traffic.repeat(10, () => [dice.pick(calls)]);
      expect(traffic.failures()).toEqual([]);
    }
  });

  it("raise nothing at any steady share", async () => {
    const pace = fc.constantFrom(200, 1000, 10_000, 30_000);
    const dice = fc.noBias(fc.iterator(fc.integer({ min: 0, max: 99 }), { minLength: Infinity }));
    await fc.assert(
      fc.property(fc.noBias(fc.integer({ min: 1, max: 90 })), pace, dice, (percent, everyMs, throws) => {
        const traffic = createTraffic();
        const next = () => [throws.next().value < percent ? missing(shop) : shop];
        traffic.repeat(30, next, everyMs);
        for (let poll = 0; poll < 60; poll++) {
          traffic.repeat(5, next, everyMs);
          expect(traffic.failures()).toEqual([]);
        }
      }),
      { seed: 85, numRuns: 20 },
    );
  });
});
