import { describe, expect, it } from "@jest/globals";
import { SHARED_ID } from "../../../src/diagnosis/audit/failure-cause.ts";
import { createDice } from "../../support/dice.ts";
import {
  call,
  certLogin,
  createTraffic,
  denied,
  failed,
  from,
  hashed,
  invalidToken,
  jwtLogin,
  lockedOut,
  login,
  missing,
  read,
  userLogin,
  write,
  type Call,
} from "./audit-traffic.ts";

const USERS = ["anna", "ben", "carla"];
const ROLES = ["pipeline", "builder", "deployer"];
const ELSEWHERE = "198.51.100.7";

let issued = 0;
const fresh = (role: string) => jwtLogin(role, `jwt ${issued++}`);
const guess = (role: string) => failed(jwtLogin(role, "x"), "a guess");
const changeRole = (role: string) => write(`auth/jwt/role/${role}`, { token_ttl: issued++ });
const withToken = (token: string | undefined, base: Call): Call =>
  invalidToken({ ...base, request: { ...base.request, client_token: token && hashed(token) } });

/** Requests that anyone can send without a credential. Each function takes the number of the attempt. */
const STRANGERS: readonly ((turn: number) => Call)[] = [
  () => guess("builder"),
  (turn) => guess(ROLES[turn % 3] ?? ""),
  (turn) => denied(jwtLogin("pipeline", `guess ${turn}`)),
  () => guess("nobody"),
  (turn) => failed(login("shop", `guess ${turn}`)),
  () => failed(login("nobody")),
  () => failed(certLogin("web")),
  (turn) => failed(userLogin(USERS[turn % 3] ?? "", "wrong")),
  (turn) => lockedOut(userLogin(USERS[turn % 3] ?? "", "wrong")),
  () => failed(userLogin("ben", "anna")),
  () => call("", "help", "auth/ldap/login/nobody"),
  () => denied(call("", "update", "auth/nowhere/login")),
  () => withToken(undefined, read("shop")),
  (turn) => withToken(`made-up ${turn}`, read("shop")),
  (turn) => withToken("made-up", read("shop", `database/creds/r${turn}`)),
  () => withToken(undefined, read("shop", "secret/data/break-glass/root")),
  (turn) => withToken(undefined, call("", "update", `sys/${["seal", "seal ", "audit/file"][turn % 3]}`)),
  (turn) => (turn < 30 ? call("", "update", "pki/ocsp") : failed(call("", "update", "pki/ocsp"))),
];

describe("requests without a valid credential (P20)", () => {
  it.each(Array.from({ length: STRANGERS.length }, (_, seed) => seed))(
    "page no one and name no one: seed %i",
    async (seed) => {
      const dice = createDice(seed);
      const traffic = createTraffic({ sensitivePaths: ["secret/data/break-glass/*"], callerLabels: true });
      const clients = [() => fresh("builder"), () => login("shop"), () => certLogin("web"), () => read("shop")].map(
        (send) => ({ send, period: dice.pick([1, 2, 10, 30]), isRandom: dice.chance(0.5) }),
      );
      const strangers = [STRANGERS[seed % STRANGERS.length], dice.pick(STRANGERS), dice.pick(STRANGERS)].map((send) => {
        const start = dice.between(0, 300);
        const [period, burst] = [dice.pick([1, 1, 5, 13]), dice.pick([1, 1, 8])];
        return { send, start, end: start + dice.between(30, 300), period, burst, isNear: dice.chance(0.5), turn: 0 };
      });
      const callsAt = (second: number): readonly Call[] => [
        ...clients.flatMap(({ send, period, isRandom }) =>
          (isRandom ? dice.chance(1 / period) : second % period === 0) ? send() : [],
        ),
        // A job of a few seconds, one in bursts, and people who log in now and then.
        ...(second % 200 < 10 ? [fresh("pipeline")] : []),
        ...(second % 60 === 0 ? Array.from({ length: 10 }, () => fresh("deployer")) : []),
        ...USERS.flatMap((user) => (second === 0 || dice.chance(0.002) ? userLogin(user) : [])),
        ...(dice.chance(0.05) ? [changeRole(dice.pick(ROLES))] : []),
        ...strangers
          .filter(({ start, end, period }) => second >= start && second < end && second % period === 0)
          .flatMap((stranger) =>
            Array.from({ length: stranger.burst }, () => stranger.send?.(stranger.turn++) ?? {}).map((each) =>
              stranger.isNear ? each : from(ELSEWHERE, each),
            ),
          ),
      ];

      for (let second = 0; second < 600; second += 10) {
        traffic.repeat(10, (index) => callsAt(second + index));
        if (dice.chance(0.03)) await traffic.restart(dice.between(0, 20));
        const { events, load, failures } = traffic.audit().activity.usage;
        expect(traffic.failures()).toEqual([]);
        expect(events.filter(({ kind, caller }) => kind !== "denials" || caller !== "")).toEqual([]);
        expect([...failures.keys()].filter((name) => !/^[\d.]+$/u.test(name))).toEqual([]);
        expect(load.requests.filter(({ caller, address }) => address === ELSEWHERE && caller !== "")).toEqual([]);
      }
    },
  );

  it.each([
    { how: "three times after three logins", logins: 3, pause: 0, guesses: 3, everyMs: 13_000 },
    { how: "in a flood after a short job", logins: 30, pause: 0, guesses: 100, everyMs: 1000 },
    { how: "three times after a long job", logins: 600, pause: 0, guesses: 3, everyMs: 13_000 },
    { how: "in a flood well after a long job", logins: 600, pause: 180, guesses: 100, everyMs: 1000 },
  ])("raise nothing if they come $how", ({ logins, pause, guesses, everyMs }) => {
    const traffic = createTraffic();
    traffic.repeat(logins, () => [fresh("pipeline")]);
    traffic.add(changeRole("pipeline"));
    traffic.repeat(pause, []);
    traffic.repeat(guesses, [guess("pipeline")], everyMs);
    traffic.repeat(10, []);
    expect(traffic.failures()).toEqual([]);
  });

  it.each([1000, 10_000, 40_000])("raise nothing if they go on every %i ms while a job ends", (everyMs) => {
    const traffic = createTraffic();
    for (let second = 0; second < 1500; second++) {
      const job = second >= 400 && second < 520 ? [fresh("pipeline")] : [];
      traffic.repeat(1, (second * 1000) % everyMs === 0 ? [...job, guess("pipeline")] : job);
      if (second % 10 === 0) expect(traffic.failures()).toEqual([]);
    }
  });

  it("is no seal at a path that only looks like it, even with a token", () => {
    const traffic = createTraffic();
    traffic.add(missing(read("shop", "sys/seal ")), missing(read("shop", " sys/seal")));
    expect(traffic.audit().activity.usage.events).toEqual([]);
  });

  it("is no write that could be blamed", () => {
    const issue = call("shop", "update", "pki/issue/web");
    const traffic = createTraffic();
    traffic.repeat(60, [issue]);
    traffic.add(call("", "update", "pki/roles/web/acme/new-account", { payload: hashed("") }));
    traffic.repeat(40, [failed(issue)]);
    expect(traffic.failures()).toMatchObject([{ callers: ["shop"], change: undefined }]);
  });
});

describe("a real client that is locked out", () => {
  const PAGE = { problem: "mount-failing", callers: ["builder"] };
  const refused = () => failed(fresh("builder"), "the real error");

  function steady(beside: (second: number) => readonly Call[] = () => []) {
    const traffic = createTraffic();
    traffic.repeat(120, (second) => [fresh("builder"), ...beside(second)]);
    return traffic;
  }

  it.each([
    [1000, 40],
    [10_000, 9],
  ])("pages with the write, although each JWT is new, if it retries every %i ms", async (everyMs, tries) => {
    const traffic = steady();
    traffic.add(changeRole("builder"));
    traffic.repeat(tries, () => [refused()], everyMs);
    await traffic.restart(0);
    traffic.repeat(20, () => [refused()], 300_000);
    traffic.repeat(10, []);
    const failures = traffic.failures();
    expect(failures).toMatchObject([{ ...PAGE, cause: "changed", quotes: [{ text: "the real error" }, {}] }]);
    expect(traffic.evidence().recovered).toEqual([]);

    traffic.repeat(20, () => [fresh("builder"), guess("builder")]);
    const recovered = failures[0]?.ids.filter((id) => !id.startsWith(SHARED_ID));
    expect(traffic.evidence()).toMatchObject({ failures: [], recovered });
  });

  it("is not recovered when it gives up", () => {
    const traffic = steady();
    traffic.repeat(40, () => [refused()]);
    traffic.repeat(700, []);
    expect(traffic.evidence()).toMatchObject({ failures: [], recovered: [] });
  });

  it("pages again soon after an outage", () => {
    const traffic = steady();
    traffic.repeat(600, () => [refused()]);
    traffic.repeat(70, () => [fresh("builder")]);
    traffic.repeat(40, () => [refused()]);
    expect(traffic.failures()).toMatchObject([PAGE]);
  });

  it("pages if its instances fail one after another", () => {
    const traffic = createTraffic();
    for (let poll = 0; poll < 40; poll++) {
      const failing = Math.floor(poll / 5) - 3;
      traffic.repeat(10, () => [0, 1, 2, 3].map((instance) => (instance < failing ? refused() : fresh("builder"))));
      if (failing < 4) expect(traffic.failures()).toEqual([]);
    }
    expect(traffic.failures()).toMatchObject([PAGE]);
  });

  it("pages amid guesses in its name, and is not said to have moved", () => {
    const stranger = from(ELSEWHERE, guess("builder"));
    const traffic = steady(() => [stranger]);
    traffic.repeat(60, () => [stranger, refused()]);
    expect(traffic.failures()).toMatchObject([{ ...PAGE, cause: "unknown" }]);
  });

  it("pages with its own error and address amid any flood, if its secret is known, also after a restart", async () => {
    const flood = Array.from({ length: 20 }, () => from(ELSEWHERE, guess("builder")));
    const own = jwtLogin("builder", "long-lived");
    const traffic = createTraffic();
    traffic.repeat(60, [own, ...flood]);
    await traffic.restart(0);
    traffic.repeat(40, [...flood, failed(own, "the real error")]);
    expect(traffic.failures()).toMatchObject([{ ...PAGE, quotes: [{ text: "the real error" }, {}] }]);
    expect(JSON.stringify(traffic.failures())).not.toContain(ELSEWHERE);
  });

  it("pages if a stranger has caused the lockout, and blames no write", () => {
    const traffic = createTraffic();
    traffic.repeat(60, [login("builder")]);
    traffic.add(write("auth/approle/role/builder", { token_ttl: 60 }));
    traffic.repeat(5, [failed(login("builder", "wrong"))], 10);
    traffic.repeat(30, [lockedOut(login("builder"))]);
    expect(traffic.failures()).toMatchObject([{ ...PAGE, isLockedOut: true, change: undefined }]);
  });

  it("pages among many roles that each log in rarely", () => {
    const traffic = createTraffic();
    traffic.repeat(100, (turn) => [fresh(`role-${turn % 50}`)], 5000);
    traffic.repeat(12, (turn) => [failed(fresh(`role-${turn}`))], 5000);
    expect(traffic.failures()).toMatchObject([{ problem: "mount-failing", mount: "auth/jwt/" }]);
  });

  it.each([
    ["another secret ID", failed(login("builder", "typo"))],
    ["another role ID", failed(login("typo"))],
    ["another address", from(ELSEWHERE, failed(login("builder")))],
  ])("pages, but blames no write, if it now has %s", (_what, bad) => {
    const traffic = createTraffic();
    traffic.repeat(60, [login("builder")]);
    traffic.add(write("auth/approle/role/builder", { token_ttl: 60 }), write("auth/approle/config", { any: 1 }));
    traffic.repeat(40, [bad]);
    expect(traffic.failures()).toMatchObject([{ ...PAGE, cause: "request-differs", change: undefined }]);
  });
});
