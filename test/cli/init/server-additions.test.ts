import { expect, it } from "@jest/globals";
import { configurationOf } from "../../../src/cli/init/configuration.ts";
import { makePlan } from "../../../src/cli/init/plan.ts";
import { serverAdditions } from "../../../src/cli/init/server-additions.ts";

const NODE = { name: "vault-0", address: "https://10.0.0.1:8200" };
const COMPLETE = {
  product: "vault",
  version: "1.21.4",
  clusterId: "id",
  clusterName: "prod",
  tls: {},
  nodes: [NODE],
  size: 1,
  pods: undefined,
  telemetry: { state: "on", hasClusterName: true },
  audit: { names: ["file"], path: "/var/log/audit.log", isPrivate: true, hasStdout: false },
};
const NO_AUDIT = { audit: { names: [], path: undefined, isPrivate: false, hasStdout: false } };
const BAO = { product: "openbao", version: "2.7.0" };
const PODS = { pods: { statefulSet: "vault", namespace: "vault", isPlainHttp: true } };

function local(uid: number) {
  const files = { log: { file: "/var/log/my vault.log" }, auditLog: { file: "/var/log/audit.log" } };
  return { localServers: new Map([["vault-0", { folder: "/", uid, files, isLogPrivate: true }]]) };
}

function planned(found: object, answers: object = {}) {
  const plan = makePlan({ ...COMPLETE, ...found }, answers, false);
  const text = serverAdditions(plan);
  return {
    text,
    hcl: text?.match(/^[^#\n].*/gmu) ?? [],
    commands: text?.match(/(?<=^# {6}).*/gmu) ?? [],
    auditLog: configurationOf(plan).clusters[0].nodes?.[0].auditLog?.file,
  };
}

it.each([
  ["a complete cluster", {}, {}],
  ["a private file of the same user", local(process.getuid()), {}],
  ["a private file and a shipper that runs as root", {}, { logShipper: "fluent-bit" }],
  ["audit devices that the token may not list", { audit: undefined }, {}],
  ["pods that audit to stdout", { ...PODS, audit: { ...COMPLETE.audit, hasStdout: true } }, { helm: "watch" }],
])("has nothing for %s", (_name, found, answers) => {
  expect(planned(found, answers).text).toBeUndefined();
});

it("asks for no restart if Vault lacks only an audit device", () => {
  const { text, hcl, commands } = planned(NO_AUDIT);

  expect(hcl).toEqual([]);
  expect(text).not.toContain("Restart");
  expect(commands).toEqual([
    "install -d -o vault -m 0750 /var/log/vault-audit",
    "vault audit enable -path=sealwatch file file_path=/var/log/vault-audit/sealwatch.log mode=0640",
  ]);
});

it("declares OpenBao's device in its configuration, from the version that has such blocks", () => {
  expect(planned({ ...NO_AUDIT, ...BAO })).toMatchObject({
    hcl: ['audit "file" "sealwatch" {', expect.stringContaining("/var/log/openbao-audit/"), "}"],
    commands: [expect.stringMatching(/^install /u)],
  });
  expect(planned({ ...NO_AUDIT, ...BAO, version: "2.2.0" }).commands[1]).toMatch(/^bao audit enable /u);
});

it("lets pods audit to stdout, under a name that is free", () => {
  const audit = { ...COMPLETE.audit, names: ["sealwatch"] };

  expect(planned({ ...PODS, audit }, { helm: "watch" }).commands).toEqual([
    "vault audit enable -path=sealwatch-2 file file_path=stdout",
  ]);
});

it("opens the logs of another user's server to sealwatch, and follows the new device", () => {
  const uid = process.getuid() + 1;

  expect(planned(local(uid))).toMatchObject({
    commands: [
      "groupadd --system --force sealwatch",
      `install -d -o ${uid} -g sealwatch -m 2750 /var/log/vault-audit`,
      "chgrp sealwatch '/var/log/my vault.log' && chmod g+r '/var/log/my vault.log'",
      expect.stringContaining("file_path=/var/log/vault-audit/sealwatch.log"),
    ],
    auditLog: "/var/log/vault-audit/sealwatch.log",
  });
});

it.each([
  ["missing", 1],
  ["misconfigured", 0],
  ["unknown", 0],
])("never adds a second telemetry block: %s", (state, blocks) => {
  const { text, hcl } = planned({ telemetry: { state, hasClusterName: true } });

  expect(text).toContain("prometheus_retention_time");
  expect(hcl).toHaveLength(blocks);
});
