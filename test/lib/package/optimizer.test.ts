import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "@jest/globals";

/** `use(ms)` is the time until the next check, in which the process takes that much CPU time. */
const PRELUDE = `
  import { deferOptimizing, startOptimizing } from ${JSON.stringify(new URL("../../../src/lib/package/optimizer.ts", import.meta.url))};
  let check, user = 0;
  globalThis.setInterval = (callback) => ((check = callback), { unref: () => ({}) });
  process.cpuUsage = () => ({ user, system: 0 });
  const use = (ms) => { user += ms * 1000; check(); };
  const states = [];
  const note = () => states.push([%IsMaglevEnabled(), %IsTurbofanEnabled()]);`;

const [OFF, ON] = [false, true].map((isOn) => [isOn, isOn]);

async function statesOf(steps: string): Promise<unknown> {
  const program = `${PRELUDE} ${steps}; console.log(JSON.stringify(states));`;
  const args = ["--allow-natives-syntax", "--input-type=module", "--eval", program];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { env: {} });
  expect(stderr).not.toMatch(/flag/u);
  return JSON.parse(stdout);
}

it("leaves the optimizing compilers off through the start and at rest, and turns them on under load", async () => {
  const steps = "deferOptimizing(); use(5000); note(); use(1500); use(1500); note(); use(2500); note()";
  expect(await statesOf(steps)).toEqual([OFF, OFF, ON]);
}, 60_000);

it("turns them on at once for work that is known to be heavy", async () => {
  expect(await statesOf("deferOptimizing(); note(); startOptimizing(); note()")).toEqual([OFF, ON]);
}, 60_000);
