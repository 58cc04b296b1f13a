import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { parseAllDocuments, stringify } from "yaml";
import { checkKubernetes } from "../../../src/cli/doctor/kubernetes.ts";
import { settingsOf } from "../../support/program/settings.ts";
import { createFakeKubernetes, type FakeKubernetes } from "../../actions/fake-kubernetes.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";

const nodes = [{ name: "vault-0", address: "http://127.0.0.1:1" }];
const KUBERNETES = { namespace: "secrets", statefulSet: "server" };

async function withConfig<T>(cluster: object, use: (file: string) => Promise<T>, sections = {}): Promise<T> {
  await using directory = await temporaryDirectory();
  const file = join(directory.path, "sealwatch.yaml");
  await writeFile(file, stringify({ clusters: [{ name: "prod", nodes, ...cluster }], ...sections }));
  return await use(file);
}

describe("sealwatch doctor, with kubernetes", () => {
  const settings = withConfig({ kubernetes: KUBERNETES }, async (file) => await settingsOf(file, {}));

  it.each<[string, string, FakeKubernetes]>([
    ["ok", "the Role permits all", {}],
    [
      "problem",
      "lacks `create` of `pods/eviction` server-0 in namespace secrets",
      { denied: ["create pods/eviction"] },
    ],
    ["ok", "the Role permits all", { denied: ["create pods/eviction"], settings: { readOnly: true } }],
    ["warning", "lacks `get` of `nodes`", { denied: ["get nodes"] }],
    ["problem", "ECONNREFUSED", { isApiUp: false }],
    ["problem", "its pod is none of the StatefulSet server", { settings: { pods: new Map() } }],
    ["problem", 'no claim template "raft"', { settings: { dataVolume: "raft" } }],
    ["warning", "deletes its data", { deletesClaimsWhenScaled: true }],
    ["warning", "Flux may start the pods again", { managers: ["Flux"], settings: { selfHealing: [] } }],
  ])("says %s: %s", async (level, seen, given) => {
    const verdicts = await checkKubernetes(createFakeKubernetes(given).workload, ["vault-0"], await settings);
    expect(verdicts).toMatchObject([{ level, seen: expect.stringContaining(seen) }]);
  });
});

describe("sealwatch policy kubernetes", () => {
  type Role = { readonly kind: string; readonly rules: readonly { readonly verbs: readonly string[] }[] };
  const rolesFor = async (cluster: object, sections = {}): Promise<readonly Role[]> => {
    const print = async (file: string) => await call(["policy", "kubernetes", "--config", file]);
    const { out } = await withConfig(cluster, print, sections);
    return parseAllDocuments(out).map((document) => document.toJS() as Role);
  };

  it("prints no Role for a cluster outside Kubernetes", async () => {
    expect(await rolesFor({})).toEqual([]);
  });

  it("grants discovery the pods and their logs, and only list and watch if pod logs are off", async () => {
    const cluster = { discovery: { type: "kubernetes", namespace: "vault" } };
    expect(await rolesFor(cluster)).toMatchObject([
      {
        metadata: { namespace: "vault" },
        rules: [
          { resources: ["pods"], verbs: ["get", "list", "watch"] },
          { resources: ["pods/log"], verbs: ["get"] },
        ],
      },
    ]);
    expect(await rolesFor(cluster, { serverLogs: { pods: false } })).toMatchObject([
      { metadata: { namespace: "vault" }, rules: [{ resources: ["pods"], verbs: ["list", "watch"] }] },
    ]);
  });

  it("lets sealwatch scale the one StatefulSet, and change nothing with readOnly", async () => {
    const rules = async (kubernetes: object) => (await rolesFor({ kubernetes })).flatMap((role) => role.rules);
    expect(await rules(KUBERNETES)).toContainEqual({
      apiGroups: ["apps"],
      resources: ["statefulsets/scale"],
      resourceNames: ["server"],
      verbs: ["patch"],
    });
    const reading = await rules({ ...KUBERNETES, readOnly: true });
    expect(new Set(reading.flatMap(({ verbs }) => verbs))).toEqual(new Set(["get", "list"]));
  });
});
