import { describe, expect, it } from "@jest/globals";
import { outcomeFamilies } from "../../../src/exporter/outcome-families.ts";
import { createDice } from "../../support/dice.ts";
import { createReplay, fixture, reportedProblems, type Traffic } from "./replay.ts";

/** For 15 s. */
const USUAL = { read: 60, write: 15, podLogin: 30, jobLogin: 15, credentials: 15, certificate: 15 };
const HOUR = 240;

/** The usual traffic, of which one kind of request now ends otherwise. */
const instead = (request: keyof typeof USUAL, batch: string): Traffic => ({
  ...USUAL,
  [request]: 0,
  [batch]: USUAL[request],
});

describe.each(["vault", "openbao"])("by the recorded counters of %s", (product) => {
  const watched = async (traffic: Traffic = USUAL) => {
    const replay = createReplay(product);
    expect(reportedProblems(await replay.play(20, traffic))).toEqual([]);
    return replay;
  };

  // OpenBao's standbys refuse a login themselves.
  const logins = product === "vault" ? 90 : 30;

  it.each([
    ["auth/kubernetes/", instead("podLogin", "reviewerRefused"), `${logins} of ${logins} logins`, "2/s"],
    ["database/", instead("credentials", "databasePasswordChanged"), "45 of 45 requests for credentials", "1/s"],
    ["pki-int/", instead("certificate", "issuerNearItsEnd"), "45 of 45 requests for certificates", "1/s"],
  ])("%s fails after 45 s, for as long as it lasts, and no longer", async (mount, failing, counted, rate) => {
    const { play } = await watched();

    expect(reportedProblems(await play(2, failing))).toEqual([]);
    expect((await play(1, failing))[0].problems).toMatchObject([
      { name: "mount-failing", mount, detail: `${counted} failed since 03:07 UTC; usually ${rate} succeed` },
    ]);
    expect(
      (await play(2 * HOUR, failing)).every((each) => reportedProblems([each]).join() === `mount-failing ${mount}`),
    ).toBe(true);
    expect(reportedProblems(await play(4, USUAL))).toEqual([]);
    expect(reportedProblems(await play(3, failing))).toEqual([`mount-failing ${mount}`]);
  });

  it("a role that is locked out after five failures still counts for its mount", async () => {
    const { play } = await watched();

    await play(1, { ...USUAL, jobLogin: 5, secretIdExpires: 5, lockedOut: 5 });

    expect(reportedProblems((await play(3, instead("jobLogin", "lockedOut"))).slice(-1))).toEqual([
      "mount-failing auth/approle/",
    ]);
  });

  it("a busy mount for people's passwords fails too, once enough logins are missing", async () => {
    const { play } = await watched({ read: 60, login: 6 });

    expect(reportedProblems(await play(6, { read: 60, wrongPassword: 9 }))).toEqual(["mount-failing auth/userpass/"]);
  });

  it("a mount with a thousandth of the traffic is seen within two minutes", async () => {
    const busy = { read: 1000, podLogin: 1000 };
    const { play } = await watched({ ...busy, credentials: 2 });

    expect(reportedProblems(await play(6, { ...busy, databasePasswordChanged: 2 }))).toEqual([
      "mount-failing database/",
    ]);
  });

  it("clients that come in bursts, and back off, are seen too", async () => {
    const { play } = createReplay(product);
    await play(40, (step) => ({ podLogin: step % 4 === 0 ? 40 : 0 }));

    const failing = await play(6, (step) => ({ reviewerRefused: step % 4 === 0 ? 24 : 0 }));

    expect(reportedProblems(failing)).toEqual(["mount-failing auth/kubernetes/"]);
  });

  it("an outage outlasts a restart of Vault, and ends when its clients have given up", async () => {
    const { play, restartVault } = await watched();
    await play(3, instead("podLogin", "reviewerRefused"));
    restartVault();

    expect(reportedProblems((await play(60, instead("podLogin", "reviewerRefused"))).slice(-1))).toHaveLength(1);
    expect(reportedProblems((await play(20, { read: 60 })).slice(-1))).toHaveLength(1);
    expect(reportedProblems((await play(21, { read: 60 })).slice(-1))).toEqual([]);
  });

  it("a mount that fails from the moment when Vault is back is an outage too", async () => {
    const { play, restartVault, state } = await watched();
    state.at += 240_000;
    restartVault();

    expect(reportedProblems(await play(4, instead("credentials", "databasePasswordChanged")))).toEqual([
      "mount-failing database/",
    ]);
  });

  it("an outage or slowness that was last seen hours ago is not reported as present", async () => {
    const { play, state } = await watched();
    expect(
      reportedProblems(await play(4, { ...instead("podLogin", "reviewerRefused"), credentials: 0, databaseHangs: 15 })),
    ).toHaveLength(2);
    state.at += 7_200_000;

    expect(reportedProblems(await play(1, USUAL))).toEqual([]);
  });

  it("a mount of which half fails is degraded, and so is a quiet one whose clients keep retrying", async () => {
    const half = await watched();
    const quiet = createReplay(product);
    await quiet.play(HOUR, (step) => ({ read: 60, credentials: step % 80 === 0 ? 1 : 0 }));

    expect(reportedProblems(await half.play(4, { ...USUAL, issuerNearItsEnd: 15 }))).toEqual([
      "mount-degraded pki-int/",
    ]);
    expect(reportedProblems(await quiet.play(4, { read: 60, databasePasswordChanged: 15 }))).toEqual([
      "mount-degraded database/",
    ]);
  });

  it("an expired token is a refusal, reported with its mount, also while a runbook polls every two seconds", async () => {
    const { play } = await watched({ read: 135 });

    expect(reportedProblems(await play(3, { read: 60, tokenExpires: 75 }))).toEqual(["clients-refused secret/"]);
    const quick = await play(30, (step) => (step % 2 === 0 ? { read: 16 } : { tokenExpires: 20 }), 2000);
    expect(quick.map(({ problems }) => problems.length)).not.toContain(0);
    expect(reportedProblems((await play(2, { read: 135 })).slice(-1))).toEqual([]);
  });

  it("failures that began before the first poll are unknown at the second, and then found", async () => {
    const { play, count, state } = createReplay(product);
    count({ podLogin: 7200 });
    state.at += 3_600_000;

    const [, second, ...later] = await play(5, { reviewerRefused: 30 });

    expect(second.unknown.map(({ name }) => name)).toEqual(["mount-failing"]);
    expect(reportedProblems(later)).toEqual(["mount-failing auth/kubernetes/"]);
  });

  it.each<[string, Traffic]>([
    ["every client stops", {}],
    ["a batch job ends, and a few of its logins fail from then on", { ...USUAL, podLogin: 0, reviewerRefused: 3 }],
    ["people mistype their passwords", { ...USUAL, wrongPassword: 8 }],
    ["secrets are missing", { ...USUAL, missingSecret: 200 }],
    ["a few requests name no mount", { ...USUAL, missingMount: 5 }],
    ["the roles of a mount are read, and nothing else", { ...USUAL, credentials: 0, readRole: 2 }],
    ["secret IDs are made for a later job", { ...USUAL, jobLogin: 0, secretId: 30 }],
  ])("nothing is reported if %s", async (_what, traffic) => {
    const { play } = await watched({ ...USUAL, login: 0.2 });

    expect(reportedProblems(await play(HOUR, traffic))).toEqual([]);
  });

  it("nothing is reported of a backend that fails for half a minute, nor of failures long after a job has ended", async () => {
    const { play } = await watched();

    expect(reportedProblems(await play(2, instead("credentials", "databasePasswordChanged")))).toEqual([]);
    await play(4, { ...USUAL, podLogin: 8 });
    await play(12, { ...USUAL, podLogin: 0 });
    expect(reportedProblems(await play(20, { ...USUAL, podLogin: 0, reviewerRefused: 7 }))).toEqual([]);
  });

  it("nothing is reported when Vault forgets the series of an idle mount", async () => {
    const { play, totals } = await watched();

    const evaluations = await play(40, (step) => {
      const idle = step % 2 === 0 ? "secret_" : "database";
      for (const series of totals.keys()) if (series.includes(idle)) totals.delete(series);
      return step % 2 === 0 ? { podLogin: 30, certificate: 15 } : { read: 60, podLogin: 30 };
    });

    expect(reportedProblems(evaluations)).toEqual([]);
  });

  it.each([1, 2, 3])(
    "nothing is reported in six hours of bursts, jobs, mistakes and restarts: seed %d",
    async (seed) => {
      const { play, restartVault } = createReplay(product);
      const dice = createDice(seed);
      const burst = (chance: number, most: number): number => (dice.chance(chance) ? dice.between(1, most) : 0);
      let jobSteps = 0;

      const evaluations = await play(6 * HOUR, () => {
        if (dice.chance(0.005)) restartVault();
        jobSteps = jobSteps > 0 ? jobSteps - 1 : burst(0.02, 30);
        const job = jobSteps > 0 ? 40 : 0;
        const work = { read: burst(0.8, 200), podLogin: job + burst(0.3, 30), jobLogin: job, credentials: job };
        const mistakes = { wrongPassword: burst(0.3, 6), reviewerRefused: burst(0.1, 3), tokenExpires: burst(0.2, 10) };
        return {
          ...work,
          ...mistakes,
          login: job + burst(0.1, 2),
          missingSecret: burst(0.5, 50),
          missingMount: burst(0.2, 8),
        };
      });

      expect(reportedProblems(evaluations)).toEqual([]);
    },
  );

  it("only the name of a PKI mount is requested, once; without the permission it is guessed", async () => {
    const [named, denied] = [createReplay(product), createReplay(product)];
    denied.answers.clear();

    const [first, second] = await Promise.all([named, denied].map(async ({ play }) => await play(HOUR, USUAL)));

    const pki = ([last]) =>
      outcomeFamilies(last.outcomes)[0].samples.find(({ labels }) => labels.mount.startsWith("pki"));
    expect([named.asked, denied.asked]).toEqual([["sys/mounts"], ["sys/mounts"]]);
    expect([pki(first.slice(-1)), pki(second.slice(-1))]).toEqual([
      { labels: { mount: "pki-int/" }, value: 15 * (HOUR - 1) },
      { labels: { mount: "pki_int/" }, value: 15 * (HOUR - 1) },
    ]);
  });

  it("requests that never end are found among those in flight, and forbid a step-down", async () => {
    const { play, answers, setInFlight } = await watched();
    answers.set("sys/in-flight-req", JSON.parse(fixture("in-flight.json")));
    setInFlight(12);

    const [, { problems }] = await play(2, { ...USUAL, credentials: 0 });
    answers.set("sys/in-flight-req", {});

    expect(problems).toMatchObject([{ name: "mount-slow", mount: "database/", forbids: [{ remedy: "step-down" }] }]);
    expect(problems[0].detail).toMatch(/^12 are waiting, the oldest for 1\ds$/u);
    expect(reportedProblems(await play(1, USUAL))).toEqual([]);
  });

  it("a poll that found nothing does not hide a hang that begins just after it", async () => {
    const { play, answers, setInFlight } = await watched();
    answers.set("sys/in-flight-req", {});
    setInFlight(5);
    await play(2, USUAL);
    answers.set("sys/in-flight-req", JSON.parse(fixture("in-flight.json")));
    setInFlight(12);

    expect(reportedProblems(await play(1, { ...USUAL, credentials: 0 }))).toEqual(["mount-slow database/"]);
  });

  it("requests that hang for a minute and then time out are an outage", async () => {
    const { play, totals } = await watched();
    const sum = "vault_route_read_database__sum";
    await play(4, { ...USUAL, credentials: 0 });

    const evaluations = await play(3, () => {
      totals.set(sum, totals.get(sum) + 15 * 60_000);
      return instead("credentials", "databasePasswordChanged");
    });

    expect(reportedProblems(evaluations)).toContain("mount-failing database/");
  });

  it("subscriptions that stay open are inspected only once", async () => {
    const { play, answers, asked, setInFlight } = await watched();
    const open = (start_time: string) => ({ start_time, request_path: "/v1/sys/events/subscribe/kv" });
    const times = [...Array<string>(20).fill("2026-11-20T00:00:00Z"), "2026-11-22T03:00:00Z"];
    answers.set("sys/in-flight-req", Object.fromEntries(times.map(open).entries()));
    setInFlight(20);

    expect(reportedProblems(await play(HOUR, USUAL))).toEqual([]);
    expect(asked.filter((path) => path === "sys/in-flight-req")).toHaveLength(1);
  });

  it("without the permission for that, a mount is slow by the requests that end", async () => {
    const { play, setInFlight } = await watched();
    setInFlight(12);

    expect(reportedProblems(await play(2, instead("credentials", "databaseHangs")))).toEqual([]);
    expect(reportedProblems((await play(HOUR, instead("credentials", "databaseHangs"))).slice(-1))).toEqual([
      "mount-slow database/",
    ]);
    expect(reportedProblems(await play(1, USUAL))).toEqual([]);
  });
});

it("shows at most 50 mounts, and among them a small one that fails", async () => {
  const { play, totals } = createReplay("openbao");
  const others = (step: number): void => {
    for (let index = 0; index < 300; index++) {
      totals.set(`vault_route_read_db${index}__count`, 1000 * step);
      totals.set(`vault_secret_lease_creation{mount_point="db${index}/",secret_engine="aws"}`, 1000 * step);
    }
  };

  const evaluations = await play(12, (step) => {
    others(step);
    return step < 8 ? { credentials: 5 } : { databasePasswordChanged: 5 };
  });

  const [, failures] = outcomeFamilies(evaluations.at(-1).outcomes);
  expect(failures.samples).toHaveLength(50);
  expect(failures.samples[0]).toEqual({ labels: { mount: "database/" }, value: 20 });
});
