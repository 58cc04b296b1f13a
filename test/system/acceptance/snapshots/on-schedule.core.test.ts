import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { main } from "../../../../src/cli/main.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { logged, serveProcess } from "../../../support/program/serve-process.ts";
import {
  holdAfter,
  keysIn,
  metric,
  ONCE,
  pointedChecksum,
  startFixture,
  taking,
  untilAttempt,
  intactSnapshotsIn,
  type SnapshotFixture,
} from "./fixture.ts";

type CommandOutput = {
  readonly cluster_id: string;
  readonly version: string;
  readonly data: { readonly role_id: string; readonly secret_id: string; readonly keys: readonly string[] };
};

describeOnBoth(["vault", "openbao"], "snapshots of a real cluster", (product) => {
  let fixture: SnapshotFixture;
  beforeAll(async () => {
    fixture = await startFixture({ product, nodes: 1 });
  });
  afterAll(async () => await fixture[Symbol.asyncDispose]());

  const call = async (method: string, path: string, body?: object) =>
    (await fixture.cluster.call(await fixture.cluster.activeNode(), method, path, body)).body as CommandOutput;
  const sealwatch = async (args: readonly string[], signal = new AbortController().signal) => {
    const [out, err]: [string[], string[]] = [[], []];
    const print = (lines: string[]) => (line: string) => void lines.push(line);
    const io = { out: print(out), exact: print(out), err: print(err), ask: async () => undefined, interactive: false };
    const code = await main(args, { io, env: fixture.env, signal });
    return { code, out: out.join("\n"), err: err.join("\n") };
  };

  it("are taken between two reloads, with a login that has the printed policy and is revoked each time", async () => {
    const disk = await fixture.directory();
    const file = await fixture.configure([disk]);
    await call("PUT", "sys/policies/acl/snapshots", {
      policy: (await sealwatch(["policy", "snapshots", "-c", file])).out,
    });
    await call("POST", "sys/auth/approle", { type: "approle" });
    await call("POST", "auth/approle/role/snapshots", { token_policies: ["snapshots"] });
    const { role_id: roleId } = (await call("GET", "auth/approle/role/snapshots/role-id")).data;
    const { secret_id: secretId } = (await call("POST", "auth/approle/role/snapshots/secret-id")).data;
    const auth = { method: "approle", roleId, secretId: { env: "SECRET_ID" } };
    const { cluster_id: clusterId, version } = await call("GET", "sys/health");
    const countTokens = async () => (await call("GET", "auth/token/accessors?list=true")).data.keys.length;
    const tokens = await countTokens();
    await writeFile(join(disk.directory, "README"), "not sealwatch's");
    await using served = await serveProcess(file, { SECRET_ID: secretId });
    expect(await (await fetch(`${served.address}/metrics`)).text()).not.toContain("sealwatch_snapshot_");

    await fixture.configure([{ ...disk, take: { every: "1s", keep: { last: 2 }, auth } }], {}, file);
    served.hangUp();
    await logged(served, /removed an expired snapshot/u);
    await untilAttempt(served, 1, "disk");
    expect(await metric(served, "sealwatch_backup_interval_seconds")).toBe(1);
    // The destination's `refresh` is five minutes.
    await waitFor("a listing", async () => ((await metric(served, "sealwatch_backup_objects")) ?? 0) >= 2 || undefined);
    await fixture.configure([disk], {}, file);
    served.hangUp();
    await waitFor(
      "the agent's end",
      async () => (await metric(served, "sealwatch_snapshot_taken_total")) === undefined || undefined,
    );
    await served.kill("SIGTERM");

    const storage = fixture.storageOf(disk);
    const snapshots = await intactSnapshotsIn(storage);
    const newest = snapshots.at(-1);
    expect(newest?.key).toMatch(new RegExp(`^prod-\\d{8}T\\d{6}Z-${clusterId.slice(0, 8)}[.]snap$`, "u"));
    const { bytes, sha256, index, term, metadata } = snapshots.at(-2) ?? {};
    expect(metadata).toEqual({
      takenAt: expect.any(String),
      destination: "disk",
      bytes,
      sha256,
      index,
      term,
      cluster: "prod",
      clusterId,
      node: "vault-0",
      address: expect.stringMatching(/^http:/u),
      product,
      version,
      seal: { type: "shamir", shares: 3, threshold: 2 },
    });
    expect(snapshots.slice(-2).map((each) => each.sha256)).toContain(await pointedChecksum(storage));
    expect(await keysIn(storage)).toContain("README");
    // There were three logins or more. The reload may have cut one off before its token was known.
    expect(await countTokens()).toBeLessThanOrEqual(tokens + 1);
    expect(served.output()).not.toContain(secretId);
  });

  it("are saved from the terminal into a file or a destination, and never over a file", async () => {
    const [first, second] = [await fixture.directory("first"), await fixture.directory("second")];
    const config = await fixture.configure([taking(first, ONCE), second]);
    const file = join(fixture.path, "by-hand.snap");

    const result = await sealwatch(["snapshot", "save", "-c", config, "--to", "second", "--json"]);
    const [stored] = await intactSnapshotsIn(fixture.storageOf(second));
    expect(stored?.key).toMatch(/^prod-\d{8}T\d{6}Z-manual[.]snap$/u);
    expect(JSON.parse(result.out)).toEqual({
      saved: true,
      name: stored?.key,
      where: second.directory,
      ...stored?.metadata,
    });

    expect(await sealwatch(["snapshot", "save", "-c", config, file])).toMatchObject({
      code: 0,
      out: expect.stringContaining(`Saved and verified by-hand.snap in ${fixture.path}.\nIt is from vault-0 of prod: `),
    });
    expect(await sealwatch(["snapshot", "save", "-c", config, file])).toMatchObject({
      code: 1,
      err: expect.stringContaining("there is a file of this name"),
    });
    expect(await readdir(first.directory)).toEqual([]);
  });

  it("leave nothing after Ctrl-C", async () => {
    const disk = await fixture.directory();
    const config = await fixture.configure([taking(disk, ONCE)]);
    const interrupt = new AbortController();
    const holding = holdAfter(fixture, 0);
    const saving = sealwatch(["snapshot", "save", "-c", config], interrupt.signal);
    const release = await holding;
    await waitFor("a temporary file", async () => (await readdir(disk.directory))[0]);

    interrupt.abort();

    expect(await saving).toMatchObject({ code: 1, err: expect.stringContaining("it was stopped") });
    expect(await readdir(disk.directory)).toEqual([]);
    release();
  });

  it("are not requested from a cluster with another id", async () => {
    const disk = await fixture.directory();
    const nodes = [{ name: "vault-0", address: fixture.cluster.node("vault-0").address }];
    const clusters = [{ name: "prod", clusterId: "11111111-another", nodes, backups: [taking(disk, ONCE)] }];
    expect(await sealwatch(["snapshot", "save", "-c", await fixture.configure([], { clusters })])).toMatchObject({
      code: 1,
      err: expect.stringContaining("but prod is 11111111-another"),
    });
    expect(await readdir(disk.directory)).toEqual([]);
  });

  it("have doctor name the login that lacks the right", async () => {
    const token = join(fixture.path, "weak-token");
    await writeFile(
      token,
      await fixture.cluster.createToken('path "sys/capabilities-self" { capabilities = ["update"] }'),
    );
    const [good, weak] = [await fixture.directory("good"), await fixture.directory("weak")];
    const config = await fixture.configure([taking(good, "6h"), taking(weak, "6h", { token: { file: token } })]);

    const rows: { rule: string }[] = JSON.parse((await sealwatch(["doctor", "-c", config, "--json"])).out);

    expect(rows.filter(({ rule }) => rule === "snapshots")).toMatchObject([
      { level: "ok", seen: "good: take.token may take the snapshot that is due every 6h" },
      {
        level: "problem",
        seen: "weak: take.token may not read sys/storage/raft/snapshot",
        fix: 'add: path "sys/storage/raft/snapshot" { capabilities = ["read"] }',
      },
    ]);
  });
});
