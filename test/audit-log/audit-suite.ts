import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { investigationList as listCheck } from "../../src/actions/checks/investigation-list.ts";
import { openActionServices } from "../../src/app/action-services.ts";
import { INVESTIGATION_POLICY } from "../../src/audit-log/live-tokens.ts";
import type { OpenBaoCluster, OpenBaoNode, ServerProduct } from "../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { renderPolicy } from "../../src/vocabulary/vault-policy.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { broken, createRealFixture, textOf, type RealFixture } from "../actions/real-fixture.ts";
import { call } from "../cli/captured-io.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../support/temporary-directory.ts";
import { cri, dockerJson, fileOf } from "./ship-log.ts";

const CANARY = "canary-of-a-secret-value";
const PLAIN = {
  name: "plain",
  type: "file",
  options: { file_path: "audit-plain.log", hmac_accessor: "false" },
} as const;
const NAMES = ["leaked", "honest", "batch"] as const;

type Token = { readonly token: string; readonly accessor: string };

/** What must hold of a leaked token in the audit log of either product. */
export function leakedTokenSuite(product: ServerProduct): void {
  let server: OpenBaoCluster;
  let fixture: RealFixture;
  let node: OpenBaoNode;
  let directory: TemporaryDirectory;
  let tokens: Readonly<Record<(typeof NAMES)[number], Token>>;
  let orphan: Token;
  let window: { readonly from: string; readonly to: string };

  beforeAll(async () => {
    directory = await temporaryDirectory();
    server = await openBaoForTest({ product, nodes: 1, clusterName: "prod", tls: false, audit: [PLAIN] });
    node = await server.activeNode();
    fixture = await createRealFixture(server);
    await root("PUT", "sys/mounts/secret", { type: "kv", options: { version: "1" } });
    const policy = 'path "secret/app/*" { capabilities = ["create", "read", "update"] }';
    const children = 'path "auth/token/create-orphan" { capabilities = ["update", "sudo"] }';
    await root("PUT", "sys/policies/acl/app", { policy: `${policy}\n${children}` });
    tokens = {
      leaked: await tokenOf("leaked"),
      honest: await tokenOf("honest"),
      batch: await tokenOf("batch", "batch"),
    };
    await as("honest", "GET", "secret/app/before");
    const from = await soon();
    await as("leaked", "PUT", "secret/app/db", { password: CANARY });
    await as("leaked", "GET", "secret/app/db");
    await as("leaked", "GET", "secret/forbidden");
    await as("honest", "GET", "secret/app/db");
    await as("batch", "GET", "secret/app/other");
    orphan = made(await as("leaked", "PUT", "auth/token/create-orphan", { display_name: "hidden", ttl: "1h" }));
    window = { from, to: await soon() };
    await as("leaked", "GET", "secret/app/db");
    await writeFiles();
  });

  afterAll(async () => {
    await fixture[Symbol.asyncDispose]();
    await server[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  });

  const root = async (method: string, path: string, body?: unknown) => await server.call(node, method, path, body);
  const as = async (name: (typeof NAMES)[number], method: string, path: string, body?: unknown) =>
    await server.call(node, method, path, body, tokens[name].token);
  const tokenOf = async (name: string, type = "service"): Promise<Token> =>
    made(await root("PUT", "auth/token/create", { display_name: name, policies: ["app"], ttl: "1h", type }));
  const alive = async ({ token }: Token): Promise<boolean> =>
    (await server.call(node, "GET", "auth/token/lookup-self", undefined, token)).statusCode === 200;
  const file = (name: string): string => join(directory.path, name);
  const writeFiles = async (): Promise<void> => {
    const investigator = await server.createToken(renderPolicy(INVESTIGATION_POLICY));
    await writeFile(file("investigator"), `${investigator}\n`);
    await writeFile(file("leaked-accessor"), `${tokens.leaked.accessor}\n`);
    await writeFile(file("leaked-token"), `${tokens.leaked.token}\n`);
    const log = await readFile(join(node.directory, "audit-file-a.log"));
    await writeFile(file("audit.log"), log);
    await writeFile(file("audit.log.gz"), gzipSync(log));
    await writeFile(file("plain.log"), await readFile(join(node.directory, "audit-plain.log")));
    const clusters = [{ name: "prod", nodes: [{ name: node.name, address: node.address }] }];
    await writeFile(file("sealwatch.yaml"), stringify({ clusters, investigations: { directory: file("lists") } }));
  };
  const search = async (...args: readonly string[]) => {
    const result = await call(["audit-log", "search", "--config", file("sealwatch.yaml"), ...args]);
    for (const text of [result.out, result.err])
      for (const secret of [CANARY, ...Object.values(tokens).flatMap((held) => [held.token, held.accessor])])
        if (secret !== "") expect(text).not.toContain(secret);
    return result;
  };
  const searchJson = async (...args: readonly string[]) =>
    JSON.parse((await search("--json", ...args)).out) as {
      readonly requests: number;
      readonly errors: number;
      readonly unreadable: number;
      readonly actors: readonly Record<string, unknown>[];
    };

  it("is found by what it touched in the time window, requests and responses counted once", async () => {
    const found = await searchJson("--file", file("audit.log"), ...within(window), "--path", "secret/", "--paths");
    expect(found).toMatchObject({ requests: 5, errors: 1, unreadable: 0 });
    expect(found.actors).toMatchObject([
      {
        displayName: "token-leaked",
        accessor: expect.stringMatching(/^hmac-sha256:[0-9a-f]{64}$/u),
        requests: 3,
        errors: 1,
        mounts: { "secret/": 3 },
        operations: { read: 2, create: 1 },
        paths: { "secret/app/db": 2, "secret/forbidden": 1 },
      },
      { displayName: "token-honest", requests: 1, errors: 0 },
      // A batch token has no accessor: nothing can revoke it.
      { displayName: "token-batch", accessor: "(none)", requests: 1 },
    ]);
    const packed = await searchJson("--file", file("audit.log.gz"), ...within(window), "--path", "secret/", "--paths");
    expect(packed.actors).toEqual(found.actors);
  });

  it.each([
    { name: "its accessor", values: "leaked-accessor" },
    { name: "the token itself", values: "leaked-token" },
  ])("is found by $name, which Vault hashes, with the orphan that it made", async ({ values }) => {
    const hashing = ["--hash-of", file(values), "--device", "file-a", "--token-file", file("investigator")];
    const found = await searchJson("--file", file("audit.log"), ...hashing, ...within(window));
    expect(found.actors.filter(({ wanted }) => wanted)).toMatchObject([
      { displayName: "token-leaked", requests: 4, errors: 1 },
      { displayName: "token-hidden", requests: 0, issued: { path: "auth/token/create-orphan", by: "token-leaked" } },
    ]);
    expect(found.actors.map(({ displayName }) => displayName)).not.toContain("token-honest");
  });

  it("is listed by the token itself also when it was only issued, and never used", async () => {
    await writeFile(file("unused"), orphan.token);
    const hashing = ["--hash-of", file("unused"), "--device", "file-a", "--token-file", file("investigator")];
    const { code, err } = await search("--file", file("audit.log"), ...hashing, "--list", "unused");
    expect([code, err]).toEqual([0, expect.stringContaining("1 living tokens to revoke")]);
  });

  it("is not listed by a secret that it read, and the search says why its list is empty", async () => {
    await writeFile(file("secret"), CANARY);
    const hashing = ["--hash-of", file("secret"), "--device", "file-a", "--token-file", file("investigator")];
    const { code, err } = await search("--file", file("audit.log"), ...hashing, "--list", "secret");
    expect([code, err]).toEqual([1, expect.stringContaining("the list is empty")]);
  });

  it("is found by a list of values that a spreadsheet saved, and the search says which of them were not used", async () => {
    const rows = ["name;accessor", `ci;"${tokens.leaked.accessor}" `, `web;${"x".repeat(24)}`];
    await writeFile(file("sheet.csv"), Buffer.from(`\uFEFF${rows.join("\r\n")}`, "utf16le"));
    const hashing = ["--hash-of", file("sheet.csv"), "--device", "file-a", "--token-file", file("investigator")];
    const { out } = await search("--file", file("audit.log"), ...hashing, ...within(window));
    expect(out).toMatch(/^4 requests/u);
    expect(out).toContain("1 of the 2 values are not used in this log: line 3");
  });

  it.each([
    { name: "a value", args: () => ["--hash-of", file("leaked-token")] },
    { name: "a list", args: () => ["--display-name", "leaked", "--list", "other-salt"] },
  ])("is not taken for unused or expired when $name is requested with the salt of another device", async ({ args }) => {
    const vaultFlags = ["--device", "plain", "--token-file", file("investigator")];
    const { code, err } = await search("--file", file("audit.log"), ...args(), ...vaultFlags);
    expect([code, err]).toEqual([1, expect.stringContaining("search again with --device file-a")]);
    await expect(readFile(file("lists/prod/other-salt.json"))).rejects.toMatchObject({ code: "ENOENT" });
  });

  it("is listed without --device, by trying the salt of each", async () => {
    const listing = ["--display-name", "leaked", "--list", "any-salt", "--token-file", file("investigator")];
    expect(await search("--file", file("audit.log"), ...listing)).toMatchObject({ code: 0 });
    const { source, items } = JSON.parse(await readFile(file("lists/prod/any-salt.json"), "utf8"));
    expect(source.device).toBe("file-a");
    expect(items).toContainEqual(expect.objectContaining({ accessor: tokens.leaked.accessor }));
  });

  it("may be in the log of another device, says a search whose token may not list them", async () => {
    const policy = renderPolicy(INVESTIGATION_POLICY.filter(({ path }) => path !== "sys/audit"));
    await writeFile(file("no-devices"), await server.createToken(policy));
    const vaultFlags = ["--hash-of", file("leaked-token"), "--device", "plain", "--token-file", file("no-devices")];
    const { code, out } = await search("--file", file("audit.log"), ...vaultFlags);
    expect([code, out]).toEqual([0, expect.stringContaining("is it the log of another device?")]);
  });

  it("is found by the path that kv put takes, in a write of 400 keys that a container runtime has cut", async () => {
    await root("PUT", "sys/mounts/team/kv", { type: "kv", options: { version: "2" } });
    const data = Object.fromEntries(Array.from({ length: 400 }, (_, at) => [`schlüssel-${at}`, CANARY]));
    // A new engine of version 2 refuses writes for a moment.
    await waitFor("the engine", async () => (await root("GET", "team/kv/config")).statusCode === 200 || undefined);
    expect(await root("PUT", "team/kv/data/prod/big", { data })).toMatchObject({ statusCode: 200 });
    const lines = (await readFile(join(node.directory, "audit-file-a.log"), "utf8")).trimEnd().split("\n");
    for (const ship of [cri, dockerJson]) {
      const shipped = lines.flatMap((line): readonly (string | Buffer)[] => ship(line));
      expect(shipped.length).toBeGreaterThan(lines.length);
      await writeFile(file("shipped.log"), fileOf(shipped));
      const found = await searchJson("--file", file("shipped.log"), "--path", "team/kv/prod/", "--operation", "PUT");
      expect(found).toMatchObject({ requests: 1, errors: 0, unreadable: 0 });
    }
  });

  if (product === "openbao")
    it("is not taken for expired when it is of a namespace, whose tokens are not compared", async () => {
      await root("PUT", "sys/namespaces/team-a", {});
      await root("PUT", "team-a/auth/token/create", { display_name: "tenant", policies: ["default"] });
      const listing = ["--list", "tenant", "--device", "file-a", "--token-file", file("investigator")];
      const log = join(node.directory, "audit-file-a.log");
      const { err } = await search("--file", log, "--path", "team-a/", "--display-name", "tenant", ...listing);
      expect(err).toContain("1 of the actors without one may still live: they were seen in the namespace team-a/");
    });

  it("is found in plain accessors without any hash", async () => {
    const found = await searchJson("--file", file("plain.log"), ...within(window), "--display-name", "token-leaked");
    const [leaked] = found.actors;
    expect(leaked).toMatchObject({ accessor: `${tokens.leaked.accessor.slice(0, 6)}…`, requests: 4 });
  });

  it.each([{ name: "a device that is not there", args: ["--device", "nowhere"], says: "sys/audit-hash/nowhere" }])(
    "is matched with no live token by $name",
    async ({ args, says }) => {
      const listing = ["--list", "never", "--display-name", "token-leaked", "--token-file", file("investigator")];
      const { code, err } = await search("--file", file("audit.log"), ...listing, ...args);
      expect(code).toBe(1);
      expect(err).toContain(says);
    },
  );

  it("is matched by a token that may do just what the printed policy says, and by no lesser one", async () => {
    const { code, out } = await call(["policy", "investigation", "--config", file("sealwatch.yaml")]);
    expect(code).toBe(0);
    expect(out).toContain(renderPolicy(INVESTIGATION_POLICY).trimEnd());
    const [accessors, ...rest] = INVESTIGATION_POLICY;
    await writeFile(file("lesser"), await server.createToken(renderPolicy(rest)));
    const args = ["--device", "file-a", "--list", "lesser", "--display-name", "token-leaked"];
    const lesser = await search("--file", file("audit.log"), ...args, "--token-file", file("lesser"));
    expect(lesser.code).toBe(1);
    expect(lesser.err).toContain(renderPolicy([accessors]).trim());
  });

  it("is listed with its orphan and nobody else, and vault.revoke-list revokes exactly these", async () => {
    const listing = ["--list", "leaked-ci", "--hash-of", file("leaked-accessor"), "--device", "file-a"];
    const args = [...listing, "--token-file", file("investigator"), ...within(window)];
    const { code, err } = await search("--file", file("audit.log.gz"), ...args);
    expect(err).toContain("2 living tokens to revoke, 0 actors without one");
    expect(code).toBe(0);
    const again = await search("--file", file("audit.log.gz"), ...args);
    expect([again.code, again.err]).toEqual([1, expect.stringContaining("lists are never replaced")]);

    const config = {
      clusters: [],
      exec: [],
      prometheus: undefined,
      probes: [],
      investigations: { directory: file("lists") },
    };
    const { services, close } = openActionServices(config, { env: {} }, createMemoryStore().runs);
    const signal = new AbortController().signal;
    const context = { cluster: fixture.cluster, clock: { now: () => Date.now() }, signal, services };
    expect(await listCheck.read(context, { list: "leaked-ci" })).toMatchObject({
      found: true,
      count: 2,
      names: ["1: token-leaked", "2: token-hidden"],
      unresolved: 0,
    });

    const revoke = await fixture.act("vault.revoke-list", { list: "leaked-ci" }, services);
    const facts = await revoke.preconditions();
    expect(broken(facts)).toEqual([]);
    expect(textOf(facts, "living")).toBe("2 of 2 are still valid");
    await fixture.whileLying({ method: "PUT", path: /(?:renew|revoke)-accessor/u, answer: "204" }, async () => {
      expect(await revoke.perform()).toEqual({ listed: 2, answered: 2, failed: 0 });
    });
    expect(await revoke.probe()).toMatchObject({ verdict: "not-done" });
    expect(await alive(tokens.leaked)).toBe(true);

    expect(await revoke.perform()).toEqual({ listed: 2, answered: 2, failed: 0 });
    expect(await revoke.probe()).toMatchObject({ verdict: "done" });
    expect(await alive(tokens.leaked)).toBe(false);
    expect(await alive(orphan)).toBe(false);
    expect(await alive(tokens.honest)).toBe(true);
    expect(await alive(tokens.batch)).toBe(true);
    // Once more: nothing is left to revoke, and nothing is wrong with that.
    expect(await revoke.perform()).toEqual({ listed: 2, answered: 2, failed: 0 });
    expect(broken(await revoke.preconditions())).toEqual(["living"]);
    await close();
  });
}

function made({ body }: { readonly body: unknown }): Token {
  const { auth } = body as { readonly auth: { readonly client_token: string; readonly accessor: string } };
  return { token: auth.client_token, accessor: auth.accessor };
}

function within({ from, to }: { readonly from: string; readonly to: string }): readonly string[] {
  return ["--from", from, "--to", to];
}

/** A moment after everything before, and before everything after: the server's clock is ours. */
async function soon(): Promise<string> {
  const now = Date.now();
  while (Date.now() <= now + 1) await Promise.resolve();
  return new Date(now + 1).toISOString();
}
