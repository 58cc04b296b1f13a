import { expect, it } from "@jest/globals";
import { LogFollowers } from "../../../src/server-log/sources/log-followers.ts";
import { logged, quotesIn, T0 } from "../samples.ts";
import { createFollowers, record } from "./audit-samples.ts";

const { signal } = new AbortController();

/** Simulates the limit on a response's size with a limit on its lines. */
const PAGE_LINES = 2000;

function localTime(at: number, nanos: number, offsetHours: number): string {
  const zone = offsetHours === 0 ? "Z" : `${offsetHours < 0 ? "-" : "+"}0${Math.abs(offsetHours)}:00`;
  return new Date(at + offsetHours * 3_600_000).toISOString().replace("Z", String(nanos).padStart(6, "0") + zone);
}

function createPod() {
  const audit = createFollowers();
  const { state, followers } = audit;
  const containers: { at: number; text: string }[][] = [[]];
  const pods = {
    pod: async () => ({ uid: "u", container: "vault", restarts: containers.length - 1 }),
    log: async ({ previous, tailLines, sinceTime = 0 }) => {
      const all = containers
        .at(previous ? -2 : -1)
        .slice(-tailLines)
        .filter(({ at }) => at >= sinceTime);
      return { lines: all.slice(0, PAGE_LINES).map(({ text }) => text), isCut: all.length >= PAGE_LINES };
    },
  };
  const server = new LogFollowers(audit.clock, (node) => followers.podStreamFor(node));
  const targets = new Map([["a", { source: "pod", name: "a", pods } as const]]);
  const host = { offsetHours: 0 };
  let written = 0;
  const write = (count: number, everyMs = 1, line?: string) => {
    for (let index = 0; index < count; index++) {
      const at = (state.now += everyMs);
      const time = localTime(at, ++written, host.offsetHours);
      containers.at(-1).push({ at, text: `${time} ${line ?? record(String(written), { at })}` });
    }
  };
  const read = async (isHurried = false) => {
    state.now += 5000;
    await followers.refresh(targets, { signal });
    await server.refresh(targets, signal, isHurried);
  };
  return { ...audit, containers, pods, host, server, write, read };
}

it("reads a pod's audit records and its errors, across pages and a restart", async () => {
  const pod = createPod();
  pod.write(6000);
  await pod.read();
  pod.write(3000);
  pod.containers.push([]);
  pod.write(10);
  pod.write(1, 1, logged(T0, "ERROR", "failed"));
  await pod.read();

  expect(pod.paths()).toEqual(Array.from({ length: 9010 }, (_, index) => String(index + 1)));
  expect(pod.source("a")).toMatchObject({ source: "pod", lagMs: 0, dropped: 0 });
  expect(quotesIn(pod.server.nodes().get("a").summary)).toEqual(["error failed"]);
});

it.each([
  [2, 1],
  [1, 0],
  [-4, -5],
  [1, 2],
])("reads each line once when the host's UTC offset goes from %i to %i", async (before, after) => {
  const pod = createPod();
  pod.host.offsetHours = before;
  pod.write(2);
  await pod.read();
  pod.write(1);
  pod.containers.push([]);
  pod.host.offsetHours = after;
  pod.write(2, 0);
  await pod.read();
  pod.write(1);
  pod.write(1, 1, logged(T0, "ERROR", "failed"));
  await pod.read();
  await pod.read();

  expect([pod.paths(), pod.source("a").dropped]).toEqual([["1", "2", "3", "4", "5", "6"], 0]);
  expect(pod.server.nodes().get("a").summary.groups).toMatchObject([{ text: "failed", counts: [[T0, 1]] }]);
});

it("leaves out the oldest records in a hurry", async () => {
  const pod = createPod();
  pod.write(6000);
  await pod.read(true);

  expect([pod.paths().length, pod.paths().at(-1)]).toEqual([5000, "6000"]);
});

it.each(["a rotation", "a second that fills a page"])("counts what it has lost to %s, and goes on", async (cause) => {
  const pod = createPod();
  pod.write(1);
  await pod.read();
  pod.write(3000, 0);
  if (cause === "a rotation") pod.containers[0] = [];
  pod.write(1, 1000);
  await pod.read();

  expect([pod.paths().at(-1), pod.source("a").dropped > 0]).toEqual(["3002", true]);
});

it("reports a pod that cannot be read any more", async () => {
  const pod = createPod();
  pod.write(1);
  await pod.read();
  pod.pods.log = async () => await Promise.reject(new Error("timed out"));
  await pod.read();

  expect(pod.followers.current(pod.server.nodes()).sources.get("a").error).toBeDefined();
});
