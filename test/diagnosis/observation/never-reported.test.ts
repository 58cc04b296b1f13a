import { expect, it } from "@jest/globals";
import { createDiagnosis, DIAGNOSIS_NATIVE } from "../../../src/diagnosis/diagnosis.ts";
import { requestsFail } from "../../../src/diagnosis/problems/requests-fail.ts";
import { unknownLines } from "../../../src/diagnosis/views/status-view.ts";
import { createReads } from "../../../src/exporter/cluster-reads.ts";
import { fakeCluster } from "../../exporter/cluster-fixture.ts";
import { clock } from "../../exporter/scrape.ts";

it.each([
  { product: "OpenBao", hasVaultOnlyKeys: false, lines: 0 },
  { product: "HashiCorp's Vault", hasVaultOnlyKeys: true, lines: 1 },
])("lists what $product did not report in $lines lines, without what it never reports", async (its) => {
  const { hasVaultOnlyKeys, lines } = its;
  const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "active", health: { hasVaultOnlyKeys } }] });
  const reads = { clock, signal: new AbortController().signal, timeoutMs: 1000, native: DIAGNOSIS_NATIVE };
  const { unknown } = await createDiagnosis(undefined, [requestsFail]).poll(createReads(cluster, reads));

  expect(unknown).toMatchObject([{ name: "requests-fail" }]);
  expect(unknownLines(unknown)).toHaveLength(lines);
});
