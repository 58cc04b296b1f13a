import { describe, expect, it } from "@jest/globals";
import { createKeyedMutex } from "../../src/lib/keyed-mutex.ts";
import { settled } from "../runs/runner/manual-time.ts";

describe("a keyed mutex", () => {
  it("runs tasks of one key one after the other", async () => {
    const mutex = createKeyedMutex();
    const { log, task, finish } = tasks();
    const all = [mutex.run("a", task("first")), mutex.run("a", task("second"))];
    await settled();
    expect(log).toEqual(["first begins"]);
    finish("first");
    await settled();
    expect(log).toEqual(["first begins", "first ends", "second begins"]);
    finish("second");
    expect(await Promise.all(all)).toEqual(["first", "second"]);
  });

  it("runs tasks of different keys side by side", async () => {
    const mutex = createKeyedMutex();
    const { log, task, finish } = tasks();
    const all = [mutex.run("a", task("first")), mutex.run("b", task("second"))];
    await settled();
    expect(log).toEqual(["first begins", "second begins"]);
    finish("second");
    finish("first");
    await Promise.all(all);
  });

  it("gives a task's error to whoever gave the task, and goes on with the next", async () => {
    const mutex = createKeyedMutex();
    const broken = mutex.run("a", async () => {
      throw new Error("broken");
    });
    const next = mutex.run("a", async () => "next");
    await expect(broken).rejects.toThrow("broken");
    expect(await next).toBe("next");
  });

  it("is idle only when tasks that were given meanwhile have ended too", async () => {
    const mutex = createKeyedMutex();
    const { task, finish } = tasks();
    let idle = false;
    void mutex.run("a", task("first"));
    const waiting = mutex.idle().then(() => (idle = true));
    void mutex.run("b", task("second"));
    await settled();
    finish("first");
    await settled();
    expect(idle).toBe(false);
    finish("second");
    await waiting;
    expect(idle).toBe(true);
  });

  it("is idle at once when nothing runs, and after a task that failed", async () => {
    const mutex = createKeyedMutex();
    await mutex.idle();
    await expect(mutex.run("a", async () => await Promise.reject(new Error("broken")))).rejects.toThrow("broken");
    await mutex.idle();
  });
});

function tasks() {
  const log: string[] = [];
  const finishers = new Map<string, () => void>();
  return {
    log,
    task: (name: string) => async () => {
      log.push(`${name} begins`);
      await new Promise<void>((resolve) => void finishers.set(name, resolve));
      log.push(`${name} ends`);
      return name;
    },
    finish: (name: string) => finishers.get(name)?.(),
  };
}
