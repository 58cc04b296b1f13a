import { describe, expect, it } from "@jest/globals";
import { readFileSync } from "node:fs";
import { differences, findingsOf, inFolder, load, own } from "./folder.ts";

const adding = (point: string, step = "{ id: ticket, manual: 'Open a ticket for ${inputs.node}.' }") => ({
  "sealed-node": `extends: sealed-node\nadd:\n  ${point}:\n    - ${step}\n`,
});
const WRAPPER = own("steps: [{ id: fix, include: sealed-node, with: { node: vault-1 } }]");
const UNSEALED = {
  cluster: { faults: [{ seal: "vault-1" }] },
  changes: [{ when: "fix.each[0].key_shares", after: "10s", do: [{ unseal: "vault-1" }] }],
};

it("refuses a problem in `inCharge` that does not exist", async () => {
  const files = own("inCharge: { explains: [disk-ful, disk-low] }\nsteps: [{ id: work, manual: Work. }]");
  expect(await findingsOf(files)).toEqual([expect.stringMatching(/in-charge: .*"disk-ful".*"disk-full"/u)]);
});

describe("an extension", () => {
  it("replaces the shipped runbook, with its alerts and its rank among them", async () => {
    const [shipped, extended] = [await load({}, ["sealed-node"]), await load(adding("before-unseal"))].map(
      ({ runbooks }) => runbooks.get("sealed-node"),
    );
    const steps = extended?.runbook.steps.filter(({ id }) => id !== "ticket");
    expect({ ...extended?.runbook, steps }).toEqual(shipped?.runbook);
    expect([extended?.extends, extended?.layer, extended?.replaces]).toEqual([shipped?.file, undefined, undefined]);
    expect(extended?.digest).not.toBe(shipped?.digest);
  });

  it("keeps the runbook in charge of the cluster", async () => {
    const file = "extends: emergency-seal\nadd:\n  before-seal:\n    - { id: ticket, say: Open a ticket. }\n";
    const { runbooks } = await load({ "emergency-seal": file });
    expect(runbooks.get("emergency-seal")?.runbook.inCharge).toMatchObject({ procedure: "sealing", fromPhase: "Seal" });
  });

  it("is followed by a runbook that includes the shipped one", async () => {
    const test = {
      ...UNSEALED,
      people: [{ at: "fix.ticket", confirm: true }],
      expect: { outcome: "resolved", says: ["Open a ticket for vault-1."] },
    };
    expect(await differences({ ...adding("before-unseal"), ...WRAPPER }, test)).toEqual([]);
  });

  it("adds to that of an earlier folder", async () => {
    const { runbooks } = await inFolder(
      adding("before-unseal", "{ id: second, say: x }"),
      async (later) => await load(adding("before-unseal"), undefined, [later]),
    );
    expect(
      runbooks
        .get("sealed-node")
        ?.runbook.steps.map(({ id }) => id)
        .join(" "),
    ).toContain("ticket second");
  });

  it.each([
    [
      adding("before-unsael"),
      ':3 unknown-point: cannot add steps to sealed-node: there is no point "before-unsael"; it has before-unseal',
    ],
    [adding("before-unseal", "{ id: key_shares, say: x }"), ":4 duplicate-step-id"],
    [adding("before-unseal", "{ id: a, check: vault.nothing }"), ":4 unknown-action"],
    [adding("before-unseal", "{ point: more }"), ":4 misplaced-point"],
    [{ mine: "extends: sealed-node\nadd: {}" }, "call the file sealed-node.yaml"],
    [{ mine: "extends: mine\nadd: {}" }, 'cannot extend "mine"'],
  ])("has its mistake reported in its own file: %j", async (files, finding) => {
    expect(await findingsOf(files)).toEqual([expect.stringContaining(finding)]);
  });

  it("is named on the cards of the runbook's alerts while it is broken", async () => {
    const { runbooks, broken } = await load(adding("before-unseal", "{ id: a }"));
    expect(runbooks.size).toBe(0);
    expect(broken).toMatchObject([{ id: "sealed-node", alerts: ["VaultNodeSealed"] }]);
  });

  it("can use every point that the manual names", async () => {
    const manual = readFileSync(new URL("../../../docs/adapting-runbooks.md", import.meta.url), "utf8");
    const files = [...manual.matchAll(/^\| `([a-z-]+)` +\| (`before-.*)$/gmu)].map(([, id = "", row = ""]) => {
      const points = row.match(/(?:before|after)-[a-z-]+/gu) ?? [];
      const add = Object.fromEntries(points.map((point, at) => [point, [{ id: `own_${at}`, manual: "x" }]]));
      return [id, JSON.stringify({ extends: id, add })] as const;
    });
    expect(files).toHaveLength(8);
    expect(await findingsOf(Object.fromEntries(files))).toEqual([]);
  });
});

describe("steps at before-recovery of no-leader", () => {
  const before = (id: string, step: string) => ({ [id]: `extends: ${id}\nadd: { before-recovery: [${step}] }` });
  const SIGN_OFF = before("no-leader", "{ id: acme_owner, manual: 'Ask the owner of ${inputs.cluster}.' }");
  const entryOf = async (files: Record<string, string>, id: string) => (await load(files, [id])).runbooks.get(id);
  const orderIn = (book: unknown) => JSON.stringify(book).match(/(?<="id":")\w*(?:acme_\w+|copies)(?=")/gu);

  it.each([
    ["no-leader", ["acme_owner", "copies"]],
    ["lost-peer", ["acme_owner", "copies"]],
    ["upgrade", ["acme_owner", "copies"]],
    ["reopen-after-seal", ["quorum_acme_owner", "quorum_copies", "full_acme_owner", "full_copies"]],
  ])("come before each recovery of %s, and count in its digest", async (id, order) => {
    const entry = await entryOf(SIGN_OFF, id);
    expect(orderIn(entry)).toEqual(order);
    expect(entry?.digest).not.toBe((await entryOf(before("no-leader", "{ id: acme_owner, say: x }"), id))?.digest);
  });

  it("hold up another runbook's run", async () => {
    const test = {
      cluster: { faults: [{ stop: "vault-1" }, { stop: "vault-2" }] },
      people: [{ at: "fix.acme_owner", abort: "the owner refuses" }],
      expect: { outcome: "aborted", says: ["Ask the owner of prod."], neverReaches: ["fix.copies"] },
    };
    const people = [{ at: "fix.start_node", skip: "it exits again" }, { at: "fix.way", answer: "no" }, ...test.people];
    const files = { ...SIGN_OFF, ...own("steps: [{ id: fix, include: recover-cluster }]") };
    expect(await differences(files, { ...test, people })).toEqual([]);
  });

  it("give way to a runbook's own, but not in those that it includes", async () => {
    const entry = await entryOf({ ...SIGN_OFF, ...before("sealed-node", "{ id: acme_own, say: x }") }, "sealed-node");
    expect(orderIn(entry?.runbook)).toEqual(["acme_own", "copies"]);
    expect(orderIn(entry?.included)).toEqual(["acme_owner", "copies"]);
  });

  it.each([
    "{ id: acme_owner, when: has(steps.deliberate), say: x }",
    "{ id: acme_owner, include: lost-member }",
    "{ id: none_lost, say: x }",
    "{ id: acme_owner }",
  ])("are left out where they do not compile: %s", async (step) => {
    const { runbooks, findings } = await load(before("no-leader", step), ["lost-member"]);
    expect(findings).toEqual([]);
    expect(runbooks.get("lost-member")).toMatchObject({ ...(await entryOf({}, "lost-member")) });
  });
});

describe("a check without a text", () => {
  it("shows its sentence", async () => {
    const files = own("steps: [{ id: a, check: vault.leader }]");
    const saying = (...says: string[]) => ({ expect: { outcome: "resolved", says } });
    expect(await differences(files, saying("vault-0 is the active node."))).toEqual([]);
    expect(await differences(files, saying("known: true"))).toHaveLength(1);
  });
});
