import { describe, expect, it } from "@jest/globals";
import { clusterProblems } from "../../../src/actions/checks/cluster-problems.ts";
import { isAcuteProblem } from "../../../src/diagnosis/evaluation/acute.ts";
import { expiryTitle } from "../../../src/diagnosis/clients/expiry.ts";
import { lastSecretAges } from "../../../src/features/secret-rotation/fact.ts";
import { listSecrets } from "../../../src/features/secret-rotation/list-secrets.ts";
import { rotationFamilies } from "../../../src/features/secret-rotation/metrics.ts";
import { prefixesOf } from "../../../src/features/secret-rotation/secret-prefix.ts";
import { DAY, failure } from "../../diagnosis/clients/fake-vault.ts";
import { evaluateSketch } from "../../diagnosis/cluster-state.ts";
import { parsePrefixes, watchKv } from "./fake-kv.ts";

const many = (count: number, days: number): Record<string, number> =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`f${index % 5}/s${index}`, days]));

const denySecrets = (path: string) => (/s\d+$/u.test(path) ? failure("denied") : undefined);

describe("a prefix of secrets", () => {
  it.each([
    [{ prefix: " /kv/a/ " }, "|kv/|a/"],
    [{ prefix: "/v1/kv/metadata/a/*" }, "|kv/|a/"],
    [{ prefix: "kv/data/*" }, "|kv/|"],
    [{ prefix: "kv/data/data" }, "|kv/|data/"],
    [{ prefix: "kv/database/c++ apps" }, "|kv/|database/c++ apps/"],
    [{ prefix: "team/kv/a", mount: "team/kv/" }, "|team/kv/|a/"],
    [{ prefix: "data/a", mount: "team/kv" }, "|team/kv/|data/a/"],
    [{ prefix: "kv/a", namespace: "sales/" }, "sales/|kv/|a/"],
    [{ prefix: "sales/a", namespace: "sales" }, "sales/|sales/|a/"],
    [{ prefix: "kv", namespace: "root" }, "|kv/|"],
  ])("reads %j as %s", (entry, parts) => {
    expect(
      prefixesOf(parsePrefixes(entry)).map(({ namespace, mount, folder }) => `${namespace}|${mount}|${folder}`),
    ).toEqual([parts]);
  });

  it.each(["", "/", "*", "+/a", "kv/+/a", "kv/a*", "kv/../sys", "kv//a", 'kv/"', "kv/{{identity}}", "https://v/kv"])(
    "refuses %j",
    (prefix) => expect(() => parsePrefixes({ prefix })).toThrow(/without wildcards/u),
  );
});

describe("the age of secrets", () => {
  it("is never reported as fine while the walk is partial", async () => {
    const kv = watchKv({ ...many(250, 1), "z/last": 91 });

    expect(await kv.poll()).toMatchObject({ overdue: 0, gap: { kind: "pending" } });
    expect(kv.evaluation().unknown).toContainEqual(
      expect.objectContaining({ name: "secrets-overdue", reason: "not-reported" }),
    );
    expect(await kv.after(1)).toMatchObject({ overdue: 1, current: 250, gap: undefined });
  });

  it.each([
    ["are overdue", 91, "90d", () => undefined],
    ["fall due together", 89.99, "90d", () => undefined],
    ["have a very short maximum age", 0, "10m", () => undefined],
    ["may not be read", 1, "90d", denySecrets],
  ])("costs one request in 150 s when all %s", async (_what, days, maxAge, fail) => {
    const kv = watchKv(
      many(500, days),
      parsePrefixes({ prefix: "kv", maxAge }, { prefix: "kv/none" }, { prefix: "typo" }),
    );
    kv.fail = fail;
    await kv.after(5);
    kv.requests = 0;
    await kv.after(120);

    expect(kv.requests).toBeLessThanOrEqual(48);
  });

  it("makes no request twice for concurrent polls", async () => {
    const kv = watchKv({ a: 1, b: 1 });
    await Promise.all([kv.poll(), kv.poll()]);

    expect(kv.requests).toBe(4);
  });

  it("reports a secret when it falls due, but not one that was rotated unseen", async () => {
    const kv = watchKv({ rotated: 89.99, forgotten: 89.98 });
    await kv.poll();
    kv.written.set("rotated", kv.at);

    for (let minute = 0; minute < 28; minute++) expect(await kv.after(1)).toMatchObject({ overdue: 0 });
    expect(await kv.after(3)).toMatchObject({ overdue: 1, current: 1 });
  });

  it.each([91, 89.99])("clears within minutes once 300 secrets of %d days are rotated or removed", async (days) => {
    const kv = watchKv(many(300, days));
    expect((await kv.after(20))?.overdue).toBeGreaterThan(0);
    for (const path of kv.written.keys()) kv.written.set(path, kv.at);
    kv.written.delete("f0/s0");

    expect(await kv.after(6)).toMatchObject({ overdue: 0, current: 299, gap: undefined });
  });

  it("finds a secret that is added later before it falls due", async () => {
    const kv = watchKv({ a: 0 }, parsePrefixes({ prefix: "kv", maxAge: "3h" }));
    await kv.after(1);
    kv.written.set("new/b", kv.at);

    expect(await kv.after(70)).toMatchObject({ current: 2, gap: undefined });
    expect(await kv.after(120)).toMatchObject({ overdue: 2 });
  });

  it("keeps an overdue secret that it can no longer read", async () => {
    const kv = watchKv({ a: 91 });
    await kv.poll();
    kv.fail = () => failure("denied");

    expect(await kv.after(2 * 1440, 150_000)).toMatchObject({ overdue: 1, gap: { kind: "denied" } });
  });

  it("catches up once a missing right is granted", async () => {
    const kv = watchKv(many(300, 91));
    kv.fail = denySecrets;
    await kv.after(60);
    kv.fail = () => undefined;

    expect(await kv.after(6)).toMatchObject({ overdue: 300, gap: undefined });
  });

  it("shows the stored result after a restart only while that is recent", async () => {
    const kv = watchKv({ ...many(250, 1), "z/last": 91 });
    await kv.after(1);

    kv.restart();
    expect(await kv.poll()).toMatchObject({ overdue: 1, gap: undefined });
    kv.restart();
    expect(await kv.poll(DAY)).toMatchObject({ gap: { kind: "pending" } });
  });

  it("is not checked beyond the limit of its memory, but goes on reading", async () => {
    const summary = await watchKv(many(20_001, 91)).after(4);

    expect(summary).toMatchObject({ gap: { kind: "failed" }, isMisconfigured: true });
    expect(summary?.overdue).toBeGreaterThan(100);
  });

  it("keeps its four series while Vault is down, as not checked", async () => {
    const kv = watchKv(many(20, 91));
    await kv.poll();
    const down = evaluateSketch({ last: { secretAges: { at: kv.at, value: lastSecretAges(kv.evaluation()) } } });
    const values = [kv.evaluation(), down].map((each) =>
      rotationFamilies(each)
        .filter(({ name }) => name.startsWith("sealwatch_secrets"))
        .flatMap(({ samples }) => samples.map(({ value }) => value)),
    );

    expect(values).toEqual([
      [20, 0, 0, 1],
      [20, 0, 0, 0],
    ]);
  });

  it.each([
    ["has a mistyped folder", "kv/typo", undefined, 1],
    ["has a mistyped mount", "typo/f0", undefined, 1],
    ["is denied", "kv", "denied", 1],
    ["times out", "kv", "timeout", 0],
    ["is on a DR secondary", "kv", "refused", 0],
    ["is still being walked", "kv", undefined, 0],
  ] as const)("is reported as misconfigured or not if it %s", async (_, prefix, reason, value) => {
    const kv = watchKv(many(500, 1), parsePrefixes({ prefix }));
    kv.fail = (path) => (reason !== undefined && path !== "sys/mounts" ? failure(reason) : undefined);
    await kv.poll();
    const family = rotationFamilies(kv.evaluation()).find(({ name }) => name === "sealwatch_prefix_misconfigured");

    expect(family?.samples.map((sample) => sample.value)).toEqual(value === 1 ? [1] : []);
  });

  it("is listed after newer warnings", async () => {
    const kv = watchKv({ a: 200 });
    await kv.poll();
    const { problems } = evaluateSketch({
      facts: { secretAges: lastSecretAges(kv.evaluation()), keyringSince: 0 },
    });

    expect(problems.map(({ name }) => name)).toEqual(["keyring-old", "secrets-overdue"]);
  });

  it("opens no incident, and only the run for its own alert waits for it", async () => {
    const kv = watchKv({ a: 91 });
    await kv.poll();
    const evaluation = kv.evaluation();
    const { signal } = new AbortController();
    const context = { signal, services: { diagnose: async () => await Promise.resolve(evaluation) } } as never;

    expect(evaluation.problems.map((each) => isAcuteProblem(each, evaluation))).toEqual([false]);
    expect(await clusterProblems.read(context, {})).toMatchObject({ count: 0, forbidden: "" });
    expect(await clusterProblems.read(context, { alert: "VaultSecretsOverdue" })).toMatchObject({ count: 1 });
  });
});

describe("a server's first walk", () => {
  const serveKv = (...given: Parameters<typeof watchKv>) => {
    const kv = watchKv(...given);
    kv.serve();
    return kv;
  };
  /** The summary once a restarted server with these prefixes has loaded its store. */
  const afterRestart = async (kv: ReturnType<typeof watchKv>, ...entries: readonly object[]) => {
    kv.restart(entries.length === 0 ? undefined : parsePrefixes(...entries));
    kv.forgetSummary();
    await kv.poll();
    return await kv.poll();
  };

  it.each([15_000, 60_000])("keeps to five requests in 15 s, and ends, with a poll every %d ms", async (everyMs) => {
    const kv = serveKv(many(500, 91));
    let summary;
    for (let period = 0; period < 18; period++) {
      kv.requests = 0;
      summary = await kv.after(10, everyMs);
      expect(kv.requests).toBeLessThanOrEqual(200);
    }

    expect(summary).toMatchObject({ overdue: 500, gap: undefined });
  });

  it("goes on at the steady pace when other reads take the whole budget", async () => {
    const kv = watchKv(many(10, 1));
    kv.serve(8);

    expect(await kv.after(45)).toMatchObject({ current: 10, gap: undefined });
    expect(kv.requests - 180 * 8).toBeLessThanOrEqual(18);
  });

  it("keeps to the budget when a missing right is granted later", async () => {
    const kv = Object.assign(serveKv(many(500, 91)), { fail: denySecrets });
    await kv.after(30);
    Object.assign(kv, { fail: () => undefined, requests: 0 });

    expect((await kv.after(60))?.overdue).toBeGreaterThan(100);
    expect(kv.requests).toBeLessThanOrEqual(240 * 5);
  });

  it("does not let a small prefix wait for a large one", async () => {
    const kv = serveKv({ ...many(500, 1), "z/a": 91 }, parsePrefixes({ prefix: "kv" }, { prefix: "kv/z" }));
    await kv.after(5);

    expect(lastSecretAges(kv.evaluation())).toMatchObject([
      { gap: { kind: "pending" } },
      { overdue: 1, gap: undefined },
    ]);
  });

  it("ends although the server restarts every half hour", async () => {
    const kv = serveKv({ ...many(300, 1), "z/last": 91 });
    for (let restarts = 0; restarts < 4; restarts++) {
      await kv.after(30);
      await afterRestart(kv);
    }

    expect(await afterRestart(kv)).toMatchObject({ overdue: 1, current: 300, gap: undefined });
  });

  it.each([
    ["a longer maximum age", [{ prefix: "kv", maxAge: "100d" }], { overdue: 0, current: 20, gap: undefined }],
    ["a shorter maximum age", [{ prefix: "kv", maxAge: "30d" }], { overdue: 20, current: 0, gap: undefined }],
    ["another prefix", [{ prefix: "kv" }, { prefix: "other" }], { overdue: 10, current: 10, gap: undefined }],
    ["a prefix inside it", [{ prefix: "kv" }, { prefix: "kv/f0" }], { gap: { kind: "pending" } }],
  ])("keeps what still holds with %s", async (_what, entries, expected) => {
    const kv = serveKv({ ...many(20, 50), ...many(10, 91) });
    await kv.after(20);
    kv.serve();

    expect(await afterRestart(kv, ...entries)).toMatchObject(expected);
  });

  it.each([
    ["of another cluster", (kv: ReturnType<typeof watchKv>) => (kv.cluster.id = "id-2")],
    ["that is damaged", (kv: ReturnType<typeof watchKv>) => kv.stored.set("secret-ages:prod", '{"trees":')],
  ])("begins again with a record %s", async (_what, change) => {
    const kv = serveKv(many(20, 91));
    await kv.after(20);
    change(kv);
    kv.serve();

    expect(await afterRestart(kv)).toMatchObject({ overdue: 0, gap: { kind: "pending" } });
    expect(await kv.after(20)).toMatchObject({ overdue: 20, gap: undefined });
  });

  it("stores no name that looks like a token, and finds that secret again", async () => {
    const token = `hvs.${"Ab1".repeat(8)}`;
    const kv = serveKv({ a: 1, [`b/${token}`]: 91 });
    await kv.after(10);
    await afterRestart(kv);

    expect(kv.stored.get("secret-ages:prod")).not.toContain(token);
    expect(await kv.after(5)).toMatchObject({ overdue: 1, current: 1, gap: undefined });
  });

  it("gives a command what the server has found so far", async () => {
    const kv = serveKv(many(500, 91));
    const found = await kv.after(60);
    kv.stored.clear();
    kv.restart();
    kv.cluster.requestBudget = undefined;

    expect(found?.overdue).toBeGreaterThan(100);
    expect(await kv.poll()).toEqual(found);
  });
});

describe("the list of secrets", () => {
  const list = async ({ cluster, at }: ReturnType<typeof watchKv>) =>
    (await listSecrets(cluster as never, prefixesOf(cluster.clients.settings), { now: () => at }))[0];

  it("has the overdue ones and the next five, without control characters", async () => {
    const titles = (await list(watchKv({ ...many(20, 1), "a\u001B[2J\nb": 91 })))?.expiries.map(expiryTitle);

    expect(titles).toHaveLength(6);
    expect(titles?.[0]).toBe("secret kv/a%1B[2J%0Ab");
  });

  it("gives up when it may list but not read", async () => {
    const kv = Object.assign(watchKv(many(500, 91)), { fail: denySecrets });

    expect(await list(kv)).toMatchObject({ gap: { kind: "denied" } });
    expect(kv.requests).toBeLessThan(30);
  });
});
