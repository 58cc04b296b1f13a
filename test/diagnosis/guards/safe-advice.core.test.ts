import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { objectToInstruction } from "../../../src/diagnosis/guards/instructions.ts";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { fill } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { certificate, evaluateSketch, member, NOW, buildClusterState } from "../cluster-state.ts";

/** The remedies that a text advises, recognised by its wording alone. The most dangerous first. */
const ORDERS = {
  wipe: /\b(?:wipe|empty (?:its|their|the)|data aside)\b/iu,
  restart: /(?:^|[.?:;,] |\b(?:then|and|or) )(?:restart|reboot)\b|\bfinish the upgrade/iu,
  stop: /SIGKILL|\bkill\b|\bend (?:its|the) process|\bshut\b|\bstop (?:it|them|that one|every node|the (?:others|node|server)|\{node\}|vault-)/iu,
  join: /\blet a node join\b/iu,
  start:
    /\bbring (?:it back|them back|back the node)|reattach|(?:^|[.?:;,] |\b(?:then|and|or) )start (?!the runbook)/iu,
  unseal: /continue unsealing|(?:^|[.?:;,] |\b(?:then|and|or) )unseal|holders enter/iu,
  remove: /\bremoves? (?:it|them|\{node\}|vault-\d)/iu,
  "step-down": /step.down|fail over to/iu,
  sighup: /SIGHUP/u,
};

function ordersIn(text) {
  const instructions = text.replaceAll(/Do not [^.]*\./gu, "").replace(/Bring vault-.* back first\./u, "");
  return Object.keys(ORDERS).filter((kind) => ORDERS[kind].test(instructions));
}

describe.each(PROBLEMS)("the advice on $name", (problem) => {
  it("declares each remedy that it orders", () => {
    const rest = problem.orders.reduce((left, { text }) => left.replace(text, ""), problem.helps);

    expect(ordersIn(rest)).toEqual([]);
    expect(problem.orders.map(({ orders }) => orders)).toEqual(problem.orders.map(({ text }) => ordersIn(text)[0]));
  });

  it("is not withheld by its own prohibitions, or those of its consequences", () => {
    const present = PROBLEMS.filter(({ name }) => name === problem.name || problem.explains?.includes(name)).map(
      (each) => ({ ...each, needs: [], find: () => [{ node: "vault-1" }] }),
    );
    const { problems, setup } = evaluateCluster(present, buildClusterState(), undefined).evaluation;

    expect(problems.find(({ name }) => name === problem.name).helps).toBe(
      fill(problem.helps, { cluster: "prod", node: "vault-1", setup }),
    );
  });
});

const NAMES = ["vault-0", "vault-1", "vault-2"];
const KEY = { name: "k", condition: "disabled", says: "It is disabled.", command: undefined };
const disabledKey = { kmsKeys: { keys: [KEY], unread: undefined } };
const blocked = { auditing: { leader: "vault-0", answer: "never" } };
const lacksKey = { view: { refusals: [{ path: "sys/leader", message: "no decryption key available for term 3" }] } };
const sealOf = (node) => ({ operations: { seals: [{ run: "run-1", by: "alice", at: NOW, node }], lifted: [] } });
const HANGS = { nodes: { "vault-0": "silent" } };

const helpsOf = (name, sketch) => evaluateSketch(sketch).problems.find((found) => found.name === name).helps;

describe("advice that would do harm", () => {
  it.each([
    [
      "hanging-leader",
      { ...HANGS, facts: disabledKey },
      "Do not stop vault-0 now: a node that restarts now cannot unseal.",
    ],
    [
      "hanging-leader",
      { nodes: { "vault-0": "silent", "vault-2": { state: "sealed" } } },
      "Do not stop vault-0 now: prod would have no quorum, because vault-2 is sealed. Bring vault-2 back first.",
    ],
    [
      "stale-node",
      {
        nodes: { "vault-3": { health: { hasVaultOnlyKeys: false } } },
        facts: { ...disabledKey, members: NAMES.map((name) => member(name)) },
      },
      "Take vault-3 out of the load balancer at once. Do not stop vault-3 now: a node that restarts now cannot unseal.",
    ],
    [
      "certificate-ends-soon",
      { nodes: { "vault-0": { view: { certificate: certificate({ notAfter: NOW + 1000 }) } } }, facts: blocked },
      expect.stringMatching(/^Renew it, .* Do not send SIGHUP to vault-0 now: .* No restart is needed\.$/u),
    ],
  ])("gives way to the reason: %s", (name, sketch, helps) => {
    expect(helpsOf(name, sketch)).toEqual(helps);
  });

  it("stands when nothing else forbids it", () => {
    expect(helpsOf("hanging-leader", HANGS)).toContain("SIGKILL");
    expect(helpsOf("audit-device-blocks", { facts: blocked })).toContain("SIGKILL");
  });

  it("is the named exception to the ban that its own consequence sets", () => {
    const members = [member("vault-0"), ...NAMES.slice(1).map((name) => member(name, { healthy: false }))];
    const progress = { nodes: {} };
    const view = buildStatusView(
      evaluateSketch({ nodes: { "vault-1": lacksKey, "vault-2": lacksKey }, facts: { members, progress } }),
    );

    expect(view.problems.map(({ helps }) => helps.slice(0, 15))).toEqual(["Restart vault-1", "Restart vault-2"]);
    expect(view.doNot.join(" ")).toContain("Do not restart another node except vault-");
  });
});

const NODE = fc.constantFrom(
  {},
  {},
  {},
  "silent",
  "closed",
  "unreached",
  lacksKey,
  { state: "sealed" },
  { state: "removed" },
  { version: "2.2.1" },
  { health: { haConnectionHealthy: false } },
  { view: { certificate: certificate({ notAfter: NOW + 1000 }) } },
);

const FACTS = fc.subarray([
  disabledKey,
  blocked,
  { auditing: { leader: "vault-0", answer: "refused" } },
  { keyService: { leader: "vault-0", isUsable: false } },
  { license: { isTerminated: true } },
  { writes: { leader: "vault-0", waitingSince: NOW - 60_000, begun: 5, begunAtLastEnd: 1 } },
  { members: NAMES.map((name) => member(name)) },
  { members: NAMES.map((name) => member(name, { healthy: name !== "vault-2" })), progress: { nodes: {} } },
  sealOf("vault-2"),
]);

const CLUSTER_STATE = fc.tuple(fc.tuple(NODE, NODE, NODE), FACTS, fc.nat(3)).map(([nodes, facts, most]) => ({
  nodes: Object.fromEntries(NAMES.map((name, index) => [name, nodes[index]])),
  facts: Object.assign({}, ...facts.slice(-most - 1), ...facts.slice(0, most % 2)),
}));

const BANNED_AS = { wipe: "restart", stop: "restart" };

/**
 * Returns the displayed instructions that another displayed problem forbids, or that would leave fewer than two
 * unsealed nodes.
 */
function contradictions({ problems, nodes }) {
  const open = nodes.filter(({ status }) => status?.state === "active" || status?.state === "standby");
  return problems.flatMap((found) => {
    const [kind] = ordersIn(found.helps);
    const remedy = BANNED_AS[kind] ?? kind;
    const hits = (other) =>
      other.forbidsAt === "every-node" ||
      other.node === undefined ||
      (found.node !== undefined && (other.node === found.node) !== (other.forbidsAt === "others"));
    const isOpen = found.node === undefined || open.some(({ name }) => name === found.node);
    const banning = problems
      .filter((other) => other.name !== found.name && other.forbids.some((ban) => ban.remedy === remedy))
      .filter((other) => hits(other) && (isOpen || other.exempt?.includes(found.node) !== true));
    const left = open.filter(({ name }) => name !== found.node).length - Number(found.node === undefined);
    const harms = [
      ...banning.map(({ name }) => name),
      ...(remedy === "restart" && isOpen && left < 2 && nodes.some(isUnavailable) ? ["the quorum"] : []),
    ];
    return harms.map((harm) => `${found.name} orders ${kind} against ${harm}`);
  });
}

const isUnavailable = ({ contact, status }) => contact === "closed" || status?.state === "sealed";

describe("in any cluster state", () => {
  it("no advice orders what another problem forbids, or what costs the quorum", async () => {
    const kinds = new Set();
    await fc.assert(
      fc.property(CLUSTER_STATE, (sketch) => {
        const evaluation = evaluateSketch(sketch);
        for (const { helps, isWithheld } of evaluation.problems)
          kinds.add(isWithheld === true ? "withheld" : ordersIn(helps)[0]);

        expect(contradictions(evaluation)).toEqual([]);
      }),
      { seed: 62, numRuns: 3000 },
    );

    expect([...kinds]).toEqual(expect.arrayContaining(["withheld", "stop", "restart", "wipe", "unseal", "sighup"]));
  });
});

describe("an accepted outage", () => {
  const objection = (sketch, instructions) =>
    objectToInstruction(evaluateSketch(sketch), { nodes: ["vault-0"], outage: true, begun: false, ...instructions });
  const DOWN = { nodes: Object.fromEntries(NAMES.map((name) => [name, "closed"])) };

  it.each(["stop", "restart"])("waives the quorum for a %s, and nothing else", (kind) => {
    expect(objection({ nodes: { "vault-2": "closed" } }, { kind })).toBeUndefined();
    expect(objection({ facts: disabledKey }, { kind })).toContain("cannot unseal");
    expect(objection({ facts: disabledKey }, { kind, nodes: [] })).toContain("cannot unseal");
    expect(objection({ ...DOWN, facts: disabledKey }, { kind, nodes: [] })).toBeUndefined();
  });

  it("wipes no node that could not be rebuilt, or that was sealed on purpose", () => {
    expect(objection(DOWN, { kind: "wipe" })).toBeUndefined();
    expect(objection({ ...DOWN, facts: disabledKey }, { kind: "wipe" })).toContain("cannot unseal");
    expect(objection({ ...DOWN, facts: sealOf(undefined) }, { kind: "wipe" })).toContain("on purpose");
  });

  it("ignores only the problems that the step names", () => {
    const cure = { kind: "stop", outage: false, despite: ["audit-device-blocks"] };

    expect(objection({ facts: blocked }, { kind: "stop" })).toContain("share the device");
    expect(objection({ facts: blocked }, cure)).toBeUndefined();
    expect(objection({ facts: { ...blocked, ...disabledKey } }, cure)).toContain("cannot unseal");
    expect(objection({ nodes: { "vault-2": "closed" }, facts: blocked }, cure)).toContain("no quorum");
    expect(objection({ facts: disabledKey }, { kind: "stop", despite: ["all"] })).toBeUndefined();
  });
});
