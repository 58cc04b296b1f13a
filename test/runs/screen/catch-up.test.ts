import { describe, expect, it } from "@jest/globals";
import type { ClusterStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { OpenRun, StepRecord } from "../../../src/runs/engine/run.ts";
import { catchUpOf } from "../../../src/runs/screen/catch-up.ts";
import { SEALED } from "../../slack/status-views.ts";
import { gateOpened, started, T0 } from "../../slack/timeline.ts";

const now = T0 + 60_000;
const text = `${"failed to start: ".repeat(30)}permission denied`;
const run = replay([
  started("R1"),
  { type: "Said", at: T0, kind: "log", text, by: undefined },
  ...gateOpened(),
]) as OpenRun;
const withoutLogs = { ...SEALED, at: now };
const withLogs = {
  ...withoutLogs,
  next: { logQuotes: [{ caption: "vault-2 exited", text }] },
} as unknown as ClusterStatusView;

function read(of: OpenRun, facts?: ClusterStatusView): string {
  return catchUpOf(of, { facts, now })
    .flatMap((line) => [line.text, line.quote ?? []].flat())
    .join(" ");
}

describe("a catch-up", () => {
  it("stays short after a long run, with the latest task and the end of the error", () => {
    const task = { kind: "manual", status: "done", attempts: 1, endedAt: T0 };
    const tasks = Array.from(
      { length: 50 },
      (_, n) => ({ ...task, id: `t${n}`, title: `Start node-${n}` }) as StepRecord,
    );
    const shown = read({ ...run, steps: [...tasks, ...run.steps] }, withLogs);
    expect(shown).toMatch(/Degraded.*permission denied.*node-49.*Approve/u);
    expect(shown.split(" ").length).toBeLessThan(70);
  });

  it("quotes why a node exited, although the next step is about another", () => {
    const quote = { node: "vault-1", at: T0, caption: "vault-1 exited", text, hint: "", relevance: "exit" } as const;
    expect(read(run, { ...withoutLogs, logQuotes: [quote] })).toMatch(/vault-1 exited.*permission denied/u);
  });

  it("keeps the incident's cause once the node is back, and gives way to a new error", () => {
    const incident = { cause: "vault-1 exited at 03:02 UTC: `no such file`", notes: [] };
    const cause = (facts) => catchUpOf(run, { facts, incident, now }).find(({ label }) => label === "Cause");
    const warned = { ...withLogs, next: { logQuotes: [{ caption: "vault-1 logged", text, relevance: "warning" }] } };

    expect([cause(withoutLogs).quote, cause(warned).quote]).toEqual(["no such file", "no such file"]);
    expect(cause(withLogs).quote).toContain("permission denied");
  });

  it("keeps a colleague's note, whoever writes, joins or takes charge afterwards", () => {
    const [bob, carol] = ["bob", "carol"].map((name) => ({ id: name, name }));
    const busy = replay([
      started("R1"),
      { type: "Said", at: T0, text: "The key was rotated.", by: bob },
      ...[1, 2, 3, 4].map((count) => ({ type: "Said", at: T0, text: `Try ${count}.`, by: carol })),
      { type: "Said", at: T0, kind: "joined", text: "bob joined the run", by: bob },
      { type: "Assigned", at: T0, to: bob, by: bob },
      { type: "RunReopened", at: T0, by: bob },
      ...gateOpened(),
    ]);
    const notes = catchUpOf(busy, { now }).filter(({ label }) => label === "Note");

    expect(notes.map((note) => note.text)).toEqual([
      "bob: The key was rotated.",
      "carol: Try 3.",
      "carol: Try 4. (+2 more)",
    ]);
  });

  it("takes no log text from the run's record", () => {
    expect(read(run, withoutLogs)).not.toContain("denied");
  });

  it("does not give an old reading as the state", () => {
    expect(read(run, { ...withoutLogs, condition: "Healthy", at: T0 - 1 })).toMatch(/^Unknown/u);
  });
});
