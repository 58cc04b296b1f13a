import { describe, expect, it } from "@jest/globals";
import { evaluateCluster, type ClusterMemory } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { withoutLogs } from "../../../src/diagnosis/logs/without-logs.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { hintFor } from "../../../src/server-log/hints.ts";
import { logged, started, summarize } from "../../server-log/samples.ts";
import { buildClusterState, member, NOW, type Sketch } from "../cluster-state.ts";
import { surfaces, where } from "../surfaces.ts";

const HOUR = 3_600_000;
const NAMES = ["vault-0", "vault-1", "vault-2"];
const MEMBERS = [member("vault-0"), member("vault-1"), member("vault-2", { address: "vault-2:9301" })];
const LAGGING = MEMBERS.map((each) =>
  each.id === "vault-2" ? { ...each, healthy: false, lastContactMs: 60_000 } : each,
);

const unsealed = (at: number) => logged(at, "INFO", "core: vault is unsealed");
const sealed = (at: number) => logged(at, "INFO", "core: marked as sealed");
const RUNNING = [...started(NOW - HOUR), unsealed(NOW - HOUR + 5000)];
const STOPPED = (at: number) => ["==> Vault shutdown triggered", sealed(at)];

function repeated(message: string, { from = NOW - 30_000, to = NOW, everyMs = 2000, level = "ERROR" } = {}) {
  return Array.from({ length: (to - from) / everyMs }, (_, index) => logged(from + index * everyMs, level, message));
}

const LEADERLESS = { state: "standby", leader: { leaderAddress: "" }, health: { heartbeatAgeMs: undefined } } as const;
const NO_LEADER = Object.fromEntries(NAMES.map((name) => [name, LEADERLESS]));
const SEALED = { "vault-2": { state: "sealed" } } as const;
const CLOSED = { "vault-2": "closed" } as const;

type Logs = Record<string, readonly string[]>;

type PollOptions = { members?: typeof MEMBERS; at?: number; before?: ClusterMemory };

function poll(nodes: Sketch["nodes"], logs: Logs, { members = MEMBERS, at = NOW, before }: PollOptions = {}) {
  const summaries = NAMES.map(
    (name) => [name, { source: "file", summary: summarize(logs[name] ?? RUNNING, at) }] as const,
  );
  const last = { members: { value: members, at: at - 60_000 }, ...before?.last };
  const state = buildClusterState({ nodes, at, last, facts: nodes === NO_LEADER ? {} : { members } });
  const { evaluation, memory } = evaluateCluster(
    PROBLEMS,
    { ...state, logs: { nodes: new Map(summaries), hints: [] } },
    before,
  );
  const view = buildStatusView(evaluation);
  return { evaluation, view, next: view.next, memory, standing: evaluation.logs.standing.map(({ node }) => node) };
}

const DENIED = 'core: failed to acquire lock: error="Unexpected response code: 403 (Permission denied)"';
const FULL = 'storage.raft: failed to append to logs: error="write /data/raft/raft.db: no space left on device"';
const UNKNOWN = 'core: an error that no list has: error="nor its cause"';
const toPeer = (error: string) =>
  `storage.raft: failed to appendEntries to: peer="{Voter vault-2 vault-2:9301}" error="${error}"`;

describe("the next step is the fix of an error", () => {
  it("that all nodes repeat while none leads, with its hint and without a wait", () => {
    const lines = [...RUNNING, ...repeated(DENIED, { everyMs: 10_000 })];
    const { next } = poll(NO_LEADER, Object.fromEntries(NAMES.map((name) => [name, lines])));

    expect(next).toMatchObject({ step: "fix", following: "wait", nodes: NAMES, command: "" });
    expect(next.advice).toContain(hintFor(next.logQuotes[0].text, []));
    expect(next.logQuotes).toMatchObject([{ hint: expect.stringContaining("storage stanza") }]);
  });

  it.each([
    ["has a hint", FULL],
    ["is in no list", UNKNOWN],
  ])("that an unhealthy standby repeats, and that %s", (_title, message) => {
    const { next } = poll({}, { "vault-2": [...RUNNING, ...repeated(message)] }, { members: LAGGING });

    expect(next).toMatchObject({ step: "fix", nodes: ["vault-2"], command: "" });
    expect(next.advice).not.toMatch(/\blog\b|8201/u);
  });

  it("that a node logged just before it sealed itself, with the unseal after it", () => {
    const lines = [...RUNNING, logged(NOW - 10 * 60_000, "ERROR", UNKNOWN), sealed(NOW - 10 * 60_000 + 3)];

    expect(poll(SEALED, { "vault-2": lines }).next).toMatchObject({
      step: "fix",
      following: "unseal",
      where: expect.stringMatching(/^Only then /u),
      command: expect.stringContaining("operator unseal"),
    });
  });

  it.each([
    ["first if two nodes have it", ["vault-1", "vault-2"], "fix"],
    ["after a start if one has it, and is quoted all the same", ["vault-2"], "start"],
  ])("%s", (_title, failing, step) => {
    const lines = [...RUNNING, logged(NOW - 9003, "ERROR", UNKNOWN), sealed(NOW - 9000)];
    const nodes = { "vault-0": "closed", ...Object.fromEntries(failing.map((name) => [name, { state: "sealed" }])) };
    const logs = {
      "vault-0": [...RUNNING, ...STOPPED(NOW - 20_000)],
      ...Object.fromEntries(failing.map((name) => [name, lines])),
    };
    const { next } = poll(nodes, logs);

    expect(next.step).toBe(step);
    expect(next.logQuotes.map(({ text }) => text).join()).toContain("no list has");
  });

  it("that a standby logged once, if the leader keeps complaining about that standby", () => {
    const taken = 'core.cluster-listener.tcp: error starting listener: error="bind: address already in use"';
    const own = [...started(NOW - 60_000), logged(NOW - 50_000, "ERROR", taken), unsealed(NOW - 49_998)];
    const complaints = [...RUNNING, ...repeated(toPeer("tls: first record does not look like a TLS handshake"))];
    const { next } = poll({}, { "vault-0": complaints, "vault-2": own }, { members: LAGGING });

    expect(next.logQuotes[0].node).toBe("vault-2");
    expect(next.advice).toContain(hintFor(taken, []));
    expect(poll({}, { "vault-2": own }, { members: LAGGING }).standing).toEqual([]);
  });

  it("about a peer that runs but refuses connections, with a hint that a stopped peer does not get", () => {
    const logs = { "vault-0": [...RUNNING, ...repeated(toPeer("dial tcp: connect: connection refused"))] };

    expect(poll({}, logs, { members: LAGGING }).next.advice).toContain("cluster_addr");
    expect(JSON.stringify(poll(CLOSED, logs, { members: LAGGING }).view)).not.toContain("cluster_addr");
  });

  it("that the leader logs about a standby, which is filed under that standby", () => {
    const lines = [...RUNNING, ...repeated(toPeer("remote error: tls: unrecognized name"))];
    const { next } = poll({}, { "vault-0": lines }, { members: LAGGING });

    expect(next).toMatchObject({ step: "fix", nodes: ["vault-2"], logQuotes: [{ node: "vault-0" }] });
    expect(next.advice).toContain("9301");
  });

  it("that a node logged once as it was unsealed, if it has given up since", () => {
    const warning = logged(NOW - 60_000, "WARN", "storage.raft: not part of stable configuration, aborting election");
    const lines = [...started(NOW - 70_000), warning, unsealed(NOW - 60_000 + 1)];

    expect(poll(NO_LEADER, { "vault-1": lines }).next).toMatchObject({ step: "fix", nodes: ["vault-1"] });
    expect(poll({}, { "vault-2": lines }, { members: LAGGING }).standing).toEqual([]);
  });

  it.each([
    ["a shutdown", STOPPED(NOW - 35_000)],
    ["SIGKILL", [logged(NOW - 31_000, "INFO", 'proxy environment: http_proxy=""')]],
  ])("that a new process repeats behind a closed port after %s, and never a start", (_title, end) => {
    const present = repeated('storage migration check error: error="code: 403 (ACL not found)"', { level: "WARN" });
    const old = repeated(DENIED, { from: NOW - 60_000, to: NOW - 36_000 });
    const { next, view } = poll(CLOSED, { "vault-2": [...RUNNING, ...old, ...end, ...present] });

    expect(next).toMatchObject({ step: "fix", following: "restart" });
    expect(next.logQuotes[0].text).toContain("ACL not found");
    expect(next.logQuotes.filter(({ caption }) => caption.includes("keeps logging"))).toHaveLength(1);
    expect(view.problems.find(({ name }) => name === "stopped-node").says).toContain("is running");
  });

  it("that ends a start, although its file is dated just before the line above it", () => {
    const lines = [
      ...RUNNING,
      logged(NOW + 4, "INFO", "proxy environment"),
      "error initializing storage: invalid database",
    ];

    expect(poll(CLOSED, { "vault-2": lines }).next).toMatchObject({ step: "start", following: "start" });
  });

  it("and a reader who may not see the quote is sent to the log", () => {
    const { view } = poll({}, { "vault-2": [...RUNNING, ...repeated(UNKNOWN)] }, { members: LAGGING });

    expect(withoutLogs(view).next.advice).toContain("log of vault-2");
    expect(JSON.stringify(withoutLogs(view))).not.toContain("no list has");
  });
});

it("every surface gives the same fix, with its hint once and no command that reads the log", async () => {
  const lines = [...RUNNING, logged(NOW - 9010, "ERROR", FULL), sealed(NOW - 9000)];
  const { evaluation, next } = poll(SEALED, { "vault-2": lines }, { members: LAGGING });
  const texts = await surfaces(evaluation);
  const { json: _json, assistant: _assistant, ...screens } = texts;

  expect(where(texts, (text) => !text.includes(next.title) || !text.includes(next.command))).toEqual([]);
  expect(where(screens, (text) => text.split(next.logQuotes[0].hint).length !== 2)).toEqual([]);
  expect(where(texts, (text) => text.includes("journalctl"))).toEqual([]);
});

describe("no error stands", () => {
  const JOIN = 'core: failed to get raft challenge: leader_addr=https://vault-1:8200 error="dial tcp: no such host"';

  it.each([
    [
      "that ended before the node was unsealed",
      SEALED,
      [
        ...started(NOW - 60_000),
        ...repeated(JOIN, { from: NOW - 60_000, to: NOW - 40_000 }),
        unsealed(NOW - 38_000),
        sealed(NOW - 9000),
      ],
    ],
    ["that the seal itself has caused", SEALED, [...RUNNING, sealed(NOW - 9000), logged(NOW - 8990, "ERROR", UNKNOWN)]],
    [
      "that is about a mount",
      SEALED,
      [...RUNNING, logged(NOW - 9100, "ERROR", "secrets.database.x: failed: error=EOF"), sealed(NOW - 9000)],
    ],
    [
      "that a joining node logs while it waits for key shares",
      SEALED,
      [
        ...started(NOW - 40_000),
        ...repeated('core: failed to retry join raft cluster: retry=2s err="waiting for unseal keys to be supplied"'),
      ],
    ],
    ["that came up to an orderly stop", CLOSED, [...RUNNING, ...repeated(UNKNOWN), ...STOPPED(NOW)]],
    [
      "that a step-down caused, and later the seal",
      SEALED,
      [...RUNNING, logged(NOW - 40_000, "ERROR", UNKNOWN), sealed(NOW - 9000), logged(NOW - 8990, "ERROR", UNKNOWN)],
    ],
    ["that came only twice", {}, [...RUNNING, ...repeated(UNKNOWN, { from: NOW - 20_000, everyMs: 10_000 })]],
    [
      "about forwarding, which fails after every change of leader",
      {},
      [
        ...RUNNING,
        ...repeated('core: error during forwarded RPC request: error="x509: certificate is valid for a, not b"'),
      ],
    ],
    ["that came up to SIGKILL", CLOSED, [...RUNNING, ...repeated(UNKNOWN)]],
    ["that has stopped repeating", {}, [...RUNNING, ...repeated(UNKNOWN, { from: NOW - 90_000, to: NOW - 30_000 })]],
    [
      "that is raft's warning about an election",
      {},
      [...RUNNING, ...repeated("storage.raft: failed to get previous log: error=gone", { level: "WARN" })],
    ],
  ])("%s", (_title, nodes, lines) => {
    expect(poll(nodes, { "vault-2": lines }, { members: LAGGING }).standing).toEqual([]);
  });

  it("and an error from before the unseal is not even quoted", () => {
    const joins = repeated(JOIN, { from: NOW - 60_000, to: NOW - 40_000 });
    const lines = [...started(NOW - 60_000), ...joins, unsealed(NOW - 38_000), ...repeated(FULL)];

    expect(poll({}, { "vault-2": lines }, { members: LAGGING }).next.logQuotes).toHaveLength(1);
  });

  it.each([
    ["is down", CLOSED, RUNNING],
    ["is sealed", SEALED, RUNNING],
    ["has just come back", {}, [...started(NOW - 9000), unsealed(NOW - 3000)]],
  ])("about a peer that %s", (_title, nodes, own) => {
    const logs = { "vault-0": [...RUNNING, ...repeated(toPeer("dial tcp: connection refused"))], "vault-2": own };

    expect(poll(nodes, logs, { members: LAGGING }).standing).toEqual([]);
  });

  it.each([CLOSED, SEALED])("about a peer that was %j, and answers before its log says so", (nodes) => {
    const refused = (to: number) => ({ "vault-0": [...RUNNING, ...repeated(toPeer("connection refused"), { to })] });
    const { memory: before } = poll(nodes, refused(NOW - 2000), { members: LAGGING, at: NOW - 2000 });
    const back = poll({}, refused(NOW), { members: LAGGING, before });
    const later = poll({}, refused(NOW + 10_000), { members: LAGGING, at: NOW + 10_000, before: back.memory });

    expect([back.standing, later.standing]).toEqual([[], ["vault-2"]]);
  });

  describe("that the node also logged while it was healthy", () => {
    const lines = [...RUNNING, ...repeated(UNKNOWN, { from: NOW - HOUR / 2, everyMs: 10_000 })];
    const afterPolls = (secondsAgo: readonly number[]) => {
      let before: ClusterMemory | undefined;
      for (const seconds of secondsAgo) before = poll({}, {}, { at: NOW - seconds * 1000, before }).memory;
      return poll({}, { "vault-2": lines }, { members: LAGGING, before }).standing;
    };

    it("if polls saw it healthy for a while", () => {
      expect(afterPolls([60, 15])).toEqual([]);
    });

    it.each([[[]], [[15]], [[1000, 900]]])("unless it was seen so only at %j seconds ago", (secondsAgo) => {
      expect(afterPolls(secondsAgo)).toEqual(["vault-2"]);
    });
  });
});
