import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { selects } from "../../../../src/vocabulary/label-selector.ts";
import { nodeCommand } from "../../../../src/vocabulary/node-command.ts";
import { describeWith } from "../../../support/real.ts";
import { runKubectl } from "./kubectl.ts";
import { startKubernetesDrill } from "./on-kubernetes.ts";
import { EMERGENCY_COMMANDS, fillIn } from "./printed-commands.ts";

jest.setTimeout(400_000);

const SERVICES = "/api/v1/namespaces/vault/services";
const MAINTENANCE = "openbao.org/maintenance";

/** The test's kubelet serves neither `exec` nor `logs`. */
const LINES = EMERGENCY_COMMANDS.filter((template) => /^kubectl (?!exec|logs)/u.test(template)).map((template) =>
  fillIn(template, { NAME: "clients", NUMBER: "1" })
    .replaceAll(/\$\{k8s\.maintenance_annotation\}/gu, MAINTENANCE)
    .replaceAll(/\$\{k8s\.\w+\}/gu, "vault")
    .replaceAll(/\$\{set\.\w+\}/gu, "1")
    .replaceAll(/\$\{[^}]+\}/gu, "vault-0"),
);

const CONTEXT = { product: "openbao" };
const FUNCTION_LINES = [
  nodeCommand("deletePod", ["vault-0"], CONTEXT),
  ...["0", "1"].map((replicas) => nodeCommand("scale", [], CONTEXT, replicas)),
].map((line) => fillIn(line, { NAMESPACE: "vault", STATEFUL_SET: "vault" }));

describeWith(
  ["openbao", "openssl", "kube-apiserver", "etcd", "kubectl"],
  "OpenBao: the emergency runbooks' kubectl commands",
  () => {
    it("close and reopen a Service, replace a pod, and scale without losing the claim", async () => {
      await using fixture = await startKubernetesDrill(
        { nodes: 1 },
        { runbooks: ["emergency-seal"], pods: { whenScaled: "Delete" } },
      );
      const { api, pods } = fixture;
      const lines = [...LINES, ...FUNCTION_LINES];
      const left = new Set(lines);
      const run = async (part: string): Promise<string> => {
        const line = [...left, ...lines].find((each) => each.includes(part)) ?? "";
        left.delete(line);
        return await runKubectl(fixture, line);
      };
      const before = await pods.read();
      const [{ metadata: pod }] = before.pods;
      const spec = { selector: before.set.spec.selector.matchLabels, ports: [{ port: 8200 }] };
      await api.admin("POST", SERVICES, { metadata: { name: "clients" }, spec });
      const routesToPod = async () =>
        selects({ matchLabels: (await api.admin("GET", `${SERVICES}/clients`)).spec.selector }, pod.labels);
      const annotations = async () => (await api.admin("GET", `${SERVICES}/clients`)).metadata.annotations;

      expect(await run("services,networkpolicies")).toContain("clients");
      await run("annotate --overwrite");
      expect([await routesToPod(), await annotations()]).toEqual([false, { [MAINTENANCE]: "true" }]);
      await run(":null");
      await run(`${MAINTENANCE}-`);
      expect([await routesToPod(), await annotations()]).toEqual([true, undefined]);

      await run('"closed"');
      expect(await run("get services")).toContain("incident=closed");
      expect(await routesToPod()).toBe(false);
      await run(":null");
      expect(await routesToPod()).toBe(true);

      await runKubectl(fixture, "kubectl create deployment operator -n default --image=operator");
      expect(await run("get deployments")).toContain("operator");

      for (const part of ["get pods", "describe pod"]) expect(await run(part)).toContain("vault-0");
      await run("delete pod");
      expect((await pods.read()).pods[0]?.metadata.uid).not.toBe(pod.uid);

      await run("--replicas=0");
      await waitFor("the pod gone", async () => (await pods.read()).pods.length === 0 || undefined);
      await run("Retain");
      await run("--replicas=1");
      expect(await pods.read()).toMatchObject({
        set: { spec: { replicas: 1 } },
        claims: [{ metadata: { uid: before.claims[0]?.metadata.uid } }],
      });
      expect([...left]).toEqual([]);
    });
  },
);
