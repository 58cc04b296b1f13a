import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "@jest/globals";
import type { Action, ActionContext, Check, Values } from "../../../src/actions/action.ts";
import { createHttpCalls } from "../../../src/actions/adapters/http-calls.ts";
import { defineCustomCall } from "../../../src/actions/own/custom-call.ts";
import { createExecCommands } from "../../../src/actions/programs.ts";
import { systemClock, systemTimers } from "../../../src/app/system.ts";
import { diskReaders } from "../../../src/config/readers.ts";
import { Call } from "../../../src/config/sections/calls.ts";
import { guardServices } from "../../../src/runs/runner/check-before-call.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { createFakeCluster } from "../fake-cluster.ts";
import { startWebhook } from "./site.ts";

const KEY = "canary-key-of-the-hook";
const ANY = { value: { type: "string", pattern: "[^]*" } };

const context: ActionContext = {
  cluster: createFakeCluster(["active", "standby"]).cluster,
  clock: systemClock,
  signal: new AbortController().signal,
  services: {
    exec: createExecCommands([], { timers: systemTimers, isProgram: diskReaders.isProgram }),
    http: createHttpCalls({ env: { KEY } }),
  },
};

const declare = (danger: string, parts: object) =>
  defineCustomCall(Call.parse({ name: "ours", description: "d", danger, ...parts }));
const action = (parts: object) => declare("disruptive", parts) as Action;
const read = async (parts: object, input: Values = {}) =>
  await (declare("reading", parts) as Check).read(context, input);

let hook: Awaited<ReturnType<typeof startWebhook>>;
beforeAll(async () => void (hook = await startWebhook()));
afterAll(async () => await hook[Symbol.asyncDispose]());
beforeEach(() => {
  Object.assign(hook.answer, { status: 200, body: undefined });
  hook.received.length = 0;
});

describe("a program of one's own", () => {
  const printing = { inputs: ANY, program: { argv: ["/usr/bin/printf", "[%s]", "{value}", "{node}"] } };

  it("gets a value of the run as one argument, which no shell reads", async () => {
    const input = { value: "a b; $HOME {node}", node: "vault-1" };
    expect(action(printing).explain(input, context).call).toContain("'a b; $HOME {node}' vault-1");
    expect(await action(printing).perform(context, input)).toEqual({
      exit_code: 0,
      output: "[a b; $HOME {node}][vault-1]",
      cut: false,
    });
  });

  it.each(["-rf", "", "a/../b", "a\nb"])("refuses the argument %j, though its pattern allows it", async (value) => {
    await expect(action(printing).perform(context, { value, node: "vault-1" })).rejects.toMatchObject({
      reason: "refused",
      message: expect.stringContaining("could change what the program does"),
    });
  });

  it("gives only its declared outputs, typed, and reads JSON past a warning", async () => {
    const program = {
      argv: ["/bin/sh", "-c", `echo '{"disks":[{"full":true}]}'; echo "warning: 97%" >&2; exit 1`],
      expect: [1],
    };
    const outputs = {
      full: { type: "bool", json: "disks.0.full" },
      percent: { type: "int", pattern: "(\\d+)%" },
      absent: { json: "nothing", optional: true },
    };
    expect(await read({ program, outputs })).toEqual({ exit_code: 1, full: true, percent: 97 });
  });

  it("is refused on a cluster that it is not configured for", async () => {
    await expect(read({ program: { argv: ["/bin/true"] }, clusters: ["test"] })).rejects.toThrow("only for test");
  });
});

describe("an HTTP request of one's own", () => {
  const headers = { Authorization: { env: "KEY", prefix: "Bearer " } };

  it("sends typed values and a secret header, and shows neither the secret nor its echo", async () => {
    const ours = action({
      inputs: { ...ANY, wait: { type: "duration", default: "2m" } },
      http: { method: "PATCH", url: `${hook.url}/{cluster}?why={value}`, headers, body: { wait: "{wait}" } },
      outputs: { echo: { json: "headers.authorization" } },
    });
    const input = { value: "a&b=c" };
    const shown = [await ours.preconditions(context, input), await ours.perform(context, input)];
    expect(hook.received).toMatchObject([{ line: "PATCH /prod?why=a%26b%3Dc", body: '{"wait":120}' }]);
    expect(hook.received[0]?.headers.authorization === `Bearer ${KEY}`).toBe(true);
    expect([JSON.stringify(shown).includes(KEY), shown[1]]).toEqual([
      false,
      { status: 200, echo: "Bearer <redacted>" },
    ]);
  });

  it.each(["a/b", "..", "*", "+", "a?b", "%2e", "-a", "a#b", "a b", ""])("refuses %j in a path", async (value) => {
    const subject = read({ inputs: ANY, http: { url: `${hook.url}/{value}` } }, { value });
    await expect(subject).rejects.toThrow("could lead to another path");
    expect(hook.received).toEqual([]);
  });

  it("follows no redirect, and does not take a bad status to mean that nothing was done", async () => {
    hook.answer.status = 307;
    const subject = action({ http: { method: "POST", url: hook.url } }).perform(context, {});
    await expect(subject).rejects.toMatchObject({
      reason: "server-error",
      message: expect.stringContaining("no redirect"),
    });
    expect(hook.received).toHaveLength(1);
  });

  it("stops reading a response of more than 1 MiB", async () => {
    hook.answer.body = "x".repeat(1024 * 1024 + 1);
    await expect(read({ http: { url: hook.url } })).rejects.toMatchObject({ reason: "too-large" });
  });

  it("says that nothing was done when nothing listens", async () => {
    const gone = await startWebhook();
    await gone[Symbol.asyncDispose]();
    const subject = action({ http: { method: "POST", url: gone.url } }).perform(context, {});
    await expect(subject).rejects.toMatchObject({
      reason: "refused",
      message: expect.stringContaining("nothing listens"),
    });
  });

  it("asks for no approval while a secret header cannot be read", async () => {
    const ours = action({ http: { method: "POST", url: hook.url, headers: { "X-Key": { env: "MISSING" } } } });
    const unmet = (await ours.preconditions(context, {})).filter(({ ok }) => !ok);
    expect(unmet.map(({ text }) => text)).toEqual([expect.stringContaining("variable MISSING")]);
  });

  it("is not sent when the run's guard forbids it", async () => {
    const services = guardServices(context.services, async () => await Promise.reject(new Error("aborted meanwhile")));
    const subject = action({ http: { method: "POST", url: hook.url } }).perform({ ...context, services }, {});
    await expect(subject).rejects.toThrow("aborted meanwhile");
    expect(hook.received).toEqual([]);
  });
});

describe("the proof of a call", () => {
  const program = { argv: ["/bin/true"] };
  const DIGESTS = ["a", "b"].map((letter) => letter.repeat(64));

  it.each([
    { demand: { equals: "new" }, before: "old", after: "new", isAnswered: false, verdict: "done" },
    { demand: { equals: "new" }, before: "new", after: "new", isAnswered: true, verdict: "done" },
    { demand: { equals: "new" }, before: "new", after: "new", isAnswered: false, verdict: "unknown" },
    { demand: { equals: "new" }, before: undefined, after: "new", isAnswered: false, verdict: "unknown" },
    { demand: { equals: "new" }, before: "old", after: "old", isAnswered: true, verdict: "not-done" },
    { demand: { equals: "new" }, before: "old", after: undefined, isAnswered: true, verdict: "unknown" },
    { demand: { changes: true }, before: "old", after: "new", isAnswered: false, verdict: "done" },
    { demand: { changes: true }, before: "old", after: "old", isAnswered: true, verdict: "not-done" },
    { demand: { changes: true }, before: DIGESTS[0], after: DIGESTS[1], isAnswered: true, verdict: "unknown" },
  ])("$demand from $before to $after, answered: $isAnswered, is $verdict", async (given) => {
    const ours = action({ program, proof: { http: { url: hook.url }, json: "state", ...given.demand } });
    hook.answer.body = JSON.stringify({ state: given.before });
    const facts = await ours.preconditions(context, {});
    hook.answer.body = JSON.stringify({ state: given.after });
    const { verdict } = await ours.probe(context, {}, { at: 0, facts, isAnswered: given.isAnswered });
    expect(verdict).toBe(given.verdict);
  });

  it("reports the value that a pattern picks, and the pattern only if no line matches", async () => {
    const ours = action({ program, proof: { http: { url: hook.url }, pattern: "^left: (\\d+)", equals: 0 } });
    const attempt = { at: 0, facts: [], isAnswered: true };
    hook.answer.body = "left: 2";
    expect((await ours.probe(context, {}, attempt)).evidence).toBe(`GET ${hook.url} gives "2" as its result`);
    hook.answer.body = "nothing";
    expect((await ours.probe(context, {}, attempt)).evidence).toContain("gives no line that matches ^left: (\\d+)");
  });

  it("may be a program, whose exit code decides", async () => {
    await using folder = await temporaryDirectory();
    const made = join(folder.path, "made");
    const ours = action({ program, proof: { program: { argv: ["/usr/bin/test", "-d", made], notDone: [1] } } });
    const attempt = { at: 0, facts: await ours.preconditions(context, {}) };
    const early = await ours.probe(context, {}, attempt);
    await mkdir(made);
    expect([early.verdict, (await ours.probe(context, {}, attempt)).verdict]).toEqual(["not-done", "done"]);
  });
});
