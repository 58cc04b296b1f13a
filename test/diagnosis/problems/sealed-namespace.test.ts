import { describe, expect, it } from "@jest/globals";
import { createDiagnosis, createDiagnosisMemory, DIAGNOSIS_POLICY } from "../../../src/diagnosis/diagnosis.ts";
import { sealedNamespace } from "../../../src/diagnosis/problems/sealed-namespace.ts";
import { unknownLines } from "../../../src/diagnosis/views/status-view.ts";
import { createReads } from "../../../src/exporter/cluster-reads.ts";
import { isRequired } from "../../../src/vocabulary/vault-policy.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";

const QUIET = { sealed: undefined, unknown: [] };

async function start(product: "vault" | "openbao" = "openbao", namespace = "") {
  let now = Date.UTC(2026, 10, 22);
  const clock = { now: () => now };
  const server = await startSimulatedCluster({ clock, product });
  server.policy("s.reader", DIAGNOSIS_POLICY, namespace);
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", nodes: [...server.nodes], tls: {}, token: { env: "TOKEN" }, namespace },
    { identityMemory: { load: () => undefined, save: () => {} }, env: { TOKEN: "s.reader" } },
  );
  const diagnosis = createDiagnosis(createDiagnosisMemory(), [sealedNamespace]);
  const poll = async (afterMs = 15_000) => {
    now += afterMs;
    const from = server.calls.length;
    const { problems, unknown } = await diagnosis.poll(
      createReads(cluster, { clock, native: [], timeoutMs: 30_000, signal: new AbortController().signal }),
    );
    const lists = server.calls.slice(from).filter(({ path }) => path.endsWith("sys/namespaces")).length;
    return { sealed: problems[0]?.detail, unknown: unknownLines(unknown), lists };
  };
  return { server, poll, [Symbol.asyncDispose]: async () => await cluster.close().then(server.close) };
}

describe("sealed-namespace", () => {
  it.each([
    { product: "vault", lists: [0, 0, 0, 0, 0] },
    { product: "openbao", lists: [1, 0, 0, 0, 1] },
  ] as const)("is quiet and cheap on $product without namespaces", async ({ product, lists: each }) => {
    await using fixture = await start(product);
    for (const lists of each) expect(await fixture.poll()).toEqual({ ...QUIET, lists });
  });

  it("names the topmost sealed namespace until it is unsealed, and no locked one", async () => {
    await using fixture = await start();
    fixture.server.setNamespace("team/sub/deep", "unsealed");
    fixture.server.setNamespace("barred", "locked");
    expect(await fixture.poll()).toMatchObject(QUIET);
    fixture.server.setNamespace("team/sub", "sealed");
    expect(await fixture.poll()).toMatchObject({ sealed: "team/sub" });
    fixture.server.setNamespace("team/sub", "unsealed");
    expect(await fixture.poll()).toMatchObject(QUIET);
  });

  it("names the configured namespace itself", async () => {
    await using fixture = await start("openbao", "admin/");
    fixture.server.setNamespace("admin", "sealed");
    expect(await fixture.poll()).toMatchObject({ sealed: "admin" });
  });

  it("is unknown until each namespace was queried, then lists one a minute, and all again under a new leader", async () => {
    await using fixture = await start();
    for (let at = 0; at < 220; at++) fixture.server.setNamespace(`n${at}`, "unsealed");
    expect(await fixture.poll()).toMatchObject({ lists: 200, unknown: [expect.any(String)] });
    expect(await fixture.poll()).toMatchObject(QUIET);
    for (const lists of [0, 0, 0, 1, 0]) expect(await fixture.poll()).toEqual({ ...QUIET, lists });
    fixture.server.setNamespace("n150", "sealed");
    fixture.server.seal(fixture.server.leader() ?? "");
    expect(await fixture.poll()).toMatchObject({ sealed: "n150" });
  });

  it("finds a new namespace when its parent's turn comes", async () => {
    await using fixture = await start();
    fixture.server.setNamespace("team", "unsealed");
    await fixture.poll();
    fixture.server.setNamespace("team/new", "sealed");
    await fixture.poll(60_000);
    expect(await fixture.poll(60_000)).toMatchObject({ sealed: "team/new" });
  });

  it("says nothing to a token whose policy has no rule for namespaces, and does not keep querying", async () => {
    await using fixture = await start();
    fixture.server.policy("s.reader", DIAGNOSIS_POLICY.filter(isRequired));
    for (const lists of [1, 0]) expect(await fixture.poll()).toEqual({ ...QUIET, lists });
  });

  it("is unknown when the token loses sight of namespaces that it saw", async () => {
    await using fixture = await start();
    fixture.server.setNamespace("team", "sealed");
    await fixture.poll();
    fixture.server.policy("s.reader", []);
    expect((await fixture.poll(120_000)).unknown).toEqual([expect.stringContaining('path "sys/namespaces/"')]);
  });
});
