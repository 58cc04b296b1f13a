import { expect, it, jest } from "@jest/globals";
import { terminalUser } from "../../../src/app/system.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeOnBoth } from "../../support/real.ts";
import { openShell } from "./admin-shell.ts";
import { applyAdditions } from "./apply-additions.ts";
import { runLine, startLine } from "./quick-start-shell.ts";

jest.setTimeout(600_000);

const SLOWLY = { timeoutMs: 180_000, everyMs: 500 };

const ORDERS = ["script, audit device, start", "script, start, audit device", "audit device, start, script"] as const;

async function getJson(url: string) {
  return await (await fetch(url)).json();
}

describeOnBoth(
  ["vault", "openbao", "openssl", "prometheus", "alertmanager"],
  "a setup by the root token",
  (product) => {
    const program = product === "vault" ? "vault" : "bao";

    it.each(ORDERS)("raises no alert in the order %s, but a use during a restart pages", async (order) => {
      await using stack = new AsyncDisposableStack();
      const cluster = stack.use(await openBaoForTest({ nodes: 1, product, bare: true, audit: [] }));
      const you = await openShell(stack, cluster);
      const [own, prometheus, alertmanager] = (await findFreePorts(3, portsOfWorker())).map(
        (port) => `127.0.0.1:${port}`,
      );
      const start = async (line: string, address: string) => {
        const running = stack.use(startLine(line, you));
        await waitFor(line, async () => (await fetch(`http://${address}/-/ready`)).ok || undefined, SLOWLY);
        return running;
      };
      const waitForMetric = async (pattern: RegExp) =>
        await waitFor(
          String(pattern),
          async () => pattern.exec(await (await fetch(`http://${own}/metrics`)).text())?.[0],
          SLOWLY,
        );
      const alerts = async (): Promise<string[]> =>
        (await getJson(`http://${alertmanager}/api/v2/alerts`)).map(({ labels }) => labels.alertname);
      const printed = await runLine(
        `sealwatch init --name prod --approver ${terminalUser()},bob --listen ${own} --prometheus http://${prometheus} --alertmanager http://${alertmanager}`,
        you,
      );
      await runLine("sed -i -E 's/(_interval|_timeout): [0-9a-z]+/\\1: 5s/g' prometheus/prometheus.yml", you);
      let server: AsyncDisposable | undefined;
      const steps = {
        script: async () => await runLine("sh vault-setup.sh", you),
        "audit device": async () => await applyAdditions(printed, cluster, you),
        start: async () => {
          server = await start("sealwatch serve", own);
          await start(
            `prometheus --config.file=prometheus/prometheus.yml --web.listen-address=${prometheus}`,
            prometheus,
          );
          await start(
            `alertmanager --config.file=alertmanager/alertmanager.yml --storage.path=alerts --web.listen-address=${alertmanager} --cluster.listen-address=`,
            alertmanager,
          );
          await waitForMetric(/^sealwatch_audit_log_readable/mu);
        },
      };

      for (const step of order.split(", ")) await steps[step]();

      await waitForMetric(/^sealwatch_auth_logins_total\S* [1-9]/mu);
      await waitForMetric(/^sealwatch_audit_log_current\S* 1/mu);
      const current = encodeURIComponent("count_over_time((sealwatch_audit_log_current == 1)[1m:5s]) >= 4");
      await waitFor(
        "evaluations",
        async () => (await getJson(`http://${prometheus}/api/v1/query?query=${current}`)).data.result[0],
        SLOWLY,
      );
      expect(await alerts()).toEqual([]);
      const changes = await runLine("sealwatch changes prod", you);
      if (order.endsWith("script")) expect(changes).toMatch(/`root` .*sealwatch.* root token/u);
      else if (product === "vault") expect(changes).toMatch(/`root` .*sys\/audit\/.* audit device/u);

      await server?.[Symbol.asyncDispose]();
      await runLine(`${program} secrets list`, you);
      await start("sealwatch serve", own);

      await waitFor("the page", async () => (await alerts()).find((name) => name === "VaultRootTokenUsed"), SLOWLY);
      expect((await alerts()).filter((name) => name.startsWith("Vault"))).toEqual(["VaultRootTokenUsed"]);
    });
  },
);
