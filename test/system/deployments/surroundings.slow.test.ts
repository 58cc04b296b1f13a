import { execFile, spawn } from "node:child_process";
import { access, mkdir, readFile, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { requireBinary } from "../../support/binaries.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { openssl, saveSnapshot, write } from "../outages/operator.ts";
import { eventually, watch, type Watch } from "./deployment.ts";

jest.setTimeout(300_000);

const PACKERS = {
  gz: "gzip -c raft.snap",
  tar: "tar -c raft.snap",
  "tar.gz": "tar -cz raft.snap",
  enc: "openssl enc -aes-256-cbc -pbkdf2 -k test -in raft.snap",
};

const expectQuiet = async (watching: Watch) =>
  await eventually("a quiet cluster", async () =>
    expect(await watching.poll()).toMatchObject({ code: 0, server: [], status: [], failing: [] }),
  );

async function startAgent(cluster: OpenBaoCluster, home: string, policy: string) {
  const [key, cert, config] = [join(home, "key.pem"), join(home, "cert.pem"), join(home, "agent.hcl")];
  await openssl(cluster, [
    ..."req -x509 -newkey rsa:2048 -nodes -subj /CN=agent".split(" "),
    "-keyout",
    key,
    "-out",
    cert,
  ]);
  await write(cluster, "sys/auth/cert", { type: "cert" });
  await write(cluster, "sys/policies/acl/agent", { policy });
  await write(cluster, "auth/cert/certs/agent", {
    certificate: await readFile(cert, "utf8"),
    policies: "agent",
    period: "10s",
  });
  await writeFile(
    config,
    `vault { address = "${cluster.node("vault-0").address}", ca_cert = "${cluster.caFile}", client_cert = "${cert}", client_key = "${key}" }
     auto_auth { method "cert" {} sink "file" { config = { path = "${home}/token" } } }`,
  );
  return spawn(requireBinary(cluster.product), ["agent", `-config=${config}`], {
    stdio: "ignore",
    env: { HOME: home },
  });
}

describeOnBoth(["vault", "openbao", "openssl"], "around a deployment", (product) => {
  it("packed and encrypted backups: quiet when healthy, and an empty one is named", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 1 });
    await using home = await temporaryDirectory();
    await saveSnapshot(cluster, join(home.path, "raft.snap"));
    const backups = [];
    for (const [ending, command] of Object.entries(PACKERS)) {
      const directory = join(home.path, ending);
      await mkdir(directory);
      await promisify(execFile)("sh", ["-c", `${command} > ${ending}/1.${ending}`], { cwd: home.path });
      await age(join(directory, `1.${ending}`), 120);
      backups.push({ name: ending.replace(".", "-"), directory, suffix: `.${ending}`, opaque: true, refresh: "5s" });
    }
    await using watching = await watch({ ...cluster, tokenFor: cluster.createToken }, { backups });
    await expectQuiet(watching);
    expect((await watching.scrape()).match(/^sealwatch_backup_objects\{.* 1$/gmu)).toHaveLength(backups.length);

    for (const { directory, suffix } of backups) {
      await writeFile(join(directory, `2${suffix}`), "");
      await age(join(directory, `2${suffix}`), 60);
    }
    await eventually("the empty backups", async () => {
      const { server, report } = await watching.poll();
      expect(server).toContain("broken-backup");
      for (const ending of Object.keys(PACKERS)) expect(JSON.stringify(report.problems)).toContain(`2.${ending}`);
    });
  });

  it("an Agent's sink with cert auth: quiet when healthy, and the expired token is named", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 1, tls: true });
    await using home = await temporaryDirectory();
    using agents = new DisposableStack();
    const file = join(home.path, "token");
    const tokenFor = async (policy: string) => {
      agents.use(await startAgent(cluster, home.path, policy));
      await eventually("the sink", async () => await access(file));
      return "unused";
    };
    await using watching = await watch({ ...cluster, tokenFor }, { token: { file } });
    await expectQuiet(watching);

    agents.dispose();
    await eventually("a failing collector", async () => expect((await watching.poll()).failing).not.toEqual([]));
    expect((await watching.terminal("doctor")).out).toMatch(/expired/u);
  });
});

async function age(file: string, minutes: number): Promise<void> {
  const time = new Date(Date.now() - minutes * 60_000);
  await utimes(file, time, time);
}
