import { expect, it } from "@jest/globals";
import { nativeCluster } from "./native-cluster.ts";
import { page, type MetricsHandler } from "./native-server.ts";
import { readPage, samplesIn } from "./read-page.ts";
import { readStrictly } from "./strict-page.ts";

const own = page('# TYPE vault_core_unsealed gauge\nvault_core_unsealed{cluster="c"} 1\n');
const refuse: MetricsHandler = (response) => void response.writeHead(503).end();

it.each([
  ["all", [], ["active 1 0", "active 2 0", "unsealed 0 1", "unsealed 1 1", "unsealed 2 0"]],
  ["active", [], ["active 2 0", "unsealed 0 1", "unsealed 2 0"]],
  ["all", ["*_unsealed"], ["active 1 0", "active 2 0"]],
] as const)(
  "with the mode %s and without %j, nodes that give no metrics show their state",
  async (mode, exclude, shown) => {
    await using fixture = await nativeCluster([
      { state: "active", metrics: own },
      { state: "standby", metrics: refuse },
      { state: "sealed", metrics: refuse },
      { state: "standby", metrics: own, clusterId: "another" },
    ]);

    const { native } = await readPage([fixture.cluster], { mode, exclude });

    expect(() => readStrictly(native)).not.toThrow();
    const series = /^vault_core_(\w+)\{vault_cluster="prod",vault_node="vault-(\d)",cluster="c"\}/u;
    expect(samplesIn(native).map((line) => line.replace(series, "$1 $2"))).toEqual(shown);
  },
);
