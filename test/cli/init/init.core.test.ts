import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, stat, symlink, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, jest } from "@jest/globals";
import { parse } from "yaml";
import { loadRunbooks } from "../../../src/app/load-settings.ts";
import { terminalUser } from "../../../src/app/system.ts";
import { impassableGates } from "../../../src/cli/impassable-gates.ts";
import { SHIPPERS } from "../../../src/cli/init/log-shippers.ts";
import { podsOf } from "../../../src/cli/init/read-cluster.ts";
import { call } from "../captured-io.ts";
import { startInitFixture, TWO } from "./init-fixture.ts";

jest.setTimeout(120_000);

describe("sealwatch init", () => {
  it("writes every node and minted tokens from a standby, only reads, and keeps no token", async () => {
    await using fixture = await startInitFixture();

    const { code, out, err } = await fixture.init(TWO);

    expect([code, err]).toEqual([0, expect.stringContaining("with 3 nodes")]);
    const [cluster] = (await fixture.config()).clusters;
    expect(cluster?.nodes).toEqual(fixture.cluster.nodes.map(({ name, address }) => ({ name, address })));
    expect(cluster).toMatchObject({
      name: "prod",
      auth: { method: "approle" },
      operator: { auth: { method: "approle" } },
    });
    expect(fixture.cluster.calls.filter(({ method }) => method !== "GET")).toEqual([]);
    const files = await fixture.files();
    expect(JSON.stringify([files, out, err])).not.toContain(fixture.cluster.rootToken);
    expect(files["sealwatch.yaml"]?.split("\n").length).toBeLessThan(60);
    const secrets = Object.entries(files).filter(([path]) => /secrets\/|-token$/u.test(path));
    expect(secrets).toHaveLength(5);
    for (const [path, text] of secrets) {
      expect([path, (await stat(join(fixture.out, path))).mode & 0o777]).toEqual([path, 0o600]);
      expect(out + files["sealwatch.yaml"] + files["vault-setup.sh"]).not.toContain(text.trim());
    }
    const printed = await call(["policy", "approle-auth", "--config", join(fixture.out, "sealwatch.yaml")]);
    const policies = (script = "") => script.match(/^bao policy write .*?^EOF$/gmsu);
    expect(policies(printed.out)?.length).toBeGreaterThan(10);
    expect(policies(printed.out)).toEqual(policies(files["vault-setup.sh"]));
  });

  it.each(Object.keys(SHIPPERS))("gives %s on each node its address and the configured token", async (shipper) => {
    await using fixture = await startInitFixture();

    const { out } = await fixture.init([...TWO, "--log-shipper", shipper]);

    const { file } = (await fixture.config()).serverLogs.push.token;
    const token = (await readFile(resolve(fixture.out, file), "utf8")).trim();
    const fragments = Object.entries(await fixture.files()).filter(([path]) => path.startsWith("logs/"));
    expect(fragments).toHaveLength(3);
    for (const [path, text] of fragments) {
      expect(text).toContain(`/logs/prod/${/vault-\d/u.exec(path)?.[0]}`);
      expect([text.includes(token), (await stat(join(fixture.out, path))).mode & 0o777]).toEqual([true, 0o600]);
    }
    expect(out).not.toContain(token);
  });

  it.each([["a,b"], ["a,b,c"]])("leaves no gate that the team %s cannot pass, and no break-glass", async (team) => {
    await using fixture = await startInitFixture();
    await fixture.init(["--approver", team]);
    const config = await fixture.config();

    expect(impassableGates(config, (await loadRunbooks({ config })).runbooks.values())).toEqual([]);
    expect([config.access.breakGlass.enabled, config.access.starterMayApprove ?? false]).toEqual([
      false,
      team === "a,b",
    ]);
  });

  it.each(["alice, bob", "Alice,Bob", "Ann Lee, Bo Chen", "Al, Bo, Cy"])(
    "reads %j as a list, and names each person",
    async (team) => {
      await using fixture = await startInitFixture();
      const { out } = await fixture.init(["--approver", team]);
      const names = team.split(/, ?/u);

      expect((await fixture.config()).access.people.map(({ name }) => name)).toEqual(names);
      for (const name of names) expect(out).toContain(`"${name}"`);
    },
  );

  it("says that snapshots have no destination, and so does config check", async () => {
    await using fixture = await startInitFixture();
    expect((await fixture.init(TWO)).out).toContain("clusters[].backups");
    expect((await call(["config", "check", join(fixture.out, "sealwatch.yaml")])).out).toContain("clusters[].backups");
  });

  it.each([[[]], [["--watch-only"]]])(
    "tells one person which gates they cannot pass, and leaves break-glass off: %j",
    async (flags) => {
      await using fixture = await startInitFixture();

      const { out } = await fixture.init(["--approver", "alice", ...flags]);

      expect((await fixture.config()).access.breakGlass.enabled).toBe(false);
      for (const text of [out, (await fixture.files())["REVIEW.md"]])
        expect(text).toMatch(/cannot approve.*access\.people.*access\.breakGlass/u);
    },
  );

  it("turns break-glass on when asked, and says so", async () => {
    await using fixture = await startInitFixture();

    expect((await fixture.init(["--approver", "alice", "--break-glass"])).out).toContain("Break-glass is on");
    expect((await fixture.config()).access).toMatchObject({
      people: [{ role: "admin" }],
      breakGlass: { enabled: true },
    });
  });

  it("refuses an empty value of every option, as from a variable that is not set", async () => {
    await using fixture = await startInitFixture();
    const options = (await call(["init", "--help"])).out.match(/--[\w-]+(?= <)/gu) ?? [];
    expect(options).toEqual(expect.arrayContaining(["--approver", "--out", "--prometheus-config"]));

    for (const option of options)
      for (const value of ["", " \t", "--watch-only"]) {
        const { code, err } = await fixture.init([option, value, ...TWO]);
        expect([option, value, code, err]).toEqual([option, value, 2, expect.stringContaining(option)]);
      }
    expect(await fixture.files()).toEqual({});
  });

  it.each([
    { first: "someone-else", isRecognized: false },
    { first: terminalUser(), isRecognized: true },
  ])("names the key `cli` only if no approver is the terminal's user: %j", async ({ first, isRecognized }) => {
    await using fixture = await startInitFixture();

    const { out } = await fixture.init(["--approver", `${first},a-colleague`]);

    expect((await fixture.config()).access.people[0]?.cli).toBe(isRecognized ? terminalUser() : undefined);
    expect(out.includes(`cli: ${terminalUser()}`)).toBe(!isRecognized);
  });

  it("names every missing flag without a terminal, and writes nothing", async () => {
    await using fixture = await startInitFixture({ clusterName: "vault-cluster-0a1b2c3d" });

    const { code, err } = await fixture.init([], { env: { VAULT_TOKEN: undefined } });

    expect([code, err.match(/--[\w-]+(?= is missing)/gu)]).toEqual([2, ["--name", "--node", "--approver"]]);
    expect(await fixture.files()).toEqual({});
  });

  it("asks only what it cannot find out, and again after a wrong answer", async () => {
    await using fixture = await startInitFixture();
    const typed = ["", "#vault", " C0VAULT ", "alice", "alice=U01 , bob = U02,", "", "", ""];
    const asked: string[] = [];

    const { code } = await fixture.init([], { ask: async (question) => (asked.push(question), typed.shift()) });

    expect([code, typed]).toEqual([0, []]);
    expect(asked.join("\n")).not.toMatch(/cluster|nodes/u);
    const files = await fixture.files();
    const config = parse(files["sealwatch.yaml"] ?? "");
    expect(config).toMatchObject({
      slack: { channel: "C0VAULT" },
      access: { people: [{ slack: "U01" }, { slack: "U02" }] },
    });
    // The bot then posts problems itself.
    expect(config.alertmanager).toBeUndefined();
    expect(parse(files["slack-manifest.yaml"] ?? "").settings.socket_mode_enabled).toBe(true);
  });

  it.each([
    [["--approver", "Smith, John"], "one person or two"],
    [["--approver", "bob", "--approver", "van der Berg, Élise"], "one person or two"],
    [["--slack-channel", "C0VAULT", "--approver", "Smith, John=U01"], "one person or two"],
    [["--approver", ",bob"], "empty"],
    [["--approver", "alice, "], "empty"],
    [["--approver", "bob,Bob"], "same name twice"],
    [["--approver", "hvs.CAESIJ1234567890abcdefghijklmnop"], "looks like a Vault token"],
    [["--approver", "a\nb"], "line break"],
    [["--approver", "slack:U1"], "reserved"],
    [[...TWO, "--name", "Prod EU"], "--name"],
    [[...TWO, "--prometheus", "localhost:9090"], "http://"],
    [[...TWO, "--external-url", "http://sealwatch.example"], "needs https"],
    [[...TWO, "--listen", "10.0.0.5:9410"], "--external-url is missing"],
    [[...TWO, "--node", "a=https://a.example,b=https://a.example"], "nodes.1.address"],
    [[...TWO, "--image", "sealwatch"], "--helm"],
    [[...TWO, "--helm", "watch"], "--image is missing"],
  ])("refuses %j", async (args, why) => {
    await using fixture = await startInitFixture();

    expect(await fixture.init(args)).toMatchObject({ code: 2, err: expect.stringContaining(why) });
    expect(await fixture.files()).toEqual({});
  });

  it("says why it cannot read a cluster that is not named, or is sealed", async () => {
    await using fixture = await startInitFixture();
    fixture.cluster.seal("vault-2");

    expect((await fixture.init(TWO, { env: { VAULT_ADDR: "" } })).err).toContain("set VAULT_ADDR");
    expect((await fixture.init(TWO)).err).toContain("it is sealed");
  });

  it.each([["sealwatch.yaml"], ["secrets/bob.token"]])(
    "writes nothing if %s is there, even as a dead link",
    async (path) => {
      await using fixture = await startInitFixture();
      await mkdir(join(fixture.out, "secrets"), { recursive: true });
      await symlink(join(fixture.out, "elsewhere"), join(fixture.out, path));

      expect(await fixture.init(TWO)).toMatchObject({ code: 2, err: expect.stringContaining(path) });
      expect(await fixture.files()).toEqual({});
    },
  );

  it("counts a node that is down, and says that it is missing", async () => {
    await using fixture = await startInitFixture({ nodes: 5 });
    await fixture.cluster.stop("vault-1");

    expect((await fixture.init(TWO)).out).toContain("has 5 nodes, and the configuration only 4");
    expect((await fixture.config()).clusters[0]?.expectedNodes).toBe(5);
  });

  it("names nodes after their addresses if raft's ids are UUIDs, and handles a server without HA", async () => {
    await using fixture = await startInitFixture({ names: [randomUUID(), randomUUID(), randomUUID()] });
    await using single = await startInitFixture({ storage: "inmem" });
    await Promise.all([fixture.init(TWO), single.init(TWO)]);

    expect(new Set((await fixture.config()).clusters[0]?.nodes)).toEqual(
      new Set(
        fixture.cluster.nodes.map(({ address, raftNodeId }) => ({ name: new URL(address).host, address, raftNodeId })),
      ),
    );
    expect((await single.config()).clusters[0]?.nodes).toMatchObject([{ address: single.cluster.nodes[0]?.address }]);
  });

  it("listens beyond loopback only for a Prometheus on another host", async () => {
    await using fixture = await startInitFixture();

    const { out } = await fixture.init([...TWO, "--prometheus", "https://prometheus.example"]);

    expect(out).toContain("every address");
    expect(await fixture.config()).toMatchObject({ listen: "0.0.0.0:9410", externalUrl: "http://127.0.0.1:9410" });
    expect((await fixture.files())["prometheus/prometheus.yml"]).toContain(`${hostname()}:9410`);
  });

  it("writes a script that waits for a standby to load the new auth method", async () => {
    await using fixture = await startInitFixture();
    await fixture.init([...TWO, "--watch-only"]);
    const fake = `#!/bin/sh
case "$*" in
  status*) echo '"${fixture.cluster.clusterId}"' ;;
  read*) echo "No value found at $4" >&2; exit 2 ;;
  *auth/sealwatch/role/*) [ -e "$0.loaded" ] || { touch "$0.loaded"; exit 2; }; rm "$0.loaded"; echo made ;;
  *) cat >/dev/null ;;
esac
`;
    await writeFile(join(fixture.home, "bao"), fake, { mode: 0o755 });
    await writeFile(join(fixture.home, "sleep"), "#!/bin/sh\n", { mode: 0o755 });

    await promisify(execFile)("sh", ["-c", "sh vault-setup.sh </dev/null"], {
      cwd: fixture.out,
      env: { PATH: `${fixture.home}:/usr/bin:/bin` },
    });

    expect((await fixture.files())["secrets/sealwatch.secret-id"]).toBe("made\n");
  });

  it("keeps foreign names as text, in YAML 1.1 and 1.2 and in the script", async () => {
    const names = ["no", "010", "a: b # c\n- d"];
    const people = ["$(touch pwned)", "O'Brien", "../../x", "null", "李"];
    const namespace = "it's $(touch pwned) `touch pwned`\nEOF\ntouch pwned";
    await using fixture = await startInitFixture({ names });
    const nodes = fixture.cluster.nodes.map(({ address }) => address);

    expect((await fixture.init(people.flatMap((name) => ["--approver", name]))).code).toBe(0);
    const files = await fixture.files();
    for (const version of ["1.1", "1.2"] as const) {
      const { clusters, access } = parse(files["sealwatch.yaml"] ?? "", { version });
      expect(clusters[0].nodes.map(({ name }: { name: unknown }) => name).sort()).toEqual(names.toSorted());
      expect(access.people.map(({ name }: { name: unknown }) => name)).toEqual(people);
    }
    expect(Object.keys(files).filter((path) => /^secrets\/[\w-]+\.token$/u.test(path))).toHaveLength(people.length);

    const out = join(fixture.home, "in a namespace");
    await fixture.init([...TWO, "--node", `a=${nodes[0]}`, "--out", out], { env: { VAULT_NAMESPACE: namespace } });
    const fake = `#!/bin/sh\n[ "$1" = status ] && echo '"${fixture.cluster.clusterId}"'\nprintf %s "$BAO_NAMESPACE" >"${fixture.home}/seen"\ncat >/dev/null\n`;
    await writeFile(join(fixture.home, "bao"), fake, { mode: 0o755 });
    const env = { PATH: `${fixture.home}:/usr/bin:/bin` };
    const script = async () =>
      await promisify(execFile)("sh", ["-c", 'sh "$0" </dev/null', join(out, "vault-setup.sh")], {
        cwd: fixture.home,
        env,
      });
    await script();
    expect(await readFile(join(fixture.home, "seen"), "utf8")).toBe(namespace);
    expect(await readdir(fixture.home)).not.toContain("pwned");
    expect(await readdir(join(out, "secrets"))).toContain("sealwatch-operator.secret-id");

    await writeFile(join(fixture.home, "bao"), fake.replace(fixture.cluster.clusterId, randomUUID()));
    await expect(script()).rejects.toThrow("points to another cluster");
  });
});

it.each([
  [["vault-0.vault-internal:8201", "vault-1.vault-internal:8201"], { statefulSet: "vault", namespace: undefined }],
  [["my-bao-0.my-bao-internal.ops.svc.cluster.local:8201"], { statefulSet: "my-bao", namespace: "ops" }],
  [["vault-0.vault-internal:8201", "10.0.0.7:8201"], undefined],
  [["vault-0.example.org:8201"], undefined],
])("recognises the pods of the official charts in %j", (addresses, pods) => {
  const found = podsOf(addresses.map((clusterAddress) => ({ name: "", clusterAddress, addresses: [], isHeard: true })));

  expect(found).toEqual(pods && { ...pods, isPlainHttp: false });
});
