import { expect, it } from "@jest/globals";
import { DEFAULT_COLLECTORS } from "../../../src/config/sections/exporter.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createCollectors } from "../../../src/exporter/registry.ts";
import { silentLogger, type Logger } from "../../../src/lib/logger.ts";
import { mergePolicy, renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { serve } from "../../exporter/serve.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeOnBoth } from "../../support/real.ts";
import { PROBLEM_ALERTS, impatient, writeRules } from "../../support/rules.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { editConfig, restart } from "../outages/operator.ts";

const collectors = createCollectors({ backups: [] }).filter(({ name }) =>
  DEFAULT_COLLECTORS.some((each) => each === name),
);
const POLICY = renderPolicy(mergePolicy(collectors.flatMap(({ policy }) => policy)));

/** Watches the server once with each token, as clusters of these names, until Prometheus has just these alerts. */
async function expectAlerts(server: OpenBaoCluster, tokens: Record<string, string | undefined>, alerts: string[]) {
  await using directory = await temporaryDirectory();
  await using stack = new AsyncDisposableStack();
  const clusters = Object.entries(tokens).map(([name, token]) => {
    const cluster = createVaultCluster(
      {
        name,
        product: server.product,
        clusterId: undefined,
        nodes: server.nodes.map(({ name: node, address }) => ({ name: node, address })),
        tls: { caFile: server.caFile },
        token: token === undefined ? undefined : { env: "TOKEN" },
        operatorToken: undefined,
      },
      { identityMemory: { load: () => undefined, save: () => {} }, env: { TOKEN: token } },
    );
    stack.defer(() => cluster.close());
    return cluster;
  });
  const causes: string[] = [];
  const logger: Logger = {
    ...silentLogger,
    warn: (_message, facts) => {
      if (facts?.["vault_cluster"] === "good") causes.push(String(facts["cause"]));
    },
  };
  const { url } = stack.use(await serve({ clusters, collectors, logger, clock: { now: () => Date.now() } }));
  const tuning = await impatient([...PROBLEM_ALERTS, "SealwatchCollectorFailing", "SealwatchTokenEndsSoon"]);
  const prometheus = stack.use(
    await startPrometheus({
      directory: directory.path,
      scrape: [{ job: "sealwatch", targets: [new URL(url).host], intervalMs: 10_000 }],
      rules: await writeRules(directory.path, tuning),
    }),
  );
  // Pending alerts count too. On a busy machine, a scrape may be cut short and raise an alert, which the next scrape
  // ends.
  const settle = async () => {
    const found = (await prometheus.alerts()).map(({ labels: { vault_cluster, alertname, collector }, state }) =>
      [vault_cluster, alertname, collector, state].filter(Boolean).join(" "),
    );
    expect(found.toSorted()).toEqual(alerts.map((alert) => `${alert} firing`));
    return true;
  };
  await waitFor("these alerts alone", settle, { everyMs: 500 }).catch((error: unknown) => {
    throw new Error(`${String(error)}\nwith the good token:\n${causes.join("\n")}`);
  });
}

describeOnBoth(["vault", "openbao", "openssl", "prometheus"], "on the first day, without Alertmanager,", (product) => {
  it("each mistake of the set-up gives one alert", async () => {
    await using server = await openBaoForTest({ product, nodes: 1 });
    const good = await server.createToken(POLICY);
    const narrow = await server.createToken('path "secret/*" { capabilities = ["read"] }');

    await expectAlerts(server, { good, missing: undefined, narrow, wrong: "not-a-token" }, [
      "missing SealwatchCollectorFailing",
      "narrow SealwatchCollectorFailing",
      "wrong SealwatchCollectorFailing",
    ]);

    const node = await server.activeNode();
    await editConfig(node, (config) => config.replace('_time = "24h"', '_time = "0s"'));
    await restart(node);
    await server.activeNode();
    await expectAlerts(server, { good }, ["good VaultTelemetryOff"]);
  }, 240_000);
});
