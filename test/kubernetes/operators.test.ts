import { describe, expect, it } from "@jest/globals";
import type { V1Container, V1PodSpec } from "@kubernetes/client-node";
import { dataVolumeOf, ownerOf, unsealerOf } from "../../src/kubernetes/recognise.ts";
import { operatorNotes, setOwnerVersion } from "../../src/vocabulary/kubernetes-operators.ts";

const server: V1Container = { name: "vault", env: [{ name: "AUTO_UNSEAL_KEY" }] };
const helper = { name: "helper", image: "mirror.example.org/a:1" };
const unsealing = { ...helper, command: ["bank-vaults", "unseal", "--init"] };
const location = { namespace: "ns", statefulSet: "vault" };

describe("a StatefulSet that an operator runs", () => {
  it.each<[string, string, Partial<V1PodSpec>]>([
    ["a renamed container with a mirrored image", "helper", { containers: [unsealing] }],
    ["a native sidecar", "helper", { initContainers: [{ ...unsealing, restartPolicy: "Always" }] }],
    ["an image's entry point", "helper", { containers: [{ ...helper, image: "a/vault-unsealer" }] }],
    ["a mounted script", "helper", { containers: [{ ...helper, env: [{ name: "UNSEAL_KEY_1" }] }] }],
    [
      "a hook",
      "helper",
      { containers: [{ ...helper, lifecycle: { postStart: { exec: { command: ["/unseal.sh"] } } } }] },
    ],
    ["an init container, which ends before the server starts", "", { initContainers: [unsealing] }],
    ["Bank-Vaults with a KMS seal", "", { containers: [{ ...unsealing, args: ["--auto"] }] }],
    ["a script that only waits", "", { containers: [{ ...helper, args: ["wait-until-unsealed"] }] }],
  ])("with %s has the unsealer '%s'", (_, expected, { containers = [], initContainers = [] }) => {
    expect(unsealerOf({ containers: [server, ...containers], initContainers }, server)).toBe(expected);
  });

  it.each([
    [{ controller: true }, "safe.example.org/prod"],
    [{ controller: false }, ""],
    [{ controller: true, name: "a; rm b" }, "OWNER"],
  ])("with the reference %j has the owner '%s'", (given, expected) => {
    const reference = { apiVersion: "example.org/v1", kind: "Safe", name: "prod", uid: "1", ...given };
    expect(ownerOf({ ownerReferences: [reference] })).toBe(expected);
  });

  it.each<[string, Record<string, string>, string]>([
    ["data", { "vault-raft": "/vault/file", audit: "/vault/audit" }, "vault-raft"],
    ["data", { audit: "/vault/file" }, "data"],
    ["data", { other: "/mnt" }, "data"],
    ["data", { one: "/vault/file", two: "/vault/data" }, "data"],
    ["chosen", { "vault-raft": "/vault/file" }, "chosen"],
  ])("configured with %s and mounting %j has its data on %s", (configured, mounts, expected) => {
    const volumeMounts = Object.entries(mounts).map(([name, mountPath]) => ({ name, mountPath }));
    expect(dataVolumeOf(configured, Object.keys(mounts), { name: "vault", volumeMounts })).toBe(expected);
  });

  it.each([
    ["mirror:5000/vault:1.20.1-ubi@sha256:ab", "1.21.4", "mirror:5000/vault:1.21.4-ubi"],
    ["mirror:5000/vault@sha256:ab", "1.21.4", "mirror:5000/vault:1.21.4"],
    ["vault:1.20.1-ent.hsm", "1.21.4+ent.hsm", "vault:1.21.4-ent.hsm"],
  ])("goes from %s to %s as %s", (image, version, expected) => {
    const target = { ...location, image, owner: "vault.vault.banzaicloud.com/vault" };
    expect(setOwnerVersion(target, version)).toContain(`"${expected}"`);
  });

  it.each([
    ["", "kubectl scale statefulset -n ns vault --replicas=0", 0],
    ["safe.example.org/a", "kubectl scale statefulset -n ns vault --replicas=0", 1],
    ["safe.example.org/a", "kubectl scale statefulset -n ns vault --replicas=3", 0],
    ["safe.example.org/a", "kubectl delete pod vault-0 -n ns", 0],
    ["openbaocluster.openbao.org/a", "kubectl delete pod vault-0 -n ns", 1],
  ])("owned by '%s' gives `%s` %i note(s)", (owner, command, count) => {
    expect(operatorNotes([command], { ...location, owner })).toHaveLength(count);
  });
});
