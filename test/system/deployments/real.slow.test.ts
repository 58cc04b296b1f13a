import { expect, jest } from "@jest/globals";
import { describeDeployments } from "../../support/contracts/deployments.contract.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeOnBoth } from "../../support/real.ts";
import { writeRules } from "../../support/rules.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { eventually } from "./deployment.ts";
import type { Shape, Watch } from "./deployment.ts";
import { realDeployment } from "./real.ts";

jest.setTimeout(360_000);

async function expectAlert({ app }: Watch, alert?: string): Promise<void> {
  await using directory = await temporaryDirectory();
  await using prometheus = await startPrometheus({
    directory: directory.path,
    scrape: [{ job: "sealwatch", targets: [new URL(app.address).host], intervalMs: 2000 }],
    rules: await writeRules(directory.path, {}),
  });
  await eventually(alert ?? "no alert", async () => {
    expect(await prometheus.query("sum_over_time(up[5m]) >= 3")).toHaveLength(1);
    const names = (await prometheus.alerts()).map(({ labels }) => labels["alertname"]);
    expect(names).toEqual(alert === undefined ? [] : expect.arrayContaining([alert]));
  });
}

describeOnBoth(
  ["vault", "openbao", "openssl", "postgresql", "consul", "haproxy", "prometheus"],
  "deployments",
  (product) => {
    describeDeployments(product, { start: async (shape) => await realDeployment(product, shape), expectAlert });
  },
);

describeOnBoth(["vault-previous", "openbao-previous", "prometheus"], "deployments of an older version", (product) => {
  const start = async (shape: Shape) => await realDeployment(product, shape, requireBinary(`${product}-previous`));
  describeDeployments(product, { rows: /one node, raft/u, start, expectAlert });
});
