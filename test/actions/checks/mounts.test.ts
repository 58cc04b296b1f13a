import { describe, expect, it } from "@jest/globals";
import { mounts } from "../../../src/actions/checks/mounts.ts";
import { differences, own } from "../../runbook/assembly/folder.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const entry = (type: string, version?: string, sha256 = "") => ({
  type,
  running_plugin_version: version,
  running_sha256: sha256,
});

describe("vault.mounts", () => {
  it("distinguishes a plugin that did not load from an external one without a version, and from a server that does not say", async () => {
    const fake = createFakeCluster(["active", "standby", "standby"]);
    fake.answers.set("sys/mounts", {
      data: { "kv/": entry("kv", "v2.7.2+builtin.bao"), "aws/": entry("aws", "", "ab12"), "old/": entry("pki") },
    });
    fake.answers.set("sys/auth", { data: { "staff/": entry("ldap", ""), "token/": entry("token", "") } });
    expect(await mounts.read(contextOf(fake), {})).toMatchObject({
      loaded: 3,
      failed: ["auth/staff/"],
      unchecked: expect.arrayContaining(["old/"]),
    });
  });
});

describe("the checks around an upgrade", () => {
  const LDAP = { mount: "ldap" };

  it.each([
    ["2.7.0-beta1", { faults: [LDAP] }, ["needs an external plugin for auth/ldap/"]],
    ["3.0.0", { seal: "pkcs11" }, ["does not start with the pkcs11 seal"]],
    ["2.7.2", { seal: "transit" }, ["Found nothing in use"]],
    ["2.6.3", { faults: [LDAP] }, ["Does not apply"]],
    ["2.8.0", { version: "2.7.2", seal: "awskms" }, ["Does not apply"]],
    ["2.7.2", { product: "vault", faults: [LDAP] }, ["Does not apply"]],
    ["2.7.2", { seal: "awskms", sealSays: "shamir" }, ["Not checked: the type of auto-unseal."]],
    ["2.7.2", { namespaces: { team: "sealed" } }, ["mounts loaded. Not checked: team/sys/mounts"]],
    [
      "2.7.2",
      { faults: [LDAP, { deny: "reading" }] },
      ["removed. Not checked: sys/mounts, sys/auth", "cannot read the mounts. Not checked"],
    ],
  ])("to %s with %j", async (target, cluster, says) => {
    const files = own(
      `steps: [{ id: a, check: vault.removed-features, with: { target: ${target} } }, { id: b, check: vault.mounts }]`,
    );
    expect(
      await differences(files, { cluster: { version: "2.6.2", ...cluster }, expect: { outcome: "resolved", says } }),
    ).toEqual([]);
  });
});
