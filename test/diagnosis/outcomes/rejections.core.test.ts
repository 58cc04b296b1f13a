import { describe, expect, it } from "@jest/globals";
import { createDice } from "../../support/dice.ts";
import { createReplay, reportedProblems, type Traffic } from "./replay.ts";

const HOUR = 240;
const HANDLED = "vault_core_handle_request_count";
const status = (code: number): string => `vault_core_response_status_code{code="${code}",type="${String(code)[0]}xx"}`;

/** Adds requests to mounts that were not recorded, as the leader counts them. */
function createCluster(product: string) {
  const replay = createReplay(product);
  const add = (series: string, more: number): void => {
    if (product === "vault" || !series.includes("status_code"))
      replay.totals.set(series, (replay.totals.get(series) ?? 0) + more);
  };
  const answer = (key: string, count: number, code = 200, verb = "read"): void => {
    for (const series of [`vault_route_${verb}_${key}__count`, HANDLED, status(code)]) add(series, count);
  };
  const throttle = (name: string, count: number): void => {
    for (const series of [`vault_quota_rate_limit_violation{name="${name}"}`, status(429)]) add(series, count);
  };
  /** `more` is called at each step. */
  const play = async (steps: number, traffic: Traffic, more: () => unknown = () => undefined) =>
    await replay.play(steps, () => {
      more();
      return traffic;
    });
  return { ...replay, answer, throttle, play };
}

describe.each(["vault", "openbao"])("requests that reach no mount of %s", (product) => {
  // The leader of OpenBao gets a third of the recorded reads and refusals.
  const share = product === "vault" ? 1 : 3;

  const watched = async () => {
    const cluster = createCluster(product);
    cluster.answers.set("sys/mounts", { data: { "team-kv/": {}, "secret/": {} } });
    expect(reportedProblems(await cluster.play(20, { read: 9000 }, () => cluster.answer("team_kv", 15)))).toEqual([]);
    return cluster;
  };

  it.each(["tokenExpires", "missingMount"])(
    "are reported with the small mount that lost them, for as long as that lasts: %s",
    async (batch) => {
      const { play, answer, answers } = await watched();
      answers.set("sys/mounts", { data: { "secret/": {} } });
      const failing = { read: 9000, [batch]: 15 * share };

      expect(reportedProblems(await play(2, failing))).toEqual([]);
      expect((await play(1, failing))[0].problems).toMatchObject([
        { name: "clients-refused", mount: "team-kv/", detail: "requests that reach team-kv/ fell from 1/s to 0" },
      ]);
      expect((await play(2 * HOUR, failing)).map((each) => reportedProblems([each]).length)).not.toContain(0);
      expect(reportedProblems(await play(4, { read: 9000 }, () => answer("team_kv", 15)))).toEqual([]);
    },
  );

  it("are reported with their mount three minutes after its traffic has trebled", async () => {
    const { play, answer } = await watched();
    await play(12, { read: 9000 }, () => answer("team_kv", 45));

    const evaluations = await play(3, { read: 9000, tokenExpires: 30 * share }, () => answer("team_kv", 15));

    expect(reportedProblems(evaluations)).toEqual(["clients-refused team-kv/"]);
  });

  it("are still reported after an election", async () => {
    const { play, restartVault } = await watched();
    const failing = { read: 9000, tokenExpires: 15 * share };
    await play(3, failing);
    restartVault();

    expect((await play(4, failing)).map((each) => reportedProblems([each]).join())).toEqual(
      Array.from({ length: 4 }, () => "clients-refused team-kv/"),
    );
  });

  it("are not held against a mount whose job has ended before", async () => {
    const { play } = await watched();

    expect(reportedProblems(await play(8, { read: 9000 }))).toEqual([]);
    expect(reportedProblems(await play(HOUR, { read: 9000, tokenExpires: 15 * share }))).toEqual([]);
  });

  it.each([1, 7])("are not held against one of many mounts whose requests come by chance: seed %d", async (seed) => {
    const { play, answer } = createCluster(product);
    const dice = createDice(seed);
    const traffic = (): void => {
      for (let mount = 0; mount < 100; mount++) answer(`kv${mount}`, dice.between(0, 60));
    };
    await play(40, {}, traffic);

    expect(reportedProblems(await play(40, { tokenExpires: 60 * share }, traffic))).toEqual([]);
  });

  it("are reported if one of a mount's two roles is locked out", async () => {
    const { play } = createCluster(product);
    await play(20, { read: 900, jobLogin: 30 });

    expect(reportedProblems(await play(4, { read: 900, jobLogin: 15, lockedOut: 15 }))).toEqual([
      "clients-refused auth/approle/",
    ]);
  });

  it("are reported if the first requests go missing just before a reading, and their refusals come after it", async () => {
    const { play, answer } = await watched();
    await play(1, { read: 9000 }, () => answer("team_kv", 13));

    expect(reportedProblems(await play(3, { read: 9000, tokenExpires: 15 * share }))).toEqual([
      "clients-refused team-kv/",
    ]);
  });

  it.each([0, 1, 2, 3, 4])("are reported, and stay so, if the leader sees few of them in step %d", async (quiet) => {
    const { play } = await watched();
    const seen = [];
    for (let step = 0; step < 8; step++)
      seen.push(reportedProblems(await play(1, { read: 9000, tokenExpires: step === quiet ? 1 : 15 * share })).join());

    expect(new Set(seen.slice(3))).toEqual(new Set(["clients-refused team-kv/"]));
  });

  it("are not held against a mount whose job ends with one burst of them", async () => {
    const { play } = await watched();
    await play(1, { read: 9000, tokenExpires: 200 * share });

    expect(reportedProblems(await play(20, { read: 9000 }))).toEqual([]);
  });

  it("are no longer reported once the clients have given up", async () => {
    const { play } = await watched();
    expect(reportedProblems(await play(20, { read: 9000, tokenExpires: 15 * share }))).toEqual([
      "clients-refused team-kv/",
    ]);

    expect(reportedProblems((await play(8, { read: 9000 })).slice(1))).toEqual([]);
  });

  it("name the quota that rejects them", async () => {
    const { play, throttle } = await watched();

    const evaluations = await play(3, { read: 9000 }, () => throttle("team", 15));

    expect(evaluations.at(-1).problems).toMatchObject([
      {
        mount: "team-kv/",
        says: expect.stringContaining("rate limit quota"),
        detail: expect.stringMatching(/^it is team;/u),
      },
    ]);
  });

  it("do not blame a quota that has always rejected as many", async () => {
    const { play, throttle, answer } = createCluster(product);
    const usual = (): void => throttle("crawler", 100);
    expect(reportedProblems(await play(40, { read: 900 }, () => [usual(), answer("team", 30)]))).toEqual([]);

    const [{ problems }] = (await play(3, { read: 900, tokenExpires: 30 * share }, usual)).slice(-1);

    expect(problems).toMatchObject([{ mount: "team/", says: expect.not.stringContaining("quota") }]);
  });
});

describe("client errors of a mount that counts no successes", () => {
  const watched = async () => {
    const cluster = createCluster("vault");
    await cluster.play(20, { read: 90, podLogin: 60 }, () => cluster.answer("transit", 30));
    return cluster;
  };

  it.each([
    [400, "400 for 15 % of 615 requests, usually 0 %; at one of transit/, secret/, sys/"],
    [404, "2/s that used to succeed; at one of transit/, secret/, sys/"],
  ])("are reported if %d takes the place of successes, until it ends", async (code, detail) => {
    const { play, answer } = await watched();
    const fail = async (steps: number) =>
      await play(steps, { read: 90, podLogin: 60 }, () => answer("transit", 30, code));

    expect(reportedProblems(await fail(2))).toEqual([]);
    expect((await fail(1))[0].problems).toMatchObject([{ name: "client-errors", detail }]);
    expect(reportedProblems((await fail(2 * HOUR)).slice(-1))).toEqual(["client-errors"]);
    expect(reportedProblems(await play(4, { read: 90, podLogin: 60 }, () => answer("transit", 30)))).toEqual([]);
  });

  it.each([
    ["database/", "credentials", ["read", "database", 404]],
    ["pki_int/", "certificate", ["update", "pki_int", 400]],
  ] as const)("belong to %s if that stops giving anything out", async (mount, batch, [verb, key, code]) => {
    const { play, answer, answers } = createCluster("vault");
    answers.clear();
    await play(20, { read: 90, [batch]: 30 });

    expect(reportedProblems(await play(8, { read: 90 }, () => answer(key, 30, code, verb)))).toEqual([
      `mount-failing ${mount}`,
    ]);
  });

  it.each([
    ["reviewerRefused", "podLogin", "mount-failing auth/kubernetes/"],
    ["tokenExpires", "read", "clients-refused secret/"],
  ])(
    "from elsewhere are not held against an engine whose static roles are read: %s",
    async (batch, before, problem) => {
      const { play } = createCluster("vault");
      const database = { credentials: 5, readRole: 30 };
      await play(20, { ...database, [before]: 60 });

      expect(reportedProblems(await play(8, { ...database, [batch]: 60 }))).toEqual([problem]);
    },
  );

  it.each<[string, Traffic]>([
    ["a new client asks for secrets that are missing", { read: 90, podLogin: 60, missingSecret: 300 }],
    ["many passwords are wrong", { read: 90, podLogin: 60, login: 30, wrongPassword: 60 }],
  ])("are not reported if %s", async (_what, traffic) => {
    const { play, answer } = await watched();

    expect(reportedProblems(await play(HOUR, traffic, () => answer("transit", 30)))).toEqual([]);
  });
});
