import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { answerTime } from "../../../src/actions/checks/answer-time.ts";
import { systemRandom, systemClock, systemTimers } from "../../../src/app/system.ts";
import { Auth } from "../../../src/config/sections/auth.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { audit } from "../../../src/exporter/collectors/audit.ts";
import { createProblemsCollector } from "../../../src/exporter/collectors/problems.ts";
import { expose } from "../../../src/exporter/expose.ts";
import { readSecret } from "../../../src/lib/files/read-secret.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { createFakeCluster } from "../../actions/fake-cluster.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { scrape } from "../../exporter/scrape.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeWith } from "../../support/real.ts";
import { write } from "../outages/operator.ts";

const ACCESS = [
  { way: "a token", access: { token: { env: "TOKEN" } } },
  {
    way: "a login",
    access: { token: undefined, auth: Auth.parse({ method: "approle", roleId: "role", secretId: { env: "TOKEN" } }) },
  },
];

describeWith(["openbao", "openssl"], "a locked namespace of a real OpenBao, which returns 503,", () => {
  const resources = new AsyncDisposableStack();
  let bao: OpenBaoCluster;

  beforeAll(async () => {
    bao = resources.use(await openBaoForTest({ nodes: 1 }));
    await write(bao, "sys/namespaces/team");
    await write(bao, "sys/namespaces/api-lock/lock/team");
  });

  afterAll(async () => await resources.disposeAsync());

  describe.each(ACCESS)("read with $way,", ({ access }) => {
    const open = (): VaultCluster => {
      const env = { TOKEN: bao.rootToken };
      const nodes = bao.nodes.map(({ name, address }) => ({ name, address }));
      const cluster = createVaultCluster(
        {
          name: "prod",
          product: "openbao",
          clusterId: undefined,
          namespace: "team",
          nodes,
          tls: { caFile: bao.caFile },
          ...access,
        },
        {
          identityMemory: { load: () => undefined, save: () => {} },
          env,
          login: {
            clock: systemClock,
            timers: systemTimers,
            random: systemRandom,
            readSecret: async (source) => await readSecret(source, { env }),
          },
        },
      );
      return resources.adopt(cluster, async ({ close }) => await close());
    };

    it("is no blocked audit for the collector or the diagnosis", async () => {
      const outcomes = await scrape(open(), [audit, createProblemsCollector()], { timeoutMs: 30_000 });
      const page = await expose(outcomes.flatMap(({ families }) => families));

      expect(page).toContain("sealwatch_audit_check_success 0");
      expect(page).not.toMatch(/^sealwatch_audit_suspected/mu);
      expect(page).toContain('sealwatch_problem_judged{problem="no-audit-device-writes"} 0');
    });

    it("is named by the runbook's check, which blames no device", async () => {
      const context = { ...contextOf(createFakeCluster(["active"])), cluster: open() };

      await expect(answerTime.read(context, {})).rejects.toThrow("unlock the namespace");
    });
  });
});
