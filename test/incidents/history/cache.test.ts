import { expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { DAY, DOWN, HEALTHY, MINUTE, POLL, SEALED, watchCluster } from "./watched-cluster.ts";

it("derives nothing again while a cluster stays as it is", async () => {
  using prod = watchCluster();
  await prod.stay(SEALED, MINUTE);
  await prod.stay(HEALTHY, 6 * MINUTE);
  const [before] = await prod.list();
  await prod.stay(HEALTHY, 3 * MINUTE);

  expect(before).toMatchObject({ state: "resolved" });
  expect((await prod.list())[0]).toBe(before);
});

const EVENTS = fc.oneof(
  fc.record({ poll: fc.constantFrom(HEALTHY, HEALTHY, SEALED, DOWN), times: fc.constantFrom(1, 4, 24) }),
  fc.record({ passMs: fc.constantFrom(10_000, 25_000, 2 * MINUTE, 2 * DAY - MINUTE, -MINUTE) }),
  fc.record({ alert: fc.constantFrom("VaultNodeSealed", "OursIsDown") }),
  fc.record({ runbook: fc.constantFrom("sealed-node", "emergency-seal"), isBrief: fc.boolean() }),
  fc.constant({ endsOldest: true }),
);

it("gives what a new reader gives, whatever has happened and however much time has passed", async () => {
  const holds = async (events) => {
    using prod = watchCluster();
    const ends = [];
    const compare = async () => expect(await prod.list()).toEqual(await prod.listAnew());
    for (const { poll, times = 0, passMs = 0, alert, runbook, isBrief, endsOldest } of events) {
      for (let count = 0; count < times; count++) await prod.stay(poll, POLL).then(compare);
      prod.state.now += passMs;
      if (alert) ends.push(await prod.fire(alert));
      if (runbook) ends.push(prod.start(runbook));
      if (isBrief) await ends.pop()();
      if (endsOldest) await ends.shift()?.();
      await compare();
    }
  };
  const examples = [
    [[{ runbook: "emergency-seal" }, { runbook: "sealed-node", isBrief: true }, { endsOldest: true }]],
    [[{ poll: SEALED, times: 4 }, { poll: HEALTHY, times: 24 }, { passMs: -2 * MINUTE }]],
  ];
  const histories = fc.array(EVENTS, { minLength: 10, maxLength: 14 });
  await fc.assert(fc.property(histories, holds), { seed: 1, numRuns: 12, examples });
});
