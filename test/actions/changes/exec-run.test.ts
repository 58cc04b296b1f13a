import { describe, expect, it } from "@jest/globals";
import { execRun } from "../../../src/actions/changes/exec-run.ts";
import type { ActionServices, ExecCommand, ProcessResult } from "../../../src/actions/services.ts";
import { systemClock } from "../../../src/app/system.ts";
import { guardServices } from "../../../src/runs/runner/check-before-call.ts";
import { settle } from "../../support/contracts/action.contract.ts";
import { textWith } from "../../support/text-matchers.ts";
import { bindAction } from "../bind-action.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const COMMAND: ExecCommand = {
  name: "restart-vault",
  description: "Restarts Vault on a node",
  argv: ["/usr/bin/ssh", "{address}", "restart now", "{node}", "{cluster}"],
  clusters: undefined,
  directory: "/",
  timeoutMs: 1000,
  verify: { argv: ["/usr/bin/is-up", "{node}"], notDone: [3], timeoutMs: 1000 },
};
const WELL: ProcessResult = { exitCode: 0, endedBy: "", timedOut: false, output: "", cut: false };

type Fixture = { readonly services: ActionServices; readonly ran: (readonly string[])[] };

function createFixture(
  command: Partial<ExecCommand> = {},
  exit: Partial<ProcessResult> = {},
  executable = true,
): Fixture {
  const ran: (readonly string[])[] = [];
  const go = async (_: ExecCommand, argv: readonly string[]): Promise<ProcessResult> => {
    ran.push(argv);
    return await Promise.resolve({ ...WELL, ...exit });
  };
  const held = { ...COMMAND, ...command };
  const exec = {
    names: () => [held.name],
    find: (_: string, name: string) => (name === held.name ? held : undefined),
    isExecutable: async () => await Promise.resolve(executable),
    run: go,
    verify: go,
  };
  return { services: { exec }, ran };
}

const well = () => createFakeCluster(["active", "standby", "standby"]);
const bind = ({ services }: Fixture, input: { name?: string; node?: string } = { node: "vault-2" }) =>
  bindAction("exec.run", { name: "restart-vault", ...input }, services);

describe("exec.run", () => {
  it("gives the gate the command as its call, and the description as its cost", () => {
    const context = {
      cluster: well().cluster,
      clock: systemClock,
      signal: new AbortController().signal,
      ...createFixture(),
    };
    expect(execRun.explain({ name: "restart-vault", node: "vault-2" }, context)).toEqual({
      call: "/usr/bin/ssh https://vault-2.example:8200 'restart now' vault-2 prod",
      cost: "Restarts Vault on a node",
      proof: "/usr/bin/is-up vault-2 ends with code 0.",
    });
  });

  it("shows the exact arguments, which are what people approve", async () => {
    expect(await bind(createFixture()).fact(well(), "command")).toEqual({
      name: "command",
      ok: true,
      value: {
        argv: ["/usr/bin/ssh", "https://vault-2.example:8200", "restart now", "vault-2", "prod"],
        verify: ["/usr/bin/is-up", "vault-2"],
      },
      text: "Restarts Vault on a node: /usr/bin/ssh https://vault-2.example:8200 'restart now' vault-2 prod; verified by: /usr/bin/is-up vault-2",
    });
  });

  it("runs just these, and gives what came of it", async () => {
    const held = createFixture({}, { output: "restarted\n" });
    expect(await bind(held).perform(well())).toEqual({ exit_code: 0, output: "restarted\n", cut: false });
    expect(held.ran).toEqual([["/usr/bin/ssh", "https://vault-2.example:8200", "restart now", "vault-2", "prod"]]);
  });

  it("works while nobody leads and every node is down", async () => {
    const down = createFakeCluster(["unreachable", "unreachable", "unreachable"]);
    expect(await bind(createFixture()).broken(down)).toEqual([]);
    expect(await bind(createFixture()).perform(down)).toMatchObject({ exit_code: 0 });
  });

  it("is refused for a program that is not there", async () => {
    expect(await bind(createFixture({}, {}, false)).broken(well())).toEqual(["program"]);
  });

  const refused: readonly { name: string; held: Fixture; input: { name?: string; node?: string }; says: string }[] = [
    {
      name: "a name that is not configured",
      held: createFixture(),
      input: { name: "restart-vaul" },
      says: 'did you mean "restart-vault"?',
    },
    { name: "no node where one is meant", held: createFixture(), input: {}, says: "name one in the step's `with`" },
    {
      name: "a node where none is meant",
      held: createFixture({ argv: ["/bin/true"], verify: undefined }),
      input: { node: "vault-2" },
      says: "it takes no node",
    },
  ];
  it.each(refused)("is refused with $name", async ({ held, input, says }) => {
    for (const part of ["facts", "perform", "probe"] as const)
      expect(await settle(bind(held, input)[part](well()))).toMatchObject({
        reason: "refused",
        message: expect.stringContaining(says),
      });
    expect(held.ran).toEqual([]);
  });

  it("is refused for a node whose name would be an option", async () => {
    const fake = well();
    const odd = { ...fake.cluster.node("vault-2"), name: "-oProxyCommand=x" };
    Object.assign(fake.cluster, { node: () => odd });
    const held = createFixture();
    expect(await settle(bind(held).perform(fake))).toMatchObject({ message: expect.stringContaining("as an option") });
    expect(held.ran).toEqual([]);
  });

  it("says what to configure when nothing is", async () => {
    const action = bindAction("exec.run", { name: "restart-vault" }, { exec: undefined } as unknown as ActionServices);
    expect(await settle(action.facts(well()))).toMatchObject({
      reason: "refused",
      message: textWith("prod", "none is configured", "exec"),
    });
  });

  it.each([
    {
      name: "another code",
      ends: { exitCode: 3, output: "a\nb\nc\nd\n" },
      reason: "server-error",
      says: "ended with code 3; check",
    },
    {
      name: "a signal",
      ends: { exitCode: -1, endedBy: "SIGSEGV" },
      reason: "server-error",
      says: "was ended by SIGSEGV; check",
    },
    {
      name: "its time",
      ends: { exitCode: 0, timedOut: true },
      reason: "timeout",
      says: "timed out and was stopped; check",
    },
  ])("does not say that nothing was done when $name ended it", async ({ ends: exit, reason, says }) => {
    expect(await settle(bind(createFixture({}, exit)).perform(well()))).toMatchObject({
      reason,
      retryable: false,
      message: expect.stringContaining(says),
    });
  });

  it.each([
    { name: "0", ends: { exitCode: 0 }, verdict: "done" },
    { name: "what says so", ends: { exitCode: 3 }, verdict: "not-done" },
    { name: "anything else", ends: { exitCode: 1 }, verdict: "unknown" },
    { name: "0, but too late", ends: { exitCode: 0, timedOut: true }, verdict: "unknown" },
    { name: "a signal", ends: { exitCode: -1, endedBy: "SIGKILL" }, verdict: "unknown" },
  ])("has its effect decided by the exit code of verify: $name", async ({ ends: exit, verdict }) => {
    const held = createFixture({}, exit);
    expect(await bind(held).probe(well())).toMatchObject({ verdict });
    expect(held.ran).toEqual([["/usr/bin/is-up", "vault-2"]]);
  });

  it("leaves it to people when nothing verifies its effect", async () => {
    const held = createFixture({ verify: undefined });
    expect(await bind(held).probe(well())).toEqual({
      verdict: "unknown",
      evidence: textWith("restart-vault", "no `verify`"),
    });
    expect(held.ran).toEqual([]);
  });

  it("starts nothing once the run has withdrawn the call; the probe needs no permission", async () => {
    const held = createFixture();
    const services = guardServices(held.services, async () => await Promise.reject(new Error("the run was ended")));
    await expect(bind({ ...held, services }).perform(well())).rejects.toThrow("the run was ended");
    expect(held.ran).toEqual([]);
    expect(await bind({ ...held, services }).probe(well())).toMatchObject({ verdict: "done" });
  });
});
