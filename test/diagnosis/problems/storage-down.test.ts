import { expect, it } from "@jest/globals";
import { storageWaits as fact } from "../../../src/diagnosis/facts/storage-waits.ts";
import { toFailure } from "../../../src/lib/failure.ts";
import { hintFor } from "../../../src/server-log/hints.ts";
import { responseFailure } from "../../../src/vault/response-failure.ts";
import { evaluateSketch, NOW, buildClusterState, type NodeSketch, type Sketch } from "../cluster-state.ts";

function saying(error: string, statusCode = 500): NodeSketch {
  const call = { method: "GET", path: "sys/leader", nodeName: "node", address: "https://node:8200" } as const;
  const failure = responseFailure(call, { statusCode, headers: {}, text: "", body: { errors: [error] } });
  const refusal = { ...toFailure(failure), path: call.path, obstacle: undefined, internalError: failure.internalError };
  return { silence: "refuses-us", view: { refusals: [refusal] } };
}

const WAITING: NodeSketch = {
  silence: "silent",
  view: { refusals: [{ path: "sys/health", reason: "timeout", retryable: true, message: "", obstacle: undefined }] },
};
const REFUSED = saying("failed to connect to `user=vault database=vault`: connection refused");
const all = (node: NodeSketch) => ({ "vault-0": node, "vault-1": node, "vault-2": node });
const on = (storage: string | undefined) => ({ layout: { at: NOW, value: { storage } } });
const ofStorage = (sketch: Sketch) => evaluateSketch(sketch).problems.filter(({ name }) => name.includes("storage"));

it.each([
  ["PostgreSQL's error, with nothing remembered", REFUSED, undefined, true],
  ["any error of a storage that is known", saying("ProvisionedThroughputExceededException"), "dynamodb", true],
  ["the silence of frozen nodes", WAITING, "consul", false],
  ["the silence of all nodes on raft", WAITING, "raft", false],
  ["an unknown error of an unknown storage", saying("internal error"), undefined, false],
  ["a missing key", saying("no decryption key available for term 2"), "consul", false],
  ["a proxy's error", saying("bad gateway", 502), "consul", false],
])("reports whether %s is an outage", (_, node, storage, isOutage) => {
  expect(ofStorage({ nodes: all(node), last: on(storage) }).map(({ name }) => name)).toEqual(
    isOutage ? ["storage-down"] : [],
  );
});

it.each(['relation "locks" does not exist', "password authentication failed", "connection refused"])(
  "has the hint for %j as its advice",
  (error) => {
    const [{ helps }] = ofStorage({ nodes: all(saying(error)), last: on("postgresql") });

    expect(hintFor(`storage: ${error}`, [])).not.toBe("");
    expect(helps).toContain(hintFor(`storage: ${error}`, []));
  },
);

it("sees a storage hang behind a leader that responds from its cache", () => {
  const nodes = { ...all(WAITING), "vault-0": { seal: { storageType: "consul" } } };
  const storageWaits = { storage: "consul", nodes: ["vault-1", "vault-2"] };

  expect(evaluateSketch({ nodes, facts: { storageWaits } }).problems.map(({ name }) => name)).toEqual(["storage-down"]);
});

it.each([
  [true, ["no-standby", "slow-requests", "slow-storage"]],
  [false, ["no-standby", "storage-down"]],
])("blames no audit device for a storage whose late response arrives: %s", (isOnlySlow, expected) => {
  const nodes = { ...all(WAITING), "vault-0": { seal: { storageType: "consul" } } };
  const storageWaits = { storage: "consul", nodes: ["vault-1", "vault-2"], isOnlySlow };
  const { problems, consequences } = evaluateSketch({
    nodes,
    facts: { storageWaits, auditing: { leader: "vault-0", answer: "waits" } },
  });

  expect([...problems, ...consequences].map(({ name }) => name).toSorted()).toEqual(expected);
});

it.each([
  [2030, "slow-requests"],
  [40, "audit-device-blocks"],
])("takes a waiting request, while standbys read the lock in %d ms, for %s", async (leaderMs, name) => {
  const nodes = all({ seal: { storageType: "postgresql" } });
  const everyProbe = () => [{ state: "standby", healthMs: 30, leaderMs }];
  const storageWaits = await fact.read({ observation: buildClusterState({ nodes }), everyProbe }, undefined);
  const auditing = { leader: "vault-0", answer: "waits" };

  expect(evaluateSketch({ nodes, facts: { storageWaits, auditing } }).problems).toMatchObject([{ name }]);
});

it("names the one node that cannot use a storage which the others use", () => {
  const nodes = { ...all({ seal: { storageType: "postgresql" } }), "vault-2": REFUSED };

  expect(ofStorage({ nodes })).toMatchObject([{ name: "node-without-storage", node: "vault-2" }]);
});

it.each([
  "cannot parse postgres://vault:hunter2-canary@db:5432/vault",
  "failed to connect to `host=db password=hunter2-canary user=vault`",
  "failed to connect to `password='two hunter2-canary'`",
  'Get "http://consul:8500/v1/kv/vault/core/lock?token=hunter2-canary": EOF',
  `${"long ".repeat(35)}postgres://vault:hunter2-canary@db`,
])("quotes %j without its secret", (error) => {
  const [problem] = ofStorage({ nodes: all(saying(error)), last: on("postgresql") });

  expect(problem?.detail).toContain(error.slice(0, 12));
  expect(problem?.detail).not.toContain("hunter");
});
