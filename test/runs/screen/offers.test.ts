import { describe, expect, it } from "@jest/globals";
import { offerLines } from "../../../src/cli/run/render-offers.ts";
import { offeredIds, offersIn } from "../../../src/runs/screen/offers.ts";
import { screenOf } from "../../../src/runs/screen/screen.ts";
import { runTarget } from "../../../src/web/pages/run-list.ts";
import { offerLinks } from "../../../src/web/pages/run-screen.ts";
import { loaded } from "../../slack/render/render.ts";
import { bookOf, playBook } from "../engine/nested-specification.ts";
import { actor, T0 } from "../engine/run-specification.ts";

const TARGET = { cluster: { type: "cluster" }, node: { type: "node" } };
const DECLARED = { ...TARGET, version: { type: "string" }, force: { type: "bool" }, pause: { type: "duration" } };

function stoppedRun(offer: string, how = {}) {
  const book = bookOf([{ id: "end", finish: "stopped", say: "Over.", offer }], { inputs: DECLARED });
  const inputs = { cluster: "prod", node: "vault-2", version: "1.2 $x", force: false, pause: 90 };
  return loaded(playBook(book, {}, { inputs, ...how }).events()).run;
}

it("offers the same runbook with all of its inputs, and a drill as a drill", () => {
  const run = stoppedRun("self", { drill: true });
  const findRunbook = () => run;
  expect(offerLines(run, findRunbook)[0]?.lines[0]).toContain(
    "sealwatch run outer cluster=prod node=vault-2 version='1.2 $x' force=no pause=90s --drill",
  );
  const screen = screenOf(run, { now: T0, findRunbook });
  expect(String(offerLinks(run, screen, actor("bob")))).toMatch(
    /<form.*input.version" value="1.2 \$x".*value="drill"/u,
  );
  expect(String(offerLinks(run, screen, undefined))).toMatch(/^<a .*version=1.2/u);
});

it.each([
  { more: {}, affected: [], node: "vault-2", isReady: true },
  { more: {}, affected: ["vault-1"], node: "vault-1", isReady: true },
  { more: {}, affected: ["vault-1", "vault-2"], node: "vault-2", isReady: true },
  { more: { version: { type: "int" } }, affected: [], node: "vault-2", isReady: false },
  { more: { version: { type: "string", pattern: "[0-9.]+" } }, affected: [], node: "vault-2", isReady: false },
])("gives another runbook $node for $affected, and only inputs that fit $more", ({ more, affected, node, isReady }) => {
  const runbook = bookOf([{ id: "end", say: "Over." }], { inputs: { ...TARGET, ...more } });
  const problems = [
    { runbook: "third", node: "vault-0" },
    ...affected.map((each) => ({ runbook: "other", node: each })),
  ];
  const [offer] = offersIn(stoppedRun("other"), { findRunbook: () => ({ runbook }), facts: { problems } });
  expect([offer?.inputs, offer?.isReady]).toEqual([{ cluster: "prod", node }, isReady]);
});

it.each([
  { runbook: { id: "recover-cluster", inputs: {} }, after: 0, offered: ["recover-cluster"] },
  { runbook: { id: "recover-cluster", inputs: {} }, after: -1, offered: [] },
  { runbook: null, after: 0, offered: [] },
])("offers $offered at a stop without an offer, for $runbook read $after ms later", ({ runbook, after, offered }) => {
  const run = loaded(playBook(bookOf([{ id: "end", finish: "stopped", say: "Over." }]), {}).events()).run;
  const facts = { problems: [], at: run.finishedAt + after, next: { runbook } };
  expect(offersIn(run, { findRunbook: () => run, facts }).map(({ id }) => id)).toEqual(offered);
});

it("never starts the reopening with one click", () => {
  const run = stoppedRun("reopen-after-seal");
  expect(offersIn(run, { findRunbook: () => run })).toMatchObject([{ isReady: false }]);
});

it("names a run's target without bare flags and numbers", () => {
  expect(runTarget(stoppedRun("self"))).toBe("prod · vault-2 · 1.2 $x");
});

describe("a run that has diagnosed problems", () => {
  const findings = [
    { says: "prod holds very many leases.", runbook: "lease-explosion" },
    { says: "vault-1 is sealed.", runbook: "sealed-node" },
    { says: "prod is slow.", runbook: "outer" },
    { says: "The disk is full.", runbook: "disk-full" },
  ];
  const LISTED = "Also found: prod holds very many leases. (180000 leases) vault-1 is sealed. prod is slow.";
  const runWith = (step: object) => ({
    ...loaded(playBook(bookOf([{ id: "end", ...step }]), {}).events()).run,
    results: { look: { findings } },
  });

  it("offers the runbook of each problem that it lists, except its own", () => {
    expect(offeredIds(runWith({ finish: "resolved", say: LISTED }))).toEqual(["lease-explosion", "sealed-node"]);
  });

  it("offers no runbook for a problem that has ended since", () => {
    const facts = { at: T0, problems: [{ runbook: "sealed-node" }] };

    expect(offeredIds(runWith({ finish: "resolved", say: LISTED }), facts)).toEqual(["sealed-node"]);
  });
});
