import { describe, expect, it } from "@jest/globals";
import type { Values } from "../../../src/actions/action.ts";
import { checks } from "../../../src/actions/registry.ts";
import type { ActionServices, Series } from "../../../src/actions/services.ts";
import { contextOf, settle } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";
import { createFakeKubernetes, type FakeKubernetes } from "../fake-kubernetes.ts";

const NODE = { node: "vault-2" };
const NOW = 7_200_000;

async function read(name: string, input: Values, given: FakeKubernetes = {}, services: ActionServices = {}) {
  const { workload } = createFakeKubernetes(given);
  const context = contextOf(createFakeCluster(["active", "standby", "standby"]));
  const fixture = { ...context, clock: { now: () => NOW }, services: { workload: () => workload, ...services } };
  return await checks.get(`kubernetes.${name}`)?.read(fixture, input);
}

describe("kubernetes.access", () => {
  it("never fails, and acts only where it is configured, reachable and not read-only", async () => {
    const none = { workload: () => undefined };
    expect(await read("access", {})).toMatchObject({ configured: true, reads: true, acts: true });
    expect(await read("access", {}, {}, none)).toMatchObject({ configured: false, reads: false, acts: false });
    expect(await read("access", {}, { settings: { readOnly: true } })).toMatchObject({ reads: true, acts: false });
    expect(await read("access", {}, { isApiUp: false })).toMatchObject({
      configured: true,
      acts: false,
      namespace: "secrets",
      summary: expect.stringContaining("ECONNREFUSED"),
    });
    expect(await settle(read("pod", NODE, {}, none))).toMatchObject({
      message: expect.stringContaining("set clusters[].kubernetes"),
    });
  });
});

describe("kubernetes.pod", () => {
  it("takes any name of the StatefulSet's pods, because discovery knows no pod without an address", async () => {
    expect(await read("pod", { node: "server-7" })).toMatchObject({
      found: false,
      summary: "There is no pod server-7",
    });
    expect(await settle(read("pod", { node: "postgres-0" }))).toMatchObject({ reason: "not-found" });
  });
});

describe("kubernetes.logs", () => {
  const TOKEN = "hvs.CAESIcanaryCanaryCanary0123456789";
  const log = [
    "\u001B[31m[ERROR]\u001B[0m core: cannot unseal",
    `[INFO] Root Token: ${TOKEN}`,
    "[WARN] cannot reach postgres://vault:canary-password@db:5432/app",
    "-----BEGIN EC PRIVATE KEY-----",
    "canary+key",
    "-----END EC PRIVATE KEY-----",
    "",
    `[error] ${"long ".repeat(100)}${TOKEN}`,
  ];

  it("counts the lines and shows none if the team keeps logs out of Slack", async () => {
    const result = await read("logs", NODE, { log }, { hidesLogs: true });
    expect(result).toMatchObject({ count: 5 });
    expect(JSON.stringify(result)).not.toMatch(/cannot/u);
  });

  it("can leave out audit records, which would displace the server's error", async () => {
    const error = "[ERROR] core: cannot unseal";
    const mixed = { log: [error, '{"auth":{"policies":["sealwatch"]},"request":{"path":"sys/metrics"}}'] };
    const input = { ...NODE, pattern: "seal", lines: 1 };
    expect(await read("logs", { ...input, audit: false }, mixed)).toMatchObject({ count: 1, lines: [error] });
    expect(await read("logs", input, mixed)).toMatchObject({ count: 2 });
  });

  it("shows no secret, no colour and no endless line", async () => {
    const result = await read("logs", NODE, { log });
    expect(JSON.stringify(result)).not.toMatch(/canary/iu);
    expect(result).toMatchObject({
      count: 5,
      lines: [
        "[ERROR] core: cannot unseal",
        "[INFO] Root Token: <redacted Vault token>",
        "[WARN] cannot reach postgres://vault:<redacted>@db:5432/app",
        "<redacted private key>",
        expect.stringMatching(/^.{399}…$/u),
      ],
    });
  });

  it("keeps the last lines that contain one of the texts, which are no regular expressions", async () => {
    expect(await read("logs", { ...NODE, pattern: "[ERROR]|[warn]", lines: 2 }, { log })).toMatchObject({
      count: 3,
      lines: [expect.stringContaining("[WARN]"), expect.stringContaining("[error]")],
    });
  });

  it("does not reveal whether a secret contains the pattern", async () => {
    expect(await read("logs", { ...NODE, pattern: "hvs.CAES" }, { log })).toMatchObject({ found: true, count: 0 });
  });
});

describe("kubernetes.events", () => {
  const warning = { kind: "Pod", isWarning: true, count: 1, message: "" };
  const events = [
    { ...warning, at: NOW - 5000, reason: "BackOff", count: 4, message: "Back-off restarting\nfailed container" },
    { ...warning, at: NOW - 90_000, reason: "FailedMount", message: "no volume" },
    { ...warning, at: NOW - 1000, reason: "Pulled", isWarning: false },
    { ...warning, at: 0, reason: "Old" },
    { ...warning, at: NOW, reason: "OfAServiceWithThatName", kind: "Service" },
  ];

  it("gives the last hour's warnings, oldest first, each on one line", async () => {
    expect(await read("events", NODE, { events })).toEqual({
      count: 2,
      reasons: ["FailedMount", "BackOff"],
      lines: [
        "1m 30s ago, Pod FailedMount: no volume",
        "5s ago, Pod BackOff (4 times): Back-off restarting failed container",
      ],
    });
    expect(await read("events", { ...NODE, since: "3h", warnings: false }, { events })).toMatchObject({ count: 4 });
  });
});

describe("kubernetes.volumes", () => {
  const withSeries = (...values: readonly number[]): ActionServices => {
    const series = values.map((value): Series => ({ labels: {}, points: [[0, value]] }));
    return { prometheus: { query: async () => series, queryRange: async () => [] } };
  };

  it.each([
    { values: [91.26], use: "91.3 % full" },
    { values: [], use: "use unknown" },
    { values: [10, 95], use: "use unknown" },
    { values: [Number.NaN], use: "use unknown" },
  ])("says $use when Prometheus returns $values", async ({ values, use }) => {
    expect(await read("volumes", NODE, {}, withSeries(...values))).toMatchObject({
      data_name: "data-server-2",
      words: [`data-server-2: Bound, 10Gi, ${use}`],
    });
  });
});

describe("kubernetes.stateful-set", () => {
  it.each([
    ["registry.example:5000/vault:1.21.4-ent", "1.21.4-ent"],
    ["vault:2.0.1@sha256:abc", "2.0.1"],
    ["vault@sha256:abc", ""],
    ["registry.example:5000/vault", ""],
  ])("finds in %s the tag '%s', and names the outdated nodes", async (image, tag) => {
    const outdated = ["vault-0", "vault-1", "vault-2"];
    expect(await read("stateful-set", {}, { image })).toMatchObject({ tag, outdated_names: outdated });
  });

  it.each([
    ["2.7.2", "2.7.2"],
    ["v2.7.2-ubi", "2.7.2"],
    ["1.21.4-ent", "1.21.4+ent"],
    ["1.21.4-ent.hsm-ubi", "1.21.4+ent.hsm"],
    ["2.1.0-rc1", "2.1.0-rc1"],
    ["1.21", ""],
    ["latest", ""],
  ])("reads the tag %s as the version '%s'", async (tag, version) => {
    expect(await read("stateful-set", {}, { image: `vault:${tag}` })).toMatchObject({ version });
  });
});

describe("kubernetes.host", () => {
  it("calls a host unknown that it may not read, and never well", async () => {
    expect(await read("host", NODE, { denied: ["get nodes"] })).toMatchObject({ known: false, ready: false });
    expect(await read("host", NODE, { stranded: ["server-2"] })).toMatchObject({ ready: false, troubles: ["silent"] });
  });
});

describe("kubernetes.self-healing", () => {
  it("names a manager that is not configured", async () => {
    expect(await read("self-healing", {}, { managers: ["Argo CD", "Flux"] })).toEqual({
      active: ["Argo CD's Application argocd/vault"],
      stopped: [],
      unconfigured: ["Flux"],
    });
  });
});
