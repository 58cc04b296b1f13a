import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { parseDocument } from "yaml";
import { hostCalls } from "../../src/cli/doctor/rules/hosts.ts";
import type { ClusterExam } from "../../src/cli/doctor/examine.ts";
import { loadConfig } from "../../src/config/load.ts";
import { diskReaders } from "../../src/config/readers.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { siteOf } from "../../src/vocabulary/site.ts";

/** Loads an example with other values at some paths. Undefined removes a key. */
async function load(changes: Readonly<Record<string, unknown>> = {}, example = "ssh") {
  const document = parseDocument(
    await readFile(join(packageRoot, `docs/examples/hosts-${example}/sealwatch.yaml`), "utf8"),
  );
  for (const [path, value] of Object.entries(changes))
    if (value === undefined) document.deleteIn(path.split("."));
    else document.setIn(path.split("."), value);
  const readers = { ...diskReaders, readText: async () => document.toString() };
  return await loadConfig({ file: "/etc/sealwatch.yaml", env: {}, readers });
}

async function clusterOf(changes: Readonly<Record<string, unknown>>) {
  const loading = await load(changes);
  if (!loading.ok) throw new Error(JSON.stringify(loading.findings));
  return loading.config.clusters[0];
}

const HTTP = { method: "POST", url: "https://jobs.example/run/{node}" };

describe("a cluster's calls for its hosts", () => {
  it.each(["ssh", "ansible"])("are valid in the example for %s", async (example) => {
    expect(await load({}, example)).toMatchObject({ ok: true });
  });

  it.each<[string, Record<string, unknown>, string]>([
    ["a name that is not declared", { "clusters.0.calls.stop": "stop-vualt" }, "stop-vault"],
    ["an installation that nothing verifies", { "clusters.0.calls.verify": undefined }, "verify"],
    ["a stop that needs no approval", { "calls.0.danger": "reading" }, "reading"],
    ["a verification that may change something", { "calls.4.danger": "reversible" }, "reading"],
    ["a call that ignores the node", { "calls.1.program.argv": ["/bin/true"] }, "{node}"],
    ["an installation that ignores the version", { "calls.3.program.argv": ["/bin/true", "{node}"] }, "{version}"],
    ["an input that no runbook gives", { "calls.0.inputs": { why: { type: "bool" } } }, "why"],
    ["a restart by a job without a proof", { "calls.2.program": undefined, "calls.2.http": HTTP }, "proof"],
    [
      "a request to Vault",
      { "calls.1.program": undefined, "calls.1.request": { method: "PUT", path: "a/{node}" } },
      "request",
    ],
    [
      "a cluster on Kubernetes",
      { "clusters.0.kubernetes": { namespace: "vault", statefulSet: "vault" } },
      "kubernetes",
    ],
  ])("are refused with %s", async (_what, changes, named) => {
    const loading = await load(changes);

    expect(loading.ok ? [] : loading.findings).toContainEqual(
      expect.objectContaining({ rule: "invalid-host-call", message: expect.stringContaining(named) }),
    );
  });

  it("reach no run of a read-only cluster", async () => {
    expect(siteOf(await clusterOf({}))?.calls).toMatchObject({ stop: "stop-vault" });
    expect(siteOf(await clusterOf({ "clusters.0.readOnly": true }))?.calls).toBeUndefined();
  });

  it.each<[Record<string, unknown>, readonly string[]]>([
    [{ "clusters.0.calls": undefined }, []],
    [{}, ["ok"]],
    [{ "clusters.0.calls.start": undefined }, ["ok", "warning"]],
    [{ "clusters.0.readOnly": true }, ["warning"]],
  ])("are reported by doctor after %j", async (changes, levels) => {
    const verdicts = hostCalls.evaluate({ config: await clusterOf(changes) } as ClusterExam);

    expect(verdicts.map(({ level }) => level)).toEqual(levels);
  });
});
