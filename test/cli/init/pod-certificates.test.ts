import type { PeerCertificate } from "node:tls";
import { expect, it } from "@jest/globals";
import { configurationOf } from "../../../src/cli/init/configuration.ts";
import { makePlan } from "../../../src/cli/init/plan.ts";
import { checkNodeName } from "../../../src/vault/server-name.ts";

/** The name that sealwatch expects of vault-2, after `init` saw these names at vault-0. */
function expectedName(certificateNames: readonly string[]): string {
  const pods = { statefulSet: "vault", namespace: "ops", isPlainHttp: false };
  const cluster = { product: "vault", version: "", clusterId: "", clusterName: "prod", telemetry: "on" } as const;
  const plan = makePlan({ ...cluster, tls: {}, nodes: [], size: 3, pods, certificateNames }, { helm: "watch" }, false);
  const discovery = configurationOf(plan).clusters[0]?.discovery;
  return discovery?.type === "kubernetes" ? (discovery.serverName ?? "").replace("{pod}", "vault-2") : "";
}

it.each([
  "*.vault-internal",
  "*.vault-internal.ops.svc.cluster.local",
  "vault-0.vault-internal.ops.svc",
  "vault-active.ops.svc",
  "*.ops.svc",
  "vault",
])("expects a name that another pod has, if certificates are issued for %s", (name) => {
  const certificate = { subjectaltname: `DNS:${name.replace("vault-0", "vault-2")}` } as PeerCertificate;

  expect(checkNodeName(expectedName(["localhost", "127.0.0.1", name]), certificate)).toBeUndefined();
});

it("prefers the pod's own name to a Service's, and ignores that of an Ingress", () => {
  expect(expectedName(["vault.ops.svc", "*.vault-internal.ops.svc"])).toBe("vault-2.vault-internal.ops.svc");
  expect(expectedName(["vault.example.org"])).toBe("vault-2.vault-internal");
});
