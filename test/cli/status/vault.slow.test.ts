import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import type { StatusReport } from "../../../src/diagnosis/reports/status-report.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { renderPolicyRule } from "../../../src/vocabulary/vault-policy.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeWith } from "../../support/real.ts";
import { STATUS_POLICY } from "../../support/status-policy.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";

describeWith(["vault", "openssl"], "sealwatch status on a real HashiCorp Vault", () => {
  const resources = new AsyncDisposableStack();
  let vault: OpenBaoCluster;
  let status: () => Promise<{ readonly code: number; readonly report: StatusReport }>;

  beforeAll(async () => {
    vault = resources.use(await openBaoForTest({ product: "vault", nodes: 3 }));
    const directory = resources.use(await temporaryDirectory());
    const config = join(directory.path, "sealwatch.yaml");
    const nodes = vault.nodes.map(({ name, address }) => ({ name, address }));
    const cluster = { name: "prod", tls: { caFile: vault.caFile }, nodes, token: { env: "TOKEN" } };
    await writeFile(config, stringify({ store: { path: join(directory.path, "s.db") }, clusters: [cluster] }));
    const env = { TOKEN: await vault.createToken(STATUS_POLICY.map(renderPolicyRule).join("\n")) };
    status = async () => {
      const { code, out } = await call(["status", "--json", "--config", config], env);
      const [report] = JSON.parse(out) as readonly StatusReport[];
      if (report === undefined) throw new Error(`there is no report in ${out}`);
      return { code, report };
    };
  });
  afterAll(async () => await resources.disposeAsync());

  it("finds nothing critical in a healthy one, and knows whether writes complete", async () => {
    const { code, report } = await status();
    expect(code).toBe(0);
    expect(report.unknown.map(({ problem }) => problem)).not.toContain("leader-writes-nothing");
    expect(report.problems.filter(({ severity }) => severity === "critical")).toEqual([]);
  });

  it("names a leader that hangs while the others hear its heartbeat, and what must not be done", async () => {
    const leader = await vault.activeNode();
    leader.suspend();
    const { code, report } = await status();
    leader.resume();
    expect(code).toBe(1);
    expect(report.nodes).toContainEqual(expect.objectContaining({ node: leader.name, contact: "silent" }));
    expect(report.problems[0]).toMatchObject({ severity: "critical", node: leader.name });
    expect(report.problems[0]?.forbids).toContainEqual(expect.objectContaining({ remedy: "step-down" }));
  });
});
