import { describe, expect, it } from "@jest/globals";
import { isAcuteAlert } from "../../../src/diagnosis/evaluation/acute.ts";
import { createAddressMatcher } from "../../../src/features/secret-delivery/evaluation/addresses.ts";
import { DELIVERY_PROBLEMS } from "../../../src/features/secret-delivery/evaluation/fault.ts";
import { MAX_FAULTS } from "../../../src/features/secret-delivery/evaluation/fault.ts";
import { delivery } from "../../../src/features/secret-delivery/fact.ts";
import { readExternalSecrets } from "../../../src/features/secret-delivery/kubernetes/external-secrets.ts";
import { readSecretsOperator } from "../../../src/features/secret-delivery/kubernetes/secrets-operator.ts";
import { buildClusterState, evaluateSketch, NOW } from "../../diagnosis/cluster-state.ts";
import {
  condition,
  externalSecret,
  iso,
  leased,
  OPERATOR_DEFAULTS,
  OURS,
  ready,
  store,
  unhealthy,
  vso,
} from "./objects.ts";

const MINUTE = 60_000;
const EARLIER = NOW - 180 * MINUTE;
const [, STORE, SECRETS] = DELIVERY_PROBLEMS;
const OTHER = "https://vault.staging.svc:8200";
const [GOOD, BAD] = [ready(EARLIER), ready(EARLIER, "denied")];
const times = (length, make) => Array.from({ length }, (_, index) => make(index));

function contextOf(objects, events, at) {
  const listed = objects.map((each) => ({
    ...each,
    metadata: { ...each.metadata, uid: each.metadata.name, creationTimestamp: iso(EARLIER) },
  }));
  const readUnless = async (_, { grant: { resource } }) => ({
    metadata: {},
    items: resource === "events" ? events : listed.filter(({ kind }) => `${kind.toLowerCase()}s` === resource),
  });
  return { requests: { readUnless }, at, attempt: async (read) => await read };
}

/**
 * Runs one poll, from the Kubernetes objects to the problems. The first object's kind decides which tool is configured.
 */
async function poll(objects, { at = NOW, events = [], available = 1, unread = [], before, nodes, ...more } = {}) {
  const context = contextOf(objects, events, at);
  const tool = objects[0].kind.startsWith("Vault") ? "secretsOperator" : "externalSecrets";
  const read = await (tool === "secretsOperator" ? readSecretsOperator(context, "vso") : readExternalSecrets(context));
  const sync = {
    tool,
    controller: { kind: "Deployment", namespace: "vso", name: "operator" },
    deployment: { replicas: 1, available },
    objects: read,
    unread,
  };
  const source = { tools: [tool], addresses: [], namespace: "vault", latest: async () => ({ at, syncs: [sync] }) };
  const value = await delivery.read(
    { delivery: source, observation: buildClusterState({ at, nodes }), ...more },
    before,
  );
  const evaluation = evaluateSketch({ at, nodes, facts: { delivery: value } });
  const own = (list) => list.filter(({ name }) => DELIVERY_PROBLEMS.includes(name));
  const [found, unknown] = [evaluation.problems, evaluation.unknown].map((list) => own(list).map(({ name }) => name));
  return { at, value, found, unknown, first: own(evaluation.problems)[0], unchecked: evaluation.unchecked };
}

const event = (at, more = {}) => ({
  involvedObject: { uid: "app" },
  reason: "VaultClientError",
  message: "Code: 403",
  count: 5,
  lastTimestamp: new Date(at),
  ...more,
});

describe("an address of this cluster", () => {
  const matches = createAddressMatcher([OURS, "https://vault.example.org", "https://10.0.0.1:8200"]);

  it.each([
    "http://vault.vault:8200",
    " HTTPS://Vault-Active.vault.svc.cluster.local.:8200/ ",
    "vault.vault.svc:8200",
    "https://vault-1.vault-internal.vault.svc.corp:8200",
    "https://vault-0.vault-internal:8200",
    "http://vault:8200",
    "https://vault.example.org:443/v1",
  ])("is %s", (address) => {
    expect(matches(address, ["vault"])).toBe(true);
  });

  it.each([
    OTHER,
    "http://vault:8200",
    "http://vault-2.vault:8200",
    "https://vault.vault.example.org",
    "https://vault.example.org:8300",
    "https://10.0.0.2:8200",
    "",
    "{{ address }}",
  ])("is not %s", (address) => {
    expect(matches(address, ["shop"])).toBe(false);
  });
});

describe("External Secrets", () => {
  const stale = { ...GOOD, refreshTime: iso(EARLIER) };
  const fromStore = { secretStoreRef: {}, dataFrom: [{ sourceRef: { storeRef: { name: "own" } } }] };

  it.each([
    [
      "a broken store with 200 secrets",
      [store("vault", BAD), ...times(200, (n) => externalSecret(`shop/s${n}`, BAD))],
      [STORE],
    ],
    ["a store of the OpenBao provider", [store("shop/bao", BAD, OURS, "openBao")], [STORE]],
    [
      "another Vault's store and secret",
      [store("ours", GOOD), store("vault", BAD, OTHER), externalSecret("shop/app", BAD)],
      [],
    ],
    [
      "a secret with a store for each key",
      [store("vault", GOOD, OTHER), store("shop/own", GOOD), externalSecret("shop/app", BAD, fromStore)],
      [SECRETS],
    ],
    ["a secret whose store was deleted", [store("ours", GOOD), externalSecret("shop/app", BAD)], [SECRETS]],
    ["a secret that was never synced", [store("vault", GOOD), externalSecret("shop/app")], [SECRETS]],
    [
      "a Ready secret that is not refreshed",
      [store("vault", GOOD), externalSecret("shop/app", stale, { refreshInterval: "1h0m0s" })],
      [SECRETS],
    ],
  ])("evaluates %s", async (_, objects, found) => {
    expect(await poll(objects)).toMatchObject({ found, unknown: [] });
  });

  it.each([
    { refreshInterval: "0" },
    { refreshInterval: "1.5h" },
    { refreshPolicy: "OnChange" },
    { syncWindows: {} },
    { target: { immutable: true } },
  ])("expects no refresh yet with %j", async (spec) => {
    expect((await poll([store("vault", GOOD), externalSecret("shop/app", stale, spec)])).found).toEqual([]);
  });

  it.each([
    ["SecretDeleted", [SECRETS]],
    ["SecretMissing", [SECRETS]],
    ["ResourceDeleted", [SECRETS]],
    ["ResourceMissing", [SECRETS]],
    ["SecretSynced", []],
  ])("tells by the reason %s whether a Ready secret exists, also an immutable one", async (reason, found) => {
    const status = { refreshTime: iso(NOW), conditions: [{ ...condition("Ready", undefined, EARLIER), reason }] };

    for (const immutable of [false, true]) {
      const secret = externalSecret("shop/app", status, { target: { immutable } });
      expect((await poll([store("vault", GOOD), secret])).found).toEqual(found);
    }
  });

  it("stops at a list that never ends", async () => {
    const requests = { readUnless: async () => ({ items: [], metadata: { continue: "more" } }) };

    await expect(readExternalSecrets({ ...contextOf([], [], NOW), requests })).rejects.toThrow("10000");
  });
});

describe("the Vault Secrets Operator", () => {
  const failing = unhealthy(NOW, "Code: 403");
  const recovered = {
    conditions: [condition("SecretSynced", "Code: 403", EARLIER), condition("Healthy", undefined, NOW)],
  };

  it.each([
    ["conditions", vso("VaultStaticSecret", "shop/app", failing), [], "403"],
    ["only events", vso("VaultStaticSecret", "shop/app"), [event(NOW)], "403"],
    [
      "only an error",
      vso("VaultPKISecret", "shop/app", { valid: false, error: "K8sClientError" }),
      [],
      "K8sClientError",
    ],
    ["an expired certificate", vso("VaultPKISecret", "shop/app", { expiration: EARLIER / 1000 }), [], "certificate"],
    [
      "an expired lease",
      vso("VaultDynamicSecret", "shop/app", { ...recovered, ...leased(EARLIER, 3600) }),
      [],
      "lease",
    ],
  ])("finds a failing secret by %s", async (_, secret, events, text) => {
    expect((await poll([...OPERATOR_DEFAULTS, secret], { events })).first).toMatchObject({
      name: SECRETS,
      detail: expect.stringContaining(text),
    });
  });

  it.each([
    ["a condition and an event from before its recovery", recovered, event(NOW - MINUTE)],
    ["an old event", {}, event(NOW - 8 * MINUTE)],
    ["a single event", {}, event(NOW, { count: 1 })],
    ["a lease that is replaced", leased(NOW - MINUTE, 3600), event(NOW, { reason: "SecretLeaseRenewalError" })],
  ])("ignores %s", async (_, status, warning) => {
    expect(
      await poll([...OPERATOR_DEFAULTS, vso("VaultDynamicSecret", "shop/app", status)], { events: [warning] }),
    ).toMatchObject({ found: [], unknown: [] });
  });

  it.each([
    [{}, [SECRETS]],
    [{ vaultConnectionRef: "vso/default" }, [SECRETS]],
    [{ vaultConnectionRef: "default" }, []],
    [{ vaultAuthGlobalRef: { allowDefault: true } }, []],
  ])("follows the VaultAuth %j to its connection", async (spec, found) => {
    const objects = [
      ...OPERATOR_DEFAULTS,
      vso("VaultConnection", "shop/default", {}, { address: OTHER }),
      vso("VaultAuthGlobal", "vso/default", {}, { vaultConnectionRef: "shop/default" }),
      vso("VaultAuth", "shop/own", {}, spec),
      vso("VaultStaticSecret", "shop/app", failing, { vaultAuthRef: "own" }),
    ];

    expect((await poll(objects)).found).toEqual(found);
  });

  it("blames the connection alone, since it was first seen", async () => {
    const objects = (at) => [
      vso("VaultConnection", "vso/default", unhealthy(at, "x509", "VaultPing")),
      vso("VaultAuth", "vso/default", { valid: false }),
      vso("VaultStaticSecret", "shop/app", failing),
    ];

    const { value } = await poll(objects(NOW + MINUTE), { at: NOW + MINUTE, before: await poll(objects(NOW)) });

    expect(value.faults).toMatchObject([{ object: { kind: "VaultConnection" }, message: "x509", since: NOW }]);
  });

  it("keeps credentials, quoted values and markup out of a bounded message", async () => {
    const message = `parsing "hunter\\"2"\n\`x\` ${"long ".repeat(900)} postgres://app:hunter3@db hvs.${"hunter".repeat(5)} denied`;

    const { value } = await poll([...OPERATOR_DEFAULTS, vso("VaultStaticSecret", "shop/app", unhealthy(NOW, message))]);

    expect(value.faults[0]?.message).toMatch(/^[^`\n]{9,250}denied$/u);
    expect(JSON.stringify(value)).not.toContain("hunter");
  });
});

describe("the problems of secret delivery", () => {
  const denied = { reason: "denied", retryable: false, message: "403" };

  it("are unknown if no store points here, or the API server fails", async () => {
    const unknown = { found: [], unknown: [STORE, SECRETS] };

    expect(await poll([store("vault", BAD, OTHER)], { available: 0 })).toMatchObject(unknown);
    expect(await poll([store("vault", GOOD)], { unread: [{ ...denied, retryable: true }] })).toMatchObject(unknown);
  });

  it("do not trust Ready while the controller is stopped", async () => {
    expect(await poll([store("vault", GOOD)], { available: 0 })).toMatchObject({ found: [STORE], unknown: [SECRETS] });
  });

  it("resolve beside a lasting gap, which is named", async () => {
    const before = await poll([store("vault", BAD)]);

    expect(await poll([store("vault", GOOD)], { before, unread: [denied] })).toMatchObject({
      found: [],
      unknown: [],
      unchecked: [{ why: "403" }],
    });
  });

  it.each([
    ["its list is denied", [store("vault", GOOD)], [denied]],
    ["its store breaks", [store("vault", BAD), externalSecret("shop/app", BAD)], []],
    ["its store is deleted", [store("ours", GOOD), store("other", GOOD, OTHER), externalSecret("shop/app", BAD)], []],
  ])("do not resolve for a secret because %s", async (_, objects, unread) => {
    const failing = await poll([store("vault", GOOD), externalSecret("shop/app", BAD)]);
    const before = await poll(objects, { unread, before: await poll(objects, { unread, before: failing }) });

    expect(before.unknown).toEqual([SECRETS]);
    expect((await poll([store("vault", GOOD), externalSecret("shop/app", GOOD)], { before })).unknown).toEqual([]);
  });

  it.each([
    { nodes: { "vault-0": "closed", "vault-1": "closed", "vault-2": "closed" } },
    { hadOutage: true },
    { foundBefore: { "mount-failing auth/kubernetes/": NOW } },
  ])("wait for retries after Vault's own failure %j, unless they are older", async (outage) => {
    const objects = [store("vault", ready(NOW, "sealed"))];
    const before = await poll(objects, outage);

    expect(before.found).toEqual([]);
    expect(await poll(objects, { before, at: NOW + 9 * MINUTE })).toMatchObject({ found: [], unknown: [STORE] });
    expect((await poll(objects, { before, at: NOW + 11 * MINUTE })).first).toMatchObject({ name: STORE, since: NOW });
    expect((await poll([store("vault", BAD)], { before, at: NOW + MINUTE })).found).toEqual([STORE]);
  });

  it("keep the newest of many faults, in one finding", async () => {
    const { value, found, first } = await poll(
      times(100, (n) => store(`team-${n}/vault`, ready(EARLIER + n * MINUTE, "denied"))),
    );

    expect([value.faults.length, found, first.detail]).toEqual([
      MAX_FAULTS,
      [STORE],
      expect.stringContaining("team-99/"),
    ]);
  });

  it("open an incident only for the injector", () => {
    const alerts = ["VaultInjectorFailing", "VaultSecretStoreFailing", "VaultSecretsNotSynced"];

    expect(alerts.map((name) => isAcuteAlert({ name, severity: "warning", runbook: "clients-failing" }))).toEqual([
      true,
      false,
      false,
    ]);
  });
});
