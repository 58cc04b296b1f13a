import { readFileSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import { differences, findingsOf, own } from "./folder.ts";

const CRASH = { crashEverywhere: true };

const standbys = (more = "") =>
  own(`
steps:
  - id: each
    forEach: '["vault-1", "vault-2"]'
    as: node
    onFault: { include: recover-cluster, spare: "\${node}"${more} }
    steps:
      - { id: work, manual: "Work on \${node}." }
      - { id: said, say: "Finished \${node}." }`);

const confirm = (at: string, after = "1s") => ({ at, after, confirm: true });
const startAt = (when: string, node: string) => ({ when, after: "5s", do: [{ start: node }, { unseal: node }] });
const stopAt = (when: string, node: string) => ({ when, after: "2s", do: [{ stop: node }] });

describe("a loop with onFault", () => {
  it("includes no recovery while the cluster is healthy", async () => {
    const test = {
      people: [confirm("each[0].work"), confirm("each[1].work")],
      expect: { outcome: "resolved", neverReaches: ["each.each_recovery"] },
    };
    expect(await differences(standbys(), test, CRASH)).toEqual([]);
  });

  it("withdraws the task when another node fails, recovers, and repeats the item", async () => {
    const test = {
      changes: [stopAt("each[0].work", "vault-2"), startAt("each[0].each_recovery.start_node", "vault-2")],
      people: [confirm("each[0].work", "1m"), confirm("each[1].work")],
      expect: {
        outcome: "resolved",
        says: ["The run continues when the cluster has recovered", "Finished vault-1", "Finished vault-2"],
        reaches: ["each[0].each_recovery.start_node", "each[0].said"],
      },
    };
    expect(await differences(standbys(), test)).toEqual([]);
  });

  it("goes on without the interrupted steps if it is told to", async () => {
    const test = {
      changes: [stopAt("each[0].work", "vault-2"), startAt("each[0].each_recovery.start_node", "vault-2")],
      people: [confirm("each[1].work")],
      expect: { outcome: "resolved", says: ["Finished vault-2"], saysNot: ["Finished vault-1"] },
    };
    expect(await differences(standbys(", then: continue"), test)).toEqual([]);
  });

  it("lets the spared node go down, and recovers it before the next item without repeating the work", async () => {
    const test = {
      changes: [stopAt("each[0].work", "vault-1"), startAt("each[0].each_recovery.start_node", "vault-1")],
      people: [confirm("each[0].work", "1m"), confirm("each[1].work")],
      expect: {
        outcome: "resolved",
        reaches: ["each[0].said", "each[0].each_recovery.start_node", "each[1].work"],
        saysNot: ["The run continues when"],
      },
    };
    expect(await differences(standbys(), test, CRASH)).toEqual([]);
  });

  it("stops a run that nobody attends, instead of going on with a node down", async () => {
    const test = {
      attended: false,
      cluster: { faults: [{ stop: "vault-2" }] },
      expect: { outcome: "stopped", neverReaches: ["each.work"] },
    };
    expect(await differences(standbys(), test)).toEqual([]);
  });
});

describe("a stop with ends: fault", () => {
  const INNER = `{ id: guarded, stop: { check: vault.cluster-nodes, when: result.unreachable > 0, ends: fault }, steps: [{ id: work, manual: Work. }] }`;
  const around = (inner: string) =>
    own(`
steps:
  - id: all
    onFault: { include: recover-cluster, id: repair, watch: false, then: continue }
    steps: [${inner}, { id: next, say: The rest. }]
  - { id: later, say: "interrupted: \${all_interrupted}" }`);

  it.each([
    ["in the file", around(INNER)],
    ["in a part", { ...around("{ use: inner }"), "inner.part": `steps: [${INNER}]` }],
  ])("skips the rest of the enclosing block, %s", async (_where, files) => {
    const test = {
      changes: [stopAt("work", "vault-2"), startAt("repair.start_node", "vault-2")],
      expect: { outcome: "resolved", neverReaches: ["next"], says: ["interrupted: true"] },
    };
    expect(await differences(files, test, CRASH)).toEqual([]);
  });

  it("skips nothing without a fault", async () => {
    const test = {
      people: [confirm("work")],
      expect: { outcome: "resolved", says: ["The rest.", "interrupted: false"] },
    };
    expect(await differences(around(INNER), test)).toEqual([]);
  });
});

it("recovers before the steps with first: true", async () => {
  const files = own(
    `steps: [{ id: all, onFault: { include: recover-cluster, first: true }, steps: [{ id: work, say: Work. }] }]`,
  );
  const test = {
    cluster: { faults: [{ stop: "vault-2" }] },
    changes: [startAt("all_recovery.start_node", "vault-2")],
    expect: { outcome: "resolved", reaches: ["all_recovery.start_node", "work"], saysNot: ["The run continues when"] },
  };
  expect(await differences(files, test)).toEqual([]);
});

it("watches each stop of a list, and tells which one has ended the block", async () => {
  const files = own(`
steps:
  - id: both
    stop:
      - { id: down, check: vault.cluster-nodes, when: result.unreachable > 0, ends: block }
      - { id: shut, check: vault.cluster-nodes, when: result.sealed > 0, ends: block }
    steps: [{ id: work, manual: Work. }]
  - { id: later, say: "down \${down_interrupted}, shut \${shut_interrupted}" }`);
  const after = (change: object, says: string) => ({
    changes: [{ when: "work", after: "2s", do: [change] }],
    expect: { outcome: "resolved", says: [says] },
  });

  expect(await differences(files, after({ stop: "vault-2" }, "down true, shut false"))).toEqual([]);
  expect(await differences(files, after({ seal: "vault-2" }, "down false, shut true"))).toEqual([]);
});

it.each([
  ["onFault: { include: recover-clustr }", "unknown-runbook"],
  ["onFault: { include: recover-cluster, watch: false }", "on-fault"],
  ["onFault: { include: recover-cluster, watch: result.nope }", "expression-type"],
  ['onFault: { include: recover-cluster, spare: "${nope}" }', "expression-type"],
  ["onFault: { include: recover-cluster, when: nope }", "expression-type"],
  ["onFault: { spare: vault-1 }", "missing-key"],
  ["stop: { when: result.leader == '' }", "missing-key"],
  ["stop: { check: vault.leader, when: '!result.known', ends: fault }", "on-fault"],
])("reports a mistake at its line: %s", async (line, rule) => {
  const files = own(`steps:\n  - id: all\n    ${line}\n    steps: [{ id: a, say: x }]`);
  expect(await findingsOf(files)).toEqual([expect.stringContaining(`own.yaml:3 ${rule}`)]);
});

describe("the manual's recipe for restarting the standbys", () => {
  const manual = readFileSync("docs/writing-runbooks.md", "utf8");
  const recipe = own(
    `steps:\n- { id: look, include: first-look }\n${/^- id: standbys$[^]*?(?=^```)/mu.exec(manual)?.[0]}`,
  );
  const restartAt = (when: string, node: string) => ({ when, do: [{ stop: node }, { start: node }] });

  it("has the recovery unseal each node before the next one's turn", async () => {
    const turns = ["vault-1", "vault-2"].map((node, index) => ({ node, turn: `standbys[${index}]` }));
    const test = {
      changes: turns.flatMap(({ node, turn }) => [
        restartAt(`${turn}.reboot`, node),
        { when: `${turn}.standbys_recovery.each[0].key_shares`, after: "5s", do: [{ unseal: node }] },
      ]),
      people: turns.map(({ turn }) => confirm(`${turn}.reboot`)),
      expect: { outcome: "resolved", cluster: { leader: "vault-0", sealed: [] } },
    };
    expect(await differences(recipe, test)).toEqual([]);
  });

  it("does not restart a standby that has become active in the recovery", async () => {
    const test = {
      changes: [
        stopAt("standbys[0].reboot", "vault-0"),
        startAt("standbys[0].standbys_recovery.start_node", "vault-0"),
      ],
      people: [confirm("standbys[1].reboot")],
      expect: { outcome: "resolved", cluster: { leader: "vault-1" } },
    };
    expect(await differences(recipe, test)).toEqual([]);
  });
});
