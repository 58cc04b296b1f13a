import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { parse, stringify } from "yaml";
import { alertmanagerFile } from "../../../src/cli/init/monitoring.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

const RECEIVERS = ["pager", "chat", "db"];
const CONDITIONS = [
  {},
  { matchers: ['severity = "info"'] },
  { matchers: ['team != "db"'] },
  { matchers: ['runbook =~ ".+"', 'severity !~ "info"'] },
  { match: { team: "db" } },
  { match_re: { severity: "warning|critical" } },
];
const FOREIGN = [
  ["severity=info"],
  ["severity=critical", "team=db", "runbook=disk-full"],
  ["severity=info", "runbook=https://wiki.example/db"],
  ["severity=warning", "vault_cluster=prod"],
];
const OWN = ["severity=info", "runbook=diagnose", "vault_cluster=prod"];

function routes(depth: number): fc.Arbitrary<object[]> {
  const settings = { receiver: fc.constantFrom(...RECEIVERS), continue: fc.boolean() };
  const rest = fc.record(
    { ...settings, routes: depth > 0 ? routes(depth - 1) : fc.constant([]) },
    { requiredKeys: [] },
  );
  const route = fc.tuple(fc.constantFrom(...CONDITIONS), rest).map(([condition, more]) => ({ ...condition, ...more }));
  return fc.array(route, { maxLength: 3 });
}

function configuration(children: readonly object[], names = RECEIVERS): string {
  return stringify({ route: { receiver: "pager", routes: children }, receivers: names.map((name) => ({ name })) });
}

async function receiversOf(file: string, labels: readonly string[]): Promise<string> {
  const args = ["config", "routes", "test", `--config.file=${file}`, ...labels];
  return (await promisify(execFile)(requireBinary("amtool"), args)).stdout.trim();
}

describeWith(["amtool"], "sealwatch's routes in an existing route tree", () => {
  it("leave the receivers of other alerts unchanged, from init and from the example", async () => {
    await using directory = await temporaryDirectory();
    const save = async (name: string, text: string): Promise<string> => {
      await writeFile(join(directory.path, name), text);
      return join(directory.path, name);
    };
    const example: object[] = parse(await readFile("alerts/alertmanager.example.yaml", "utf8")).route.routes;
    await fc.assert(
      fc.property(routes(2), async (tree) => {
        const original = await save("original.yml", configuration(tree));
        const { text, warning } = await alertmanagerFile({ target: "127.0.0.1:9410" }, original);
        const merged = await save("merged.yml", text);
        const pasted = [...example.slice(0, 2), ...tree, ...example.slice(-1)];
        const copied = await save("copied.yml", configuration(pasted, [...RECEIVERS, "sealwatch"]));
        for (const labels of FOREIGN) {
          const before = await receiversOf(original, labels);
          expect([await receiversOf(merged, labels), await receiversOf(copied, labels)]).toEqual([before, before]);
        }
        const expected = `sealwatch,${await receiversOf(original, OWN)}`;
        expect([expected, ...(warning ? [`${expected},pager`] : [])]).toContain(await receiversOf(merged, OWN));
      }),
      { numRuns: 40, examples: [[[{ matchers: ['severity = "info"'], receiver: "chat", continue: true }]]] },
    );
  }, 300_000);
});
