import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { parse, stringify } from "yaml";
import { actions, checks } from "../../../src/actions/registry.ts";
import { loadRunbooks } from "../../../src/app/load-settings.ts";
import { kubernetesGrants } from "../../../src/cli/kubernetes-policy.ts";
import { Config } from "../../../src/config/schema.ts";
import type { Grant } from "../../../src/vocabulary/kubernetes-role.ts";
import { describeWith } from "../../support/real.ts";
import { SHIPPED_FILES, shippedFile } from "../../support/shipped-files.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { access, cluster, render, type Rendered } from "./render.ts";

type Rule = Readonly<Record<"apiGroups" | "resources" | "verbs", string[]>> & { readonly resourceNames?: string[] };

const spelled = ({ verb, apiGroup, resource, namespace = "", name = "" }: Omit<Grant, "verb"> & { verb: string }) =>
  `${verb} ${apiGroup}/${resource} ${namespace}/${name}`;

const distinct = (texts: readonly string[]): readonly string[] => [...new Set(texts)].sort();

/** What the Roles grant that are bound to the release's service account. */
function granted({ of }: Rendered): readonly string[] {
  const grants = ["Role", "ClusterRole"].flatMap(of).flatMap(({ kind, metadata: { name, namespace }, rules }) => {
    const bindings = of(`${kind}Binding`).filter(({ metadata }) => metadata.namespace === namespace);
    expect(bindings).toContainEqual(
      expect.objectContaining({
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind, name },
        subjects: [{ kind: "ServiceAccount", name: "sealwatch", namespace: "watch" }],
      }),
    );
    return (rules as Rule[]).flatMap(({ apiGroups, resources, verbs, resourceNames = [""] }) =>
      verbs.flatMap((verb) =>
        resourceNames.map((object) =>
          spelled({
            verb,
            apiGroup: apiGroups.join(),
            resource: resources.join(),
            namespace: namespace ?? "",
            name: object,
          }),
        ),
      ),
    );
  });
  return distinct(grants);
}

/** What sealwatch says that it needs, with the configuration and the runbooks that the pod would get. */
async function needed({ of }: Rendered): Promise<readonly string[]> {
  await using directory = await temporaryDirectory();
  const data = (name: string) => of("ConfigMap").find(({ metadata }) => metadata.name === name)?.data ?? {};
  const folder = join(directory.path, "runbooks");
  await mkdir(folder);
  for (const [name, text] of Object.entries(data("sealwatch-runbooks"))) await writeFile(join(folder, name), text);
  const config = Config.parse(
    parse(data("sealwatch")["config.yaml"]?.replace("/etc/sealwatch/runbooks", folder) ?? ""),
  );
  const { runbooks, findings } = await loadRunbooks({ config });
  expect(findings).toEqual([]);
  return distinct(config.clusters.flatMap(({ name }) => kubernetesGrants({ config, runbooks }, name)).map(spelled));
}

function runbook(id: string, steps: readonly object[], more: object = {}): Record<string, string> {
  const words = Object.fromEntries(
    ["meaning", "impact", "verify", "escalate", "rollback"].map((key) => [key, "Words."]),
  );
  const inputs = { cluster: { type: "cluster" }, node: { type: "node" } };
  const titled = steps.map((step, index) => ({ id: `step_${index}`, title: "A step", ...step }));
  return { [`${id}.yaml`]: stringify({ id, title: "Ours", ...words, inputs, steps: titled, ...more }) };
}

const shipped = (name: string) => readFileSync(shippedFile(name), "utf8");

const selfHealing = ["argocd", "flux-helm-release", "flux-kustomization", "operator"].map((kind) => ({
  kind,
  namespace: kind,
  name: "healer",
}));
const kubernetes = { namespace: "vault", statefulSet: "vault", selfHealing };
const restoreDrill = { pod: { namespace: "drills" } };
const secretDelivery = {
  injector: { namespace: "vault", deployment: "injector" },
  externalSecrets: { namespace: "eso", deployment: "eso" },
  secretsOperator: { namespace: "vso", deployment: "vso" },
};
const ofNode = { node: "${inputs.node}" };
const STEPS = [...checks.values(), ...actions.values()].flatMap((step) => (step.kubernetes?.length ? step.name : []));

const NESTED = runbook(
  "nested",
  [
    { wait: "kubernetes.pod", with: ofNode, until: "true", timeout: "1m" },
    { manual: "Look.", watch: { check: "kubernetes.host", with: ofNode, until: "true" } },
    { forEach: '["a"]', as: "each", steps: [{ id: "pause", title: "Pause", do: "kubernetes.pause-rollout" }] },
  ],
  { onCancel: { steps: [{ id: "healers", title: "Look", check: "kubernetes.self-healing" }] } },
);

const values = (clusters: readonly object[], runbooks: object = {}, more: object = {}) => ({
  config: { clusters, access },
  runbooks,
  ...more,
});

describeWith(["helm"], "the chart's Roles", () => {
  it.each([
    { name: "the shipped runbooks and one of yours", values: values([cluster({ kubernetes })], { extra: NESTED }) },
    {
      name: "clusters in several namespaces, with discovery, a CronJob, drills, secret delivery, and one read-only",
      values: values(
        [
          cluster({ kubernetes, restoreDrill, discovery: { type: "kubernetes", namespace: "vault" } }),
          cluster({ name: "hook", secretDelivery: { injector: { ...secretDelivery.injector, webhook: "hook" } } }),
          cluster({ name: "second", kubernetes: { namespace: "vault", statefulSet: "second" } }),
          cluster({
            name: "bao",
            kubernetes: { namespace: "bao", statefulSet: "openbao", readOnly: true },
            restoreDrill: { pod: { namespace: "bao-drills" } },
            backups: [{ name: "job", cronJob: { namespace: "bao", name: "snapshot" } }],
          }),
        ],
        { builtin: false, extra: NESTED },
      ),
    },
    ...[{ kubernetes }, { discovery: { type: "kubernetes", namespace: "vault" } }].map((pods) => ({
      name: `the zones of the pods of ${Object.keys(pods).join("")}`,
      values: {
        config: {
          clusters: [cluster(pods)],
          access,
          serverLogs: { pods: false },
          exporter: { hardening: { kubernetesNodes: true } },
        },
        runbooks: { builtin: false, extra: runbook("plain", [{ manual: "Look." }]) },
      },
    })),
    {
      name: "a runbook of yours that includes a shipped one",
      values: values([cluster({ kubernetes })], {
        builtin: false,
        extra: runbook("ours", [
          { include: "sealed-node", with: ofNode },
          { check: "kubernetes.volumes", with: ofNode },
        ]),
      }),
    },
    {
      name: "an extension with a part and a stop condition, beside a part that nothing uses",
      values: values([cluster({ kubernetes })], {
        builtin: false,
        extra: {
          "sealed-node.yaml": "extends: sealed-node\nadd: { before-unseal: [{ use: ours }] }",
          "ours.part.yaml": stringify({
            steps: [
              {
                id: "ours",
                stop: { check: "kubernetes.self-healing", when: "result.active.size() > 0", say: "No." },
                steps: [{ id: "pause", do: "kubernetes.pause-rollout" }],
              },
            ],
          }),
          "unused.part.yaml": "steps: [{ id: down, do: kubernetes.scale-to-zero }]",
        },
      }),
    },
    {
      name: "a block of yours that recovers from faults, with several stops and a goal",
      values: values([cluster({ kubernetes })], {
        builtin: false,
        extra: runbook(
          "ours",
          [
            {
              title: undefined,
              onFault: { include: "recover-cluster" },
              stop: [
                { id: "healed", check: "kubernetes.self-healing", when: "result.active.size() > 0", say: "No." },
                { id: "down", check: "vault.cluster-nodes", when: "result.unreachable_nodes.size() > 0", say: "No." },
              ],
              steps: [{ id: "look", manual: "Look." }],
            },
          ],
          {
            goal: [
              {
                check: "kubernetes.stateful-set",
                expect: "result.pods > 0",
                shows: { yes: "Up.", no: "no pod runs." },
              },
            ],
          },
        ),
      }),
    },
    {
      name: "a section of yours that does more than the shipped one",
      values: values([cluster({ kubernetes })], {
        builtin: false,
        extra: {
          "high-latency.yaml": shipped("high-latency.yaml"),
          "high-latency.host.part.yaml": shipped("high-latency.host.part.yaml").replace(
            /^steps:\n/mu,
            "$&  - { id: ours, check: kubernetes.self-healing }\n",
          ),
        },
      }),
    },
    {
      name: "your copy of a runbook that uses shipped sections",
      values: values([cluster({ kubernetes })], {
        builtin: false,
        extra: { "emergency-seal.yaml": shipped("emergency-seal.yaml") },
      }),
    },
    {
      name: "shipped runbooks that yours replace",
      values: values([cluster({ kubernetes })], {
        extra: {
          ...runbook("emergency-seal", [{ check: "kubernetes.volumes", with: ofNode }]),
          ...runbook("reopen-after-seal", [{ check: "kubernetes.volumes", with: ofNode }]),
        },
      }),
    },
    {
      name: "a drill that takes its image from the StatefulSet",
      values: values([cluster({ kubernetes, restoreDrill })], { builtin: false }),
    },
    {
      name: "a large StatefulSet with its own claim template and ordinals",
      values: values([
        cluster({
          kubernetes: { ...kubernetes, dataVolume: "raft" },
          expectedNodes: 12,
          nodes: [
            { name: "vault-40", address: "https://a.example" },
            { name: "b", pod: "vault-41", address: "https://b.example" },
            { name: "machine", address: "https://c.example" },
          ],
        }),
      ]),
    },
    { name: "secret delivery alone", values: values([cluster({ secretDelivery })], { builtin: false }) },
  ])("grant exactly what sealwatch needs for $name", async (row) => {
    const release = await render(row.values);

    expect(granted(release)).toEqual(await needed(release));
    expect(granted(release)).not.toEqual([]);
    expect(release.of("Deployment")).toMatchObject([
      { spec: { template: { spec: { automountServiceAccountToken: true } } } },
    ]);
  });

  it("are the same for copies of all shipped files, which Helm's stricter YAML parser must read", async () => {
    const extra = Object.fromEntries(SHIPPED_FILES.map((name) => [name, shipped(name)]));

    const copied = await render(values([cluster({ kubernetes })], { builtin: false, extra }));

    expect(granted(copied)).toEqual(granted(await render(values([cluster({ kubernetes })]))));
  });

  it("have no verb that changes anything in a read-only installation, whatever the runbooks do", async () => {
    const readOnly = cluster({ kubernetes: { ...kubernetes, readOnly: true }, restoreDrill });

    const release = await render(values([readOnly], {}, { rbac: { extraSteps: STEPS } }));

    expect(distinct(granted(release).map((grant) => grant.split(" ")[0] ?? ""))).toEqual(["get", "list"]);
    expect(release.of("ValidatingAdmissionPolicy")).toEqual([]);
  });

  it("stay within namespaces when the ClusterRole and the admission policy are switched off", async () => {
    const all = values([cluster({ kubernetes })], { extra: NESTED });
    const off = { ...all, rbac: { clusterRole: false }, admissionPolicy: { enabled: false } };
    const [whole, narrow] = await Promise.all([render(all), render(off)]);

    expect(granted(whole).filter((grant) => !granted(narrow).includes(grant))).toEqual(["get /nodes /"]);
    expect(narrow.all.filter(({ metadata }) => metadata.namespace === undefined)).toEqual([]);
  });

  it("are not made, and no token is mounted, when a kubeconfig says as whom", async () => {
    const elsewhere = cluster({
      kubernetes: { ...kubernetes, kubeconfigFile: "/kubeconfig" },
      restoreDrill,
      secretDelivery: { ...secretDelivery, kubeconfigFile: "/kubeconfig" },
    });

    const release = await render(values([elsewhere], { extra: NESTED }));

    expect(granted(release)).toEqual([]);
    expect(release.of("Deployment")).toMatchObject([
      { spec: { template: { spec: { automountServiceAccountToken: false } } } },
    ]);
  });

  it("grant rbac.extraSteps for runbooks on a volume, over which those of the values win", async () => {
    const runbooks = { builtin: false, directories: ["/git/runbooks"] };

    const release = await render(
      values([cluster({ kubernetes })], runbooks, { rbac: { extraSteps: ["kubernetes.logs"] } }),
    );

    expect(granted(release)).toContain("get /pods/log vault/vault-0");
    expect(release.text).toMatch(/directories:\s+- \/etc\/sealwatch\/runbooks\s+directory: \/git\/runbooks/u);
  });

  it.each([
    {
      name: "a step that does not exist",
      more: { rbac: { extraSteps: ["kubernetes.pods"] } },
      says: "known: kubernetes.",
    },
    {
      name: "a runbook that is no YAML",
      more: { runbooks: { extra: { "ours.yaml": "[" } } },
      says: "runbooks.extra.ours.yaml",
    },
  ])("cannot be made of $name", async ({ more, says }) => {
    await expect(render(values([cluster({ kubernetes })], {}, more))).rejects.toThrow(says);
  });
});
