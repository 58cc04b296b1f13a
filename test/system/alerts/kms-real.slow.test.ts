import { describe, expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { kms as collector } from "../../../src/exporter/collectors/kms.ts";
import { exporterView } from "../../exporter/exporter-view.ts";
import { serve } from "../../exporter/serve.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeWith } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { restart, write } from "../outages/operator.ts";

const PATIENCE = { timeoutMs: 240_000, everyMs: 500 };

describe("the series behind VaultKmsUnavailable", () => {
  describeWith(["openbao"], "on a real OpenBao", () => {
    it("do not repeat an outage that is over when the node that saw it leads again", async () => {
      await using kms = await openBaoForTest({ nodes: 1, tls: false, namePrefix: "kms", clusterName: "kms" });
      const seal = { type: "transit", from: kms, checkEvery: "45s" } as const;
      await using bao = await openBaoForTest({ nodes: 3, tls: false, seal });
      const view = await exporterView(bao, [collector]);
      await using exporter = await serve({
        clusters: [view],
        collectors: [collector],
        clock: { now: () => Date.now() },
      });
      const pageWith = async (line: RegExp): Promise<string> => {
        const read = async () => await (await fetch(`${exporter.url}/metrics`)).text();
        return await waitFor(String(line), async () => [await read()].find((page) => line.test(page)), PATIENCE);
      };
      await waitUntilSettled(bao);
      for (const node of kms.nodes) await node.kill();
      await pageWith(/^sealwatch_kms_healthy\S+ 0$/mu);
      const witness = await bao.activeNode();
      const handOver = async (): Promise<string> => {
        const { name } = await bao.activeNode();
        await write(bao, "sys/step-down");
        const next = async () => [(await bao.activeNode()).name].find((other) => other !== name);
        return await waitFor("another leader", next, PATIENCE);
      };

      await handOver();
      for (const node of kms.nodes) await restart(node);
      await waitFor("the witness leading", async () => (await handOver()) === witness.name || undefined, PATIENCE);

      const page = await pageWith(/^sealwatch_collector_success\S+ 1$/mu);
      const { body } = await bao.call(witness, "GET", "sys/metrics?format=prometheus");
      expect(body).toMatch(/^vault_seal_unreachable_time\S* [1-9]/mu);
      expect(page).not.toMatch(/^sealwatch_kms_healthy/mu);
      await pageWith(/^sealwatch_kms_healthy\S+ 1$/mu);
      await view.close();
    }, 900_000);
  });
});
