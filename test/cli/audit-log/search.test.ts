import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { call } from "../captured-io.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";

/** One request an hour from 01:00 on: who, operation, mount, its type, path, namespace. */
const REQUESTS = [
  ["token-thief", "list", "secret/", "kv", "secret/metadata/prod/"],
  ["token-thief", "read", "secret/", "kv", "secret/data/prod/db"],
  ["token-Night-Job", "create", "team/kv/", "kv", "team/kv/data/prod/db"],
  ["userpass-alice", "update", "transit/", "transit", "transit/data/prod/db"],
  ["token-tenant", "patch", "team-a/secret/", "kv", "secret/data/dev/db", "team-a/"],
] as const;

const LINES = REQUESTS.map(([name, operation, mount, type, path, namespace], at) =>
  JSON.stringify({
    time: `2026-01-01T0${at + 1}:00:00Z`,
    type: "request",
    auth: { accessor: `hmac-sha256:${String(at).repeat(64)}`, display_name: name, entity_id: `entity-${at}` },
    request: { id: `${at}`, operation, mount_point: mount, mount_type: type, namespace: { path: namespace }, path },
  }),
);

let directory: TemporaryDirectory;
const file = (name: string): string => join(directory.path, name);

beforeAll(async () => {
  directory = await temporaryDirectory();
  await writeFile(file("audit.log"), LINES.join("\n"));
  await writeFile(file("cut.log"), `${LINES[0]?.slice(0, 150)}\n`);
  await writeFile(file("empty.log"), "");
});

afterAll(async () => await directory[Symbol.asyncDispose]());

const search = async (...args: readonly string[]) =>
  await call(["audit-log", "search", "--file", file("audit.log"), ...args]);

type Json = { readonly actors: readonly { readonly paths: object }[]; readonly notes: readonly string[] };
const searchJson = async (...args: readonly string[]) => JSON.parse((await search("--json", ...args)).out) as Json;

it("gives the file's digest in JSON", async () => {
  expect(await searchJson()).toMatchObject({ sources: [{ sha256: expect.stringMatching(/^sha256:[\da-f]{64}$/u) }] });
});

it("says what may be missing, and how to read it, only if it has skipped a part of the file", async () => {
  await writeFile(file("long.log"), [...Array.from({ length: 2000 }, () => LINES[0]), LINES[4]].join("\n"));
  const from = async (time: string) =>
    (await call(["audit-log", "search", "--file", file("long.log"), "--from", time])).out;

  expect(await from("2026-01-01T04:00:00Z")).toMatch(/may be missing.*--json/u);
  expect(await from("2026-01-01T01:00:00Z")).not.toContain("may be missing");
});

describe("a question as people type it", () => {
  const PROD = ["secret/metadata/prod/", "secret/data/prod/db"];
  const [KV, TENANT] = [["team/kv/data/prod/db"], ["team-a/secret/data/dev/db"]];
  it.each([
    ["--path=secret/prod/", PROD],
    ["--path=/secret/prod/*", PROD],
    ["--path=v1/secret/prod", PROD],
    ["--path=https://vault.example.org:8200/v1/secret/data/prod/db", ["secret/data/prod/db"]],
    ["--path=team/kv/prod/db", KV],
    ["--path=transit/prod/", []],
    ["--path=team-a/", TENANT],
    ["--path=team-a/secret/dev/", TENANT],
    ["--path=secret/dev/", TENANT],
    ["--operation=LIST", ["secret/metadata/prod/"]],
    ["--operation=get, list", PROD],
    ["--operation=PUT", [...KV, "transit/data/prod/db"]],
    ["--operation=write", [...KV, "transit/data/prod/db", ...TENANT]],
    ["--display-name=thief", PROD],
    ["--display-name=Night Job", KV],
    ["--entity= ENTITY-2 ", KV],
    ["--accessor=222222222222…", KV],
  ])("finds what %s means", async (flag, paths) => {
    const { actors } = await searchJson("--paths", flag);
    expect(actors.flatMap((actor) => Object.keys(actor.paths))).toEqual(paths);
  });

  it("is a wrong call with an operation that does not exist", async () => {
    expect(await search("--operation=raed")).toMatchObject({
      code: 2,
      out: "",
      err: expect.stringMatching(/operation "raed".*"read"\?/u),
    });
  });
});

describe("a search that finds nothing", () => {
  it.each([
    ["--path=secret/prd/", "--path leaves out 5 of 5 records; among them are secret/prod/ (2), secret/dev/ (1)"],
    ["--path=prod/db", "among them are secret/ (2), team/ (1), transit/ (1), team-a/ (1)"],
    ["--operation=delete", "--operation leaves out 5 of 5 records; among them are list (1), read (1), create (1)"],
    ["--display-name=Alice", "--display-name leaves out 5 of 5 records; among them are userpass-alice (1)"],
    ["--entity=alice", "--entity leaves out 5 of 5 records; among them are entity-0 (1)"],
    ["--accessor=Tdy0JYabcdef", "--hash-of and --device"],
    ["--from=2026-01-02T00:00:00Z", "to 2026-01-01T05:00:00.000Z; it ends before --from 2026-01-02T00:00:00.000Z"],
    ["--to=2026-01-01T01:00:00Z", "it begins after --to 2026-01-01T01:00:00.000Z: give the older files"],
  ])("by %s says what is there", async (flag, says) => {
    const { code, out } = await search(flag);
    expect([code, out]).toEqual([0, expect.stringMatching(/^0 requests/u)]);
    expect(out).toContain(says);
    expect((await searchJson(flag)).notes.join("\n")).toContain(says);
  });

  it("says how much each filter leaves out when only all together leave nothing", async () => {
    const flags = ["--display-name=thief", "--operation=create"];
    expect((await search(...flags)).out).toContain("all filters at once");
    expect(await searchJson(...flags)).toMatchObject({
      records: 5,
      span: { first: "2026-01-01T01:00:00.000Z", last: "2026-01-01T05:00:00.000Z" },
      leftOut: [
        { filter: "operation", records: 4, instead: { list: 1, read: 1, update: 1, patch: 1 } },
        { filter: "display-name", records: 3 },
      ],
    });
  });

  it("says that the log is empty", async () => {
    const { out } = await call(["audit-log", "search", "--file", file("empty.log")]);
    expect(out).toContain("the log is empty");
  });
});

describe("a search that finds something", () => {
  it("says when the log does not cover its time window", async () => {
    expect((await search("--from=2025-12-31T00:00:00Z")).out).toContain("--from is earlier");
    expect(await searchJson("--from=2026-01-01T02:00:00Z")).toMatchObject({
      leftOut: [],
      notes: ["the log has 5 records from 2026-01-01T01:00:00.000Z to 2026-01-01T05:00:00.000Z"],
    });
  });

  it("says where records could not be read", async () => {
    expect((await search("--file", file("cut.log"))).out).toContain(
      `requests may be missing (${file("cut.log")}, first at line 1)`,
    );
  });
});
