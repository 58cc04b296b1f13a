import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { Clients } from "../../../src/config/sections/clients.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { escapePath } from "../../../src/vault/endpoint.ts";
import { call } from "../../cli/captured-io.ts";
import { audited, startCachedWatch, valuesOf } from "../../exporter/cached-watch.ts";
import { write } from "../../system/outages/operator.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { mountKv } from "../../diagnosis/clients/real-clients.ts";

jest.setTimeout(400_000);

const DAY = 86_400_000;
const ODD_NAMES = ["a b?c#d%2F*", "ü/+/<!here>", "a..b", "data/x"];

type Listing = { expiries: Record<"subject" | "item" | "expires", string>[]; unread: { why: string }[] };

async function untilOverdue(writtenAt: number): Promise<void> {
  await waitFor("the maximum age", async () => await Promise.resolve(Date.now() > writtenAt + 2000 || undefined));
}

describeOnBoth(["vault", "openbao"], "secrets that are overdue for rotation", (product) => {
  const stack = new AsyncDisposableStack();
  const env = { TOKEN: "none" };
  let server: OpenBaoCluster;
  let home: string;

  beforeAll(async () => {
    home = stack.use(await temporaryDirectory()).path;
    server = stack.use(await openBaoForTest({ product, nodes: 1, tls: false }));
    for (const mount of ["kv", "team/kv"]) await mountKv(server, mount);
    await write(server, "sys/mounts/old", { type: "kv" });
    await write(server, "old/metadata/a", { password: "p" });
  });
  afterAll(async () => await stack.disposeAsync());

  /** Returns the time of the new version, in whole seconds like the JSON. */
  const put = async (path: string): Promise<number> =>
    Date.parse(
      (await write(server, escapePath(path), { data: { password: "p" } })).data.created_time.replace(/\.\d+/u, ""),
    );
  const run = async (...args: readonly string[]) => await call([...args, "--config", join(home, "config.yaml")], env);
  const configure = async (secrets: readonly object[]): Promise<void> => {
    const nodes = server.nodes.map(({ name, address }) => ({ name, address }));
    const clusters = [{ name: "prod", nodes, token: { env: "TOKEN" }, clients: { secrets } }];
    await writeFile(join(home, "config.yaml"), stringify({ store: { path: join(home, "db") }, clusters }));
  };
  const grant = async (secrets: readonly object[]): Promise<void> => {
    await configure(secrets);
    env.TOKEN = await server.createToken((await run("policy", "exporter")).out);
  };
  const list = async () => {
    const { code, out } = await run("expiry", "--json");
    const { expiries, unread } = JSON.parse(out) as Listing;
    const due = Object.fromEntries(expiries.map((each) => [each.subject + each.item, Date.parse(each.expires)]));
    return { code, due, unread: unread.map(({ why }) => why) };
  };

  it("dates each live secret by its current version, with a policy that reads no data", async () => {
    const due: Record<string, number> = {};
    await write(server, "kv/metadata/shop/expiring", { delete_version_after: "24h" });
    for (const name of ["shop/deleted", "shop/destroyed", "shopping/other"]) await put(`kv/data/${name}`);
    for (const name of [...ODD_NAMES, "edited", "expiring"])
      due[`kv/shop/${name}`] = (await put(`kv/data/shop/${name}`)) + 1000;
    await untilOverdue(await put("kv/data/shop/rotated"));
    const rotatedAt = await put("kv/data/shop/rotated");
    due["kv/shop/rotated"] = rotatedAt + 1000;
    due["kv/shop/slow/a"] = (await put("kv/data/shop/slow/a")) + 90 * DAY;
    due["team/kv/one"] = (await put("team/kv/data/one")) + DAY;
    for (const name of ["edited", "unwritten"]) await write(server, `kv/metadata/shop/${name}`, { max_versions: 3 });
    await write(server, "kv/delete/shop/deleted", { versions: [1] });
    await write(server, "kv/destroy/shop/destroyed", { versions: [1] });
    const secrets: object[] = [
      { prefix: "/v1/kv/data/shop/*", maxAge: "1s" },
      { prefix: "kv/shop/slow/", maxAge: "90d" },
      { prefix: "one", mount: "team/kv", maxAge: "1d" },
    ];
    if (product === "openbao") {
      await write(server, "sys/namespaces/sales", {});
      await mountKv(server, "kv", "sales/");
      due["sales/kv/a"] = (await put("sales/kv/data/a")) + DAY;
      secrets.push({ prefix: "kv", namespace: "sales", maxAge: "1d" });
    }
    await grant(secrets);
    await untilOverdue(rotatedAt);

    expect(await list()).toEqual({ code: 0, due, unread: [] });
    expect((await run("expiry", "prod")).out.match(/ overdue /gu)).toHaveLength(7);
    expect(await run("status")).toMatchObject({ code: 0, out: expect.stringContaining("Secrets in kv/shop/") });
    for (const path of ["kv/data/shop/edited", "kv/subkeys/shop/edited", "kv/metadata/shopping/other"]) {
      const headers = { "x-vault-token": env.TOKEN };
      expect((await fetch(`${server.node("vault-0").address}/v1/${path}`, { headers })).status).toBe(403);
    }
  });

  it("says why a prefix cannot be checked, and sends no request to KV version 1", async () => {
    const cases = [
      [{ prefix: "old" }, "KV version 1"],
      [{ prefix: "team/kv/one" }, "its mount is team/kv/"],
      [{ prefix: "kw/shop" }, "did you mean kv/"],
      [{ prefix: "kv/shpo" }, "has no secrets"],
      [{ prefix: "cubbyhole" }, "not KV"],
      [{ prefix: "kv", namespace: "nowhere" }, "no namespace nowhere/"],
    ] as const;
    await grant(cases.map(([entry]) => ({ ...entry, maxAge: "1d" })));

    const { paths } = await audited(server.node("vault-0"), async () => {
      expect(await list()).toEqual({ code: 1, due: {}, unread: cases.map(([, why]) => expect.stringContaining(why)) });
      expect((await run("doctor")).out).toMatch(/WARNING.*KV version 1/u);
    });

    expect(paths.filter((path) => path.startsWith("old/"))).toEqual([]);
  });

  it("is not checked with an older policy, which changes no exit code", async () => {
    const codes = async () => [(await run("status")).code, (await run("doctor")).code];
    await grant([]);
    const before = await codes();
    await configure([{ prefix: "kv/shop", maxAge: "1s" }]);

    expect(await list()).toEqual({ code: 0, due: {}, unread: [expect.stringContaining("`sealwatch policy`")] });
    expect(await codes()).toEqual(before);
  });

  it("exports a prefix as misconfigured if it is mistyped or denied, and no other", async () => {
    for (const name of ["good", "denied"]) await put(`kv/data/${name}/a`);
    const granted = ["kv/good", "kv/goood", "vk/good"].map((prefix) => ({ prefix, maxAge: "90d" }));
    await grant(granted);
    const clients = Clients.parse({ secrets: [...granted, { prefix: "kv/denied", maxAge: "90d" }] });
    await using watch = await startCachedWatch({ nodes: server.nodes, rootToken: env.TOKEN }, { clients });

    for (let turns = 0; turns < 20; turns++) await watch.scrape(150_000);
    const page = await watch.scrape();

    expect(valuesOf(page, "secrets_checked")).toEqual([1, 0, 0, 0]);
    expect(valuesOf(page, "prefix_misconfigured")).toEqual([1, 1, 1]);
  });

  it("keeps to the request budget during and after the first walk", async () => {
    await Promise.all(Array.from({ length: 40 }, async (_, at) => await put(`kv/data/many/${at % 2}/${at}`)));
    const secrets = [{ prefix: "kv/many", maxAge: "1d" }];
    await grant(secrets);
    const clients = Clients.parse({ secrets });
    await using watch = await startCachedWatch({ nodes: server.nodes, rootToken: env.TOKEN }, { clients });

    expect(valuesOf(await watch.scrape(2 * DAY), "secrets_checked")).toEqual([0]);
    const scrapeFor = async (scrapes: number) =>
      await audited(server.node("vault-0"), async () => {
        for (let made = 0; made < scrapes; made++) await watch.scrape();
      });
    for (let periods = 0; valuesOf(await watch.scrape(), "secrets_checked")[0] !== 1; periods++) {
      expect(periods).toBeLessThan(30);
      expect((await scrapeFor(40)).paths.length / 40).toBeLessThanOrEqual(5);
    }
    const { paths } = await scrapeFor(40);

    expect(valuesOf(await watch.scrape(), "secrets")).toEqual([40, 0, 0]);
    expect(paths.filter((path) => path.startsWith("kv/metadata/"))).toHaveLength(4);
    expect(paths.length / 40).toBeLessThanOrEqual(5);
  });
});
