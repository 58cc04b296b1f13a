import { expect, it } from "@jest/globals";
import { latency } from "../../../src/actions/checks/latency.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const cpu = (user: number, idle: number) => ({ cpu_times: [{ user, system: 0, idle, iowait: 0 }] });
const memory = { total: 100, available: 70 };

it.each([
  { lacks: "memory", last: cpu(3, 7), says: "; CPU 30 %, iowait 0 %, memory unknown" },
  { lacks: "CPU", last: { memory }, says: "; CPU unknown, 70 % of memory available" },
])("says that $lacks is unknown when the server does not report it", async ({ last, says }) => {
  const fake = createFakeCluster(["active"]);
  fake.answers.set("sys/host-info", { data: cpu(0, 0) });
  const pause = async () => {
    fake.answers.set("sys/host-info", { data: last });
    await Promise.resolve();
  };
  const { numbers } = await latency.read({ ...contextOf(fake), services: { pause } }, {});

  expect(numbers).toContain(says);
});

it.each([
  { states: ["active", "standby"], cause: "healthy" },
  { states: ["sealed", "standby"], cause: "unknown" },
  { states: ["standby", "standby"], cause: "unknown" },
  { states: ["standby", "active"], cause: "unknown" },
] as const)("is $cause if the nodes are $states after the last probe", async ({ states, cause }) => {
  const fake = createFakeCluster(["active", "standby"]);
  const context = contextOf(fake);
  let now = context.clock.now();
  const lateAt = now + 4000;
  const pause = async (ms: number) => {
    now += ms;
    if (now >= lateAt) for (const [index, state] of states.entries()) fake.node(`vault-${index}`).state = state;
    await Promise.resolve();
  };
  const clock = { ...context.clock, now: () => now };

  expect(await latency.read({ ...context, clock, services: { pause } }, {})).toMatchObject({ cause });
});
