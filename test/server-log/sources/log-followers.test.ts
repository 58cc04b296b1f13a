import { expect, it } from "@jest/globals";
import { FailureError } from "../../../src/lib/failure.ts";
import { LogFollowers } from "../../../src/server-log/sources/log-followers.ts";
import { countSince } from "../../../src/server-log/summary.ts";
import { fatalError, logged, PANIC, T0 } from "../samples.ts";

const { signal } = new AbortController();

/** A kubelet with one pod, whose containers' logs are lists of lines. */
function createPod() {
  const state = {
    now: T0,
    containers: [[]] as string[][],
    isWaiting: false,
    lastExit: undefined as object | undefined,
    failsPrevious: false,
    requests: 0,
    failure: undefined as Error | undefined,
  };
  const request = () => {
    state.requests++;
    if (state.failure !== undefined) throw state.failure;
  };
  const pods = {
    pod: async () => (
      request(),
      { uid: "u", container: "vault", restarts: state.containers.length - 1, lastExit: state.lastExit }
    ),
    log: async ({ previous, tailLines = 50 }) => {
      request();
      if (previous && state.failsPrevious) throw new Error("the kubelet timed out");
      const lines = state.containers.at(previous && !state.isWaiting ? -2 : -1);
      return { lines: lines.slice(-tailLines), isCut: lines.length >= tailLines };
    },
  };
  const followers = new LogFollowers({ now: () => state.now });
  return {
    state,
    followers,
    write: (line: string) =>
      state.containers.at(-1).push(`${new Date(++state.now).toISOString().replace("Z", "000000Z")} ${line}`),
    read: async () => {
      state.now += 5000;
      await followers.refresh(new Map([["vault-0", { source: "pod", name: "vault-0", pods }]]), signal);
      const { groups = [] } = followers.nodes().get("vault-0").summary ?? {};
      return Object.fromEntries(groups.map((group) => [group.text, countSince(group, 0)]));
    },
  };
}

it("reads each line of a pod once, also across a restart between two reads", async () => {
  const { state, write, read } = createPod();
  write(logged(T0, "ERROR", "one"));
  await read();
  write(PANIC[0]);
  state.containers.push([]);
  write(logged(T0, "ERROR", "two"));
  await read();

  expect(await read()).toEqual({ one: 1, [PANIC[0]]: 1, two: 1 });
});

it("counts the log of a container that waits for its restart once", async () => {
  const { state, write, read } = createPod();
  Object.assign(state, { containers: [[], []], isWaiting: true });
  write(PANIC[0]);

  expect(await read()).toEqual({ [PANIC[0]]: 1 });
});

it("finds a fatal error above a stack dump that is longer than one read", async () => {
  const { write, read } = createPod();
  const dump = fatalError(100);
  for (const line of dump) write(line);

  expect(await read()).toEqual({ [dump[0]]: 1 });
});

it("reads the previous container again after a failed read", async () => {
  const { state, write, read } = createPod();
  await read();
  write(PANIC[0]);
  state.containers.push([]);
  write(logged(T0, "INFO", "up"));
  state.failsPrevious = true;
  await read();
  state.failsPrevious = false;

  expect(await read()).toEqual({ [PANIC[0]]: 1 });
});

it.each([
  [{ reason: "OOMKilled", code: 137 }, { "kubelet: OOMKilled: exit code 137": 1 }],
  [{ reason: "StartError", code: 128, message: "exec: not found" }, { "kubelet: StartError: exec: not found": 1 }],
  [{ reason: "Error", code: 1 }, {}],
  [{ reason: "Completed", code: 0 }, {}],
])("counts the exit %j of a quiet container once, if its log cannot have the cause", async (exit, groups) => {
  const { state, read } = createPod();
  await read();
  state.lastExit = { ...exit, at: state.now };
  const reads = [];
  for (let count = 0; count < 7; count++) reads.push(await read());

  expect([reads[2], reads[6]]).toEqual([groups, groups]);
});

it("asks a quiet pod once for each read, and not for ten minutes after a denial", async () => {
  const { state, followers, read } = createPod();
  await read();
  state.requests = 0;
  await read();
  state.failure = new FailureError({ reason: "denied", retryable: false, message: "no right" });
  for (let reads = 0; reads < 100; reads++) await read();

  expect([state.requests, followers.nodes().get("vault-0").error]).toEqual([2, "no right"]);
});

it("shows the same on two replicas that got other lines, and after a restart", async () => {
  const targets = new Map([["vault-0", { source: "push" }]] as const);
  const [one, other, restarted] = [0, 1, 2].map(() => new LogFollowers({ now: () => T0 }));
  for (const [followers, word] of [
    [one, "one"],
    [other, "two"],
  ] as const) {
    const sink = followers.sinkFor("vault-0");
    sink.read({ bytes: Buffer.from(logged(T0, "ERROR", word)), cut: false });
    sink.flush(T0);
  }
  for (const followers of [one, other, restarted]) await followers.refresh(targets, signal);
  // The second write overwrites the first.
  const [, overwritten] = [one.merge(undefined), other.merge("not JSON")];
  const stored = one.merge(overwritten);

  expect([other.merge(stored), restarted.merge(stored)]).toEqual([stored, stored]);
  expect(restarted.nodes().get("vault-0").summary.groups).toHaveLength(2);
  expect(other.nodes()).toEqual(one.nodes());
});
