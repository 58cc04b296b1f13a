import { describe, expect, it } from "@jest/globals";
import { clusterProblems } from "../../../src/actions/checks/cluster-problems.ts";
import { isAcuteProblem } from "../../../src/diagnosis/acute.ts";
import { expiryTitle } from "../../../src/diagnosis/clients/expiry.ts";
import { listSecrets } from "../../../src/diagnosis/rotation/list-secrets.ts";
import { clientFamilies } from "../../../src/exporter/client-families.ts";
import { DAY, failure } from "../clients/fake-vault.ts";
import { evaluateSketch } from "../cluster-state.ts";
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
    expect(parsePrefixes(entry).map(({ namespace, mount, folder }) => `${namespace}|${mount}|${folder}`)).toEqual([
      parts,
    ]);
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

    expect(summary?.gap?.kind).toBe("failed");
    expect(summary?.overdue).toBeGreaterThan(100);
  });

  it("keeps its four series while Vault is down, as not checked", async () => {
    const kv = watchKv(many(20, 91));
    await kv.poll();
    const down = evaluateSketch({ last: { secretAges: { at: kv.at, value: kv.evaluation().clients?.secrets ?? [] } } });
    const values = [kv.evaluation(), down].map((each) =>
      clientFamilies(each)
        .filter(({ name }) => name.startsWith("sealwatch_secrets"))
        .flatMap(({ samples }) => samples.map(({ value }) => value)),
    );

    expect(values).toEqual([
      [20, 0, 0, 1],
      [20, 0, 0, 0],
    ]);
  });

  it("is listed after newer warnings", async () => {
    const kv = watchKv({ a: 200 });
    await kv.poll();
    const { problems } = evaluateSketch({
      facts: { secretAges: kv.evaluation().clients?.secrets ?? [], keyringSince: 0 },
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

describe("the list of secrets", () => {
  const list = async ({ cluster, at }: ReturnType<typeof watchKv>) =>
    (await listSecrets(cluster as never, cluster.clients.secrets, { now: () => at }))[0];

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
