import { readFileSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import { readMetricSamples, readTotals } from "../../../src/actions/shared/metrics.ts";
import { DIAGNOSIS_NATIVE } from "../../../src/diagnosis/diagnosis.ts";
import { nativeSamples } from "../../../src/exporter/native/samples.ts";

const PAGE = readFileSync(new URL("../../fixtures/native/openbao-active.txt", import.meta.url), "utf8");

/** The recorded page, as a server with this prefix and host name writes it. */
function page(prefix = "vault", host = ""): ReadableStream<Uint8Array> {
  const families = PAGE.split(/^(?=# HELP)/mu).map((family) => {
    const start = host !== "" && family.includes(" gauge\n") ? `${prefix}_${host}_` : `${prefix}_`;
    return family.replaceAll(/(?<=^|^# HELP |^# TYPE )vault_/gmu, start);
  });
  return ReadableStream.from([Buffer.from(families.toSorted().join(""))]);
}

async function forDiagnosis(body: ReadableStream<Uint8Array>) {
  const deadline = { signal: new AbortController().signal, timeoutMs: 1000 };
  return await nativeSamples({ stream: async () => ({ body }) }, DIAGNOSIS_NATIVE, deadline);
}

describe.each([
  ["openbao", ""],
  ["acme_vault", ""],
  ["vault_eu_1", ""],
  ["core_route", ""],
  ["vault", "raft"],
  ["acme_eu_vault", "vault_0_internal"],
])("metrics with the prefix %j and the host name %j", (prefix, host) => {
  it("give the diagnosis the same samples", async () => {
    const [usual, renamed] = [await forDiagnosis(page()), await forDiagnosis(page(prefix, host))];
    const lines = (samples: typeof usual) =>
      samples.map(({ name, labels, value }) => JSON.stringify([name, labels, value])).toSorted();
    expect(lines(renamed)).toEqual(lines(usual));
    expect(renamed.find(({ name }) => name === "expire_num_leases")?.host ?? "").toBe(host);
  });

  it("give the runbooks the same totals", async () => {
    expect(await readTotals(page(prefix, host), "n")).toEqual(await readTotals(page(), "n"));
  });

  it("are found by their default name and by their own", async () => {
    for (const name of ["vault_core_active", [prefix, host, "core_active"].filter(Boolean).join("_")])
      expect(await readMetricSamples(page(prefix, host), { name, labels: {} }, "n")).toContain(1);
  });
});
