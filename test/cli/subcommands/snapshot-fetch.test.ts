import { randomBytes } from "node:crypto";
import { appendFile, mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { openStore } from "../../../src/app/open-store.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { createDrillRecords } from "../../../src/runs/store/drill-records.ts";
import { damaged, metadataOf, snapshotOfDay } from "../../backup/dated-snapshot.ts";
import { packSnapshot, snapshotParts } from "../../backup/make-snapshot.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";

let home: Awaited<ReturnType<typeof temporaryDirectory>>;
const at = (name: string): string => join(home.path, name);

/** The cluster has no running node, and the file with its token is gone. */
beforeEach(async () => {
  home = await temporaryDirectory();
  for (const folder of ["near", "far", "out"]) await mkdir(at(folder));
  const cluster = {
    name: "prod",
    nodes: [{ name: "vault-0", address: "https://127.0.0.1:8200" }],
    token: { file: "lost-token" },
    backups: ["near", "far"].map((name) => ({ name, directory: at(name) })),
  };
  await writeFile(at("sealwatch.yaml"), stringify({ clusters: [cluster] }));
  await writeFile(at("near/1.snap"), snapshotOfDay(1));
  await writeFile(at("far/2.snap"), snapshotOfDay(2));
  await writeFile(at("far/2.snap.json"), metadataOf(snapshotOfDay(2), "ours"));
  await writeFile(at("near/3.snap"), damaged(snapshotOfDay(3)));
});
afterEach(async () => await home[Symbol.asyncDispose]());

async function fetchWith(...args: readonly string[]) {
  return await call(["snapshot", "fetch", "--config", at("sealwatch.yaml"), ...args, at("out/prod.snap")]);
}

describe("sealwatch snapshot fetch", () => {
  it("copies the last good snapshot into a file that only its owner reads, and names the damaged one", async () => {
    const { code, out, err } = await fetchWith();
    expect({ code, err }).toEqual({
      code: 0,
      err: expect.stringMatching(/^passed over: near: 3.snap is damaged: .*$/u),
    });
    expect(out).toMatch(/is a verified copy of 2.snap in \S+far\.[^]*1970-01-03T00:00:00Z[^]*openbao 2.7.2/u);
    expect((await readFile(at("out/prod.snap"))).equals(snapshotOfDay(2))).toBe(true);
    expect((await stat(at("out/prod.snap"))).mode & 0o777).toBe(0o600);
    expect(await readdir(at("out"))).toEqual(["prod.snap"]);
  });

  it.each([["--from=near"], ["--snapshot=1.snap"]])("takes what %s chooses, and says it as JSON", async (option) => {
    const { out } = await fetchWith(option, "--json");
    expect(JSON.parse(out)).toMatchObject({ fetched: true, destination: "near", key: "1.snap", index: 100 });
  });

  it.each([
    ["3.snap", "3.snap cannot be used; leave out --snapshot"],
    ["4.snap", "there is no 4.snap; leave out --snapshot"],
  ])("leaves no file when %s is requested", async (name, why) => {
    expect(await fetchWith("--snapshot", name)).toMatchObject({ code: 1, out: "", err: expect.stringContaining(why) });
    expect(await readdir(at("out"))).toEqual([]);
  });

  it("refuses a snapshot that the seal did not sign, as in an outage of the KMS", async () => {
    await writeFile(at("far/4.snap"), packSnapshot(snapshotParts(randomBytes(32_768)).slice(0, 3)));
    const { out } = await fetchWith("--json", "--snapshot=4.snap");
    expect(JSON.parse(out)).toMatchObject({
      fetched: false,
      passedOver: [expect.stringContaining("SHA256SUMS.sealed is missing")],
    });
  });

  it.each([
    ["failed", false, expect.stringContaining("it stayed sealed")],
    ["passed", true, undefined],
  ])("knows that the last restore drill %s", async (_name, passed, caution) => {
    const drill = { startedAt: 1, durationMs: 1, passed, snapshot: "2.snap", summary: "it stayed sealed" };
    await appendFile(at("sealwatch.yaml"), stringify({ store: { path: at("store.db") } }));
    const store = await openStore({ path: at("store.db") }, { env: {}, logger: silentLogger });
    await createDrillRecords(store.records).put("prod", "far", drill);
    await store.close();

    expect((JSON.parse((await fetchWith("--json")).out) as { caution?: string }).caution).toEqual(caution);
  });

  it("never replaces a file", async () => {
    await writeFile(at("out/prod.snap"), "mine");
    expect(await fetchWith()).toMatchObject({ code: 1, err: expect.stringContaining("there is a file of this name") });
    expect(await readFile(at("out/prod.snap"), "utf8")).toBe("mine");
  });

  it("does not blame the snapshots for a file that it cannot write", async () => {
    await rm(at("out"), { recursive: true });
    expect(await fetchWith()).toMatchObject({ code: 1, err: expect.stringMatching(/^sealwatch: cannot write prod/u) });
  });

  it("warns that a destination which cannot be read may hold a newer one", async () => {
    await rm(at("far"), { recursive: true });
    const { code, err } = await fetchWith();
    expect(code).toBe(0);
    expect(err).toMatch(/could not be read: far: cannot list backups[^]*a newer snapshot may be among/u);
  });
});
