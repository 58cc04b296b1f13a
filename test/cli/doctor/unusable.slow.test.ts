import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, jest } from "@jest/globals";
import type { ReportRow } from "../../../src/cli/subcommands/doctor.ts";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { startHaproxy } from "../../support/haproxy.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";

jest.setTimeout(180_000);

const run = promisify(execFile);

/** `doctor` beside one real node. */
async function start(product: ServerProduct) {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await temporaryDirectory());
  const cluster = stack.use(await openBaoForTest({ product, nodes: 1 }));
  const nodes = cluster.nodes.map(({ name, address }) => ({ name, address }));
  const base = { name: "prod", nodes, tls: { caFile: cluster.caFile }, token: { env: "TOKEN" } };
  const held = stack.move();
  return {
    path,
    cluster,
    /** `entry` replaces keys of the cluster's entry. `faults` are the rows that are not ok. */
    doctor: async (entry: object, env: Readonly<Record<string, string>> = {}) => {
      const file = join(path, "sealwatch.yaml");
      await writeFile(file, JSON.stringify({ clusters: [{ ...base, ...entry }], store: { path: join(path, "s.db") } }));
      const { code, out } = await call(["doctor", "--json", "--config", file], { TOKEN: cluster.rootToken, ...env });
      return { code, out, faults: (JSON.parse(out) as ReportRow[]).filter(({ level }) => level !== "ok") };
    },
    [Symbol.asyncDispose]: async () => await held.disposeAsync(),
  };
}

describeOnBoth(["vault", "openbao", "haproxy", "openssl"], "doctor beside something that cannot be used", (product) => {
  it("fails once the operatorToken is revoked, and does not print it", async () => {
    await using fixture = await start(product);
    const { cluster } = fixture;
    const token = await cluster.createToken('path "sys/capabilities-self" { capabilities = ["update"] }');
    const examine = async () => {
      const { code, out, faults } = await fixture.doctor({ operatorToken: { env: "OPERATOR" } }, { OPERATOR: token });
      expect(out).not.toContain(token);
      return { code, levels: faults.filter(({ rule }) => rule === "operator").map(({ level }) => level) };
    };

    expect(await examine()).toEqual({ code: 0, levels: [] });
    await cluster.call(await cluster.activeNode(), "POST", "auth/token/revoke", { token });
    expect(await examine()).toEqual({ code: 1, levels: ["problem"] });
  });

  it("warns while the directory for snapshots is full or read-only, and leaves no file there", async () => {
    await using fixture = await start(product);
    await using stack = new AsyncDisposableStack();
    const directory = join(fixture.path, "snapshots");
    await mkdir(directory);
    await run("mount", ["-t", "tmpfs", "-o", "size=2m", "tmpfs", directory]);
    stack.defer(async () => {
      await run("umount", ["--lazy", directory]);
    });
    const examine = async () => {
      const { faults } = await fixture.doctor({ backups: [{ name: "nas", directory, take: { every: "6h" } }] });
      return faults.flatMap(({ level, seen }) => seen.match(/ENOSPC|EROFS/u)?.map((code) => `${level} ${code}`) ?? []);
    };

    expect(await examine()).toEqual([]);
    await expect(writeFile(join(directory, "filler"), Buffer.alloc(3 << 20))).rejects.toThrow("ENOSPC");
    expect(await examine()).toEqual(["warning ENOSPC"]);
    await rm(join(directory, "filler"));
    expect(await readdir(directory)).toEqual([]);
    await run("mount", ["-o", "remount,ro", directory]);
    expect(await examine()).toEqual(["warning EROFS"]);
  });

  it("fails if the load balancer's certificate is from another CA, or for another name", async () => {
    await using fixture = await start(product);
    await using haproxy = await startHaproxy(fixture.cluster.nodes, "active-only");
    const { caFile, issue } = await createCertificateAuthority(join(fixture.path, "ca"), "balancer");
    const bundle = join(fixture.path, "balancer.pem");
    const files = Object.values(await issue("balancer"));
    await writeFile(bundle, Buffer.concat(await Promise.all(files.map(async (file) => await readFile(file)))));
    await haproxy.restart((config) =>
      config.replace(/bind \S+/u, `$& ssl crt ${bundle}`).replaceAll(/^ server .*/gmu, "$& ssl"),
    );
    const examine = async (tls?: object) => {
      const { code, faults } = await fixture.doctor({ clients: { address: haproxy.address, tls } });
      const own = faults.filter(({ rule, node }) => rule === "certificate" && node === "client-address");
      return { code, seen: own.map(({ seen }) => seen).join() };
    };

    expect(await examine({ caFile })).toMatchObject({ code: 0 });
    expect(await examine()).toEqual({ code: 1, seen: expect.stringMatching(/\bCA\b/u) });
    expect(await examine({ caFile, serverName: "vault.example.org" })).toEqual({
      code: 1,
      seen: expect.stringMatching(/\bname\b/u),
    });
  });
});
