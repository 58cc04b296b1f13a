import { describe, it } from "@jest/globals";
import * as fc from "fast-check";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { answerModal } from "../../../src/slack/actions/answer.ts";
import { confirmGateModal } from "../../../src/slack/actions/approve.ts";
import { breakGlassModal } from "../../../src/slack/actions/break-glass.ts";
import { reasonModal } from "../../../src/slack/actions/form.ts";
import { alertCard, alertResolved } from "../../../src/slack/render/alert-card.ts";
import { closedMessage } from "../../../src/slack/render/closed-request.ts";
import type { RunContext } from "../../../src/slack/render/run-context.ts";
import { traceBlocks } from "../../../src/slack/render/trace.ts";
import { VIEWS } from "../../../src/slack/ids.ts";
import {
  ALERT,
  alertGroup,
  asked,
  attached,
  bob,
  broken,
  cancelled,
  checked,
  deepRun,
  finished,
  gate,
  gateOpened,
  held,
  lockedOut,
  manualBegun,
  started,
  stuck,
  T0,
  unknown,
} from "../timeline.ts";
import { SEALED, nodeView, problemView } from "../status-views.ts";
import { approversWithIds, render, loaded, MINUTE } from "./render.ts";
import { expectHarmless, expectHarmlessView, hostile } from "./hostile.ts";

const orX = (text: string): string => (text === "" ? "x" : text);

/** Somebody with a foreign name started a runbook with a foreign title, on a cluster and with inputs of foreign names. */
function begun(untrusted: string): RunEvent {
  const by = { id: "eve", name: orX(untrusted) };
  const inputs = {
    [orX(untrusted)]: untrusted,
    cluster: untrusted,
    list: [untrusted, { [orX(untrusted)]: untrusted }],
  };
  return { ...started("R1", { surface: "cli" }, untrusted), by, inputs, cluster: untrusted } as RunEvent;
}

/** A gate of which everything is foreign. */
function foreignGate(untrusted: string): Parameters<typeof gateOpened>[0] {
  const { plan } = gate();
  return {
    plan: {
      ...plan,
      call: { name: untrusted, with: { node: untrusted } },
      explain: { call: untrusted, cost: untrusted, proof: untrusted },
      cluster: untrusted,
      clusterId: untrusted,
      preconditions: Array.from({ length: 20 }, (_, index) => ({
        name: "n",
        ok: index > 0,
        value: 1,
        text: untrusted,
      })),
    },
    groups: [untrusted, untrusted],
    differences: [untrusted, untrusted],
    phrase: untrusted,
    votes: [{ by: { id: "eve", name: orX(untrusted) }, at: T0 + 3500 }],
    approvals: 2,
  };
}

/** A run in every phase, with foreign text wherever text can be. */
function timelines(untrusted: string): readonly (readonly RunEvent[])[] {
  const eve = { id: "eve", name: orX(untrusted) };
  const said: RunEvent = { type: "Said", at: T0, text: untrusted, by: eve };
  const atGate = gateOpened(foreignGate(untrusted));
  const of = "step_down.1";
  const at = T0 + 9000;
  const first = begun(untrusted);
  return [
    [first, ...checked(untrusted), said, ...atGate],
    [first, ...gateOpened({ ...foreignGate(untrusted), phrase: undefined })],
    [
      first,
      ...atGate,
      { type: "GateRejected", at, gate: of, by: eve, reason: untrusted },
      ...stuck(untrusted).slice(1),
    ],
    [first, ...atGate, { type: "GateVoided", at, gate: of, differences: [untrusted] }],
    [first, ...atGate, { ...cancelled(), by: eve, reason: untrusted } as RunEvent],
    [first, ...manualBegun(untrusted)],
    [first, ...stuck(untrusted)],
    [first, ...asked({ type: "enum", options: [orX(untrusted)] })],
    [first, ...asked({ type: "string", pattern: untrusted })],
    [first, ...held()],
    [first, ...lockedOut(untrusted)],
    [first, ...unknown()],
    deepRun(orX(untrusted)),
    [{ ...first, dryRun: true, drill: true } as RunEvent, ...broken(untrusted), ...attached(untrusted)],
    [first, said, ...atGate, ...attached(untrusted), { ...finished(), text: untrusted } as RunEvent],
  ];
}

/** Late in a night, on a cluster of which everything is foreign. */
function context(untrusted: string, steps: RunContext["steps"]): Partial<RunContext> {
  const node = { ...nodeView(untrusted, "sealed", untrusted), version: untrusted };
  return {
    steps,
    now: T0 + 28 * MINUTE,
    facts: {
      ...SEALED,
      cluster: untrusted,
      problems: Array.from({ length: 30 }, () => problemView(untrusted, { detail: untrusted, helps: untrusted })),
      nodes: Array.from({ length: 30 }, () => node),
    },
    // What cannot be called is left out.
    approversOf: () => approversWithIds(untrusted),
    memberOf: () => untrusted,
    waits: {
      remindAfterMs: MINUTE,
      escalateAfterMs: MINUTE,
      escalateTo: "C0ONCALL",
      postedAt: () => T0 + 5000,
      linkOf: () => "https://slack.example/archives/C1/p1",
    },
  };
}

describe("whatever is in a run", () => {
  it.each([{ steps: "classic" as const }, { steps: "plan" as const }])(
    "every message of it is taken by Slack, and nothing foreign in it works ($steps)",
    async ({ steps }) => {
      await fc.assert(
        fc.property(hostile, (untrusted) => {
          for (const events of timelines(untrusted))
            for (const message of render(events, context(untrusted, steps)).messages) expectHarmless(message);
        }),
        { numRuns: 40 },
      );
    },
  );

  it("a question that was closed is harmless too, and so is the trace", async () => {
    await fc.assert(
      fc.property(hostile, (untrusted) => {
        const { run } = loaded([begun(untrusted), ...stuck(untrusted), { ...finished(), text: untrusted } as RunEvent]);
        expectHarmless(closedMessage(run, "stuck", "step_down"));
        expectHarmless({ text: "Details", blocks: traceBlocks(run) });
      }),
      { numRuns: 40 },
    );
  });

  it("every form of it is taken by Slack, and nothing foreign in it works", async () => {
    const location = { channel: "C1", threadTs: "1.000100" };
    await fc.assert(
      fc.property(hostile, (untrusted) => {
        const run = openRun([begun(untrusted), ...gateOpened(foreignGate(untrusted))]);
        const [record] = run.gates;
        if (record === undefined) throw new Error("the run has no gate");
        expectHarmlessView(confirmGateModal({ run, gate: record.gate, location, now: T0 }));
        expectHarmlessView(breakGlassModal({ run, gate: record.gate }, location));
        expectHarmlessView(
          reasonModal({ callbackId: VIEWS.abort, title: "Abort the run", ask: "Why?", run, what: "", location }),
        );
        const asking = openRun([begun(untrusted), ...asked({ type: "enum", options: [orX(untrusted)] })]);
        if (asking.phase.name === "asking")
          expectHarmlessView(answerModal({ run: asking, phase: asking.phase, clusters: [], location }));
      }),
      { numRuns: 100 },
    );
  });
});

describe("sixty steps with ten kilobytes each", () => {
  it.each([{ steps: "classic" as const }, { steps: "plan" as const }])(
    "fit, message by message ($steps)",
    ({ steps }) => {
      const output = 'A line of what a node said, with <angle> & "quotes" and 漢字.\n'.repeat(160);
      const events = sixtySteps(output);
      const { messages } = render(events, { steps });
      for (const message of messages) expectHarmless(message);
      const long = messages.filter(({ file }) => file !== undefined);
      if (long.length !== 60) throw new Error(`${long.length} of 60 outputs became a file`);
    },
  );
});

describe("whatever is in an alert", () => {
  it("its card and its end are taken by Slack, and nothing foreign in them works", async () => {
    await fc.assert(
      fc.property(hostile, fc.nat({ max: 60 }), (untrusted, count) => {
        const labels = {
          alertname: untrusted,
          severity: untrusted,
          vault_cluster: untrusted,
          [orX(untrusted)]: untrusted,
        };
        const alerts = Array.from({ length: count }, (_, index) => ({
          ...ALERT,
          labels: { ...labels, vault_node: `${untrusted}${index % 20}` },
          annotations: { summary: untrusted, runbook_url: index % 2 === 0 ? untrusted : "https://sealwatch.example/x" },
        }));
        const runs = [loaded([begun(untrusted), ...gateOpened(foreignGate(untrusted))]).run];
        const runbook = { id: "r", title: untrusted };
        const others = [runbook, runbook];
        for (const status of ["firing", "resolved"] as const) {
          const group = alertGroup(status, { alerts, key: untrusted });
          const card = { group, id: "0123456789ab", runbook, others, runs, externalUrl: "https://sealwatch.example" };
          expectHarmless(alertCard(card));
          const reply = alertResolved(card);
          if (reply !== undefined) expectHarmless(reply);
        }
      }),
      { numRuns: 100 },
    );
  });
});

function openRun(events: readonly RunEvent[]): OpenRun {
  const { run } = loaded(events);
  if (run.status !== "open") throw new Error("the run ended");
  return run;
}

function sixtySteps(output: string): readonly RunEvent[] {
  const [first, ...rest] = deepRun("A step");
  const ids = [0, 1, 2, 3].flatMap((outer) =>
    [0, 1, 2].flatMap((inner) =>
      [1, 2, 3, 4, 5].map((step) => `clusters[${outer}].nodes[${inner}].a_step_with_a_long_name_${step}`),
    ),
  );
  const done = ids.flatMap((step, index): RunEvent[] => [
    { type: "StepStarted", at: T0 + 100 + index, step, title: `Step ${index}` },
    { type: "StepSucceeded", at: T0 + 101 + index, step, result: {}, text: output, by: bob },
  ]);
  const blocks = rest.filter(({ type }) => type === "LoopBegun");
  if (first === undefined) throw new Error("the timeline is empty");
  return [first, ...blocks, ...done, ...rest.slice(blocks.length)];
}
