/* What doctor and status say of real servers when a response is late or a metric is hidden. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { stringify } from "yaml";
import type { ReportRow } from "../../../src/cli/subcommands/doctor.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startHaproxy } from "../../support/haproxy.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { startRelay } from "../../support/relay.ts";
import { SHARED_STORAGES } from "../../support/shared-storage.ts";
import { call } from "../captured-io.ts";

type Address = { readonly name: string; readonly address: string };

async function watch(cluster: OpenBaoCluster, addresses: readonly Address[] = cluster.nodes, more = {}) {
  const [{ directory }] = cluster.nodes;
  const file = join(directory, "sealwatch.yaml");
  const nodes = addresses.map(({ name, address }) => ({ name, address }));
  const tls = cluster.caFile !== "" && { tls: { caFile: cluster.caFile } };
  const clusters = [{ name: "prod", nodes, token: { env: "TOKEN" }, ...tls, ...more }];
  await writeFile(file, stringify({ store: { path: join(directory, "s.db") }, clusters }));
  const run = async (...command: string[]) =>
    JSON.parse((await call([...command, "--json", "--config", file], { TOKEN: cluster.rootToken })).out);
  return {
    run,
    doctor: async (): Promise<readonly ReportRow[]> => await run("doctor"),
    status: async () => (await run("status"))[0],
  };
}

const names = (problems: readonly { problem: string }[]) => problems.map(({ problem }) => problem);
const failedRules = (rows: readonly ReportRow[]) => [
  ...new Set(rows.filter(({ level }) => level === "problem").map(({ rule }) => rule)),
];

describeOnBoth(["vault", "openbao", "openssl", "haproxy", "postgresql"], "doctor", (product) => {
  it("names no cause when the network to healthy nodes is slow", async () => {
    await using cluster = await openBaoForTest({ product, nodes: 3 });
    using stack = new DisposableStack();
    const relays = await Promise.all(
      cluster.nodes.map(async ({ name, address }) => ({ name, ...stack.use(await startRelay(address)) })),
    );
    const { doctor, run } = await watch(cluster, relays);
    const delay = (milliseconds: number) => {
      for (const relay of relays) relay.delay(milliseconds);
    };

    delay(1000);
    const slow = failedRules(await doctor());
    delay(6000);
    const timedOut = failedRules(await doctor());
    const hardening = (await run("doctor", "--hardening"))
      .filter(({ state }) => state !== "unknown")
      .map(({ point }) => point);

    expect({ slow, timedOut, hardening }).toEqual({
      slow: [],
      timedOut: ["reachable", "leader"],
      hardening: expect.not.arrayContaining([expect.stringMatching(/tls|mlock|unseal|audit|token|policies/u)]),
    });
  });

  it("distinguishes a slow storage from one that hangs", async () => {
    await using storage = await SHARED_STORAGES.postgresql();
    const [address] = /127\.0\.0\.1:\d+/u.exec(storage.stanza);
    using relay = await startRelay(`http://${address}`);
    const storageStanza = storage.stanza.replace(address, new URL(relay.address).host);
    await using cluster = await openBaoForTest({ product, nodes: 3, tls: false, storageStanza });
    const { status } = await watch(cluster);
    // OpenBao's standbys load their mounts after the unseal, and hold a lock meanwhile.
    await waitFor("every node to serve", async () => {
      const responses = await Promise.all(
        cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/mounts")),
      );
      return responses.every(({ statusCode }) => statusCode === 200) || undefined;
    });
    await status();

    relay.delay(1000);
    const slow = await status();
    const write = await cluster.call(await cluster.activeNode(), "POST", "cubbyhole/a", { a: 1 });
    expect(write.statusCode).toBe(204);
    expect(names(slow.problems)).toContainEqual(expect.stringMatching(/^slow-/u));
    expect(names(slow.problems)).not.toContainEqual(expect.stringMatching(/^storage-down|^audit|^hanging/u));

    relay.delay(600_000);
    expect(names((await status()).problems)).toContain("storage-down");
  });

  it.each([{}, { expectedNodes: 1 }])("tries the token behind a round robin, with %j", async (more) => {
    await using cluster = await openBaoForTest({ product, nodes: 3, tls: false });
    await using balancer = await startHaproxy(cluster.nodes, "round-robin");
    const { doctor } = await watch(cluster, [{ name: "vault", address: balancer.address }], more);
    for (let run = 0; run < 3; run++)
      expect(await doctor()).toContainEqual(expect.objectContaining({ rule: "permissions", level: "ok" }));
  });

  it.each([
    ['metrics_prefix = "acme_vault"', []],
    ['prefix_filter = ["-vault.token"]', ["many-tokens-ended", "mount-degraded", "mount-failing"]],
    ['prefix_filter = ["-vault.token.creation"]', ["mount-degraded", "mount-failing"]],
  ])("with the telemetry setting %s cannot check %j", async (setting, expected) => {
    const extraConfig = `telemetry {\nprometheus_retention_time = "30s"\ndisable_hostname = true\n${setting}\n}`;
    await using cluster = await openBaoForTest({ product, nodes: 1, tls: false, bare: true, extraConfig });
    await cluster.createToken('path "a" { capabilities = ["read"] }');
    const { unknown } = await (await watch(cluster)).status();
    expect(
      names(unknown)
        .filter((name) => /^mount-|^many-tokens|^clients-/u.test(name))
        .toSorted(),
    ).toEqual(expected);
  });
});
