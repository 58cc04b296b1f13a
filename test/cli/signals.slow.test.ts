import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "@jest/globals";
import { waitFor } from "../../src/demo/wait-for.ts";
import { requireBinary } from "../support/binaries.ts";
import { isRunning } from "../support/is-running.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

/* Sends real signals to the real program, and expects it to leave no file and no process behind. */

const PROGRAM = fileURLToPath(new URL("../../src/main.ts", import.meta.url));
const LONG_MS = 120_000;

async function start(directory: string, args: readonly string[], until: string): Promise<ChildProcess> {
  const child = spawn(process.execPath, [PROGRAM, ...args], {
    // The compile cache is meant to outlive the process, so it is kept outside of the directory that must end up empty.
    env: { PATH: process.env["PATH"], TMPDIR: directory, NODE_COMPILE_CACHE: join(tmpdir(), "node-compile-cache") },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let text = "";
  child.stdout.on("data", (piece: Buffer) => (text += piece.toString()));
  await waitFor(`"${until}" from sealwatch`, async () => (text.includes(until) ? true : undefined), {
    timeoutMs: 60_000,
  });
  return child;
}

async function childrenOf(pid: number): Promise<readonly number[]> {
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, "utf8");
  return text.trim().split(" ").map(Number);
}

async function end(child: ChildProcess, wanted: NodeJS.Signals): Promise<number | NodeJS.Signals> {
  const exit = once(child, "exit");
  child.kill(wanted);
  const [code, signal] = (await exit) as [number | null, NodeJS.Signals | null];
  return code ?? signal ?? -1;
}

describe("sealwatch demo, when it is stopped", () => {
  it.each([
    { name: "by Ctrl-C", signal: "SIGINT", code: 0 },
    { name: "by SIGTERM", signal: "SIGTERM", code: 143 },
    { name: "by a terminal that is closed", signal: "SIGHUP", code: 129 },
  ] as const)(
    "$name leaves nothing behind",
    async ({ signal, code }) => {
      await using directory = await temporaryDirectory();
      const demo = await start(directory.path, ["demo", "--port=0"], "or Ctrl-C");
      expect(await readdir(directory.path)).toHaveLength(1);
      expect(await end(demo, signal)).toBe(code);
      expect(await readdir(directory.path)).toEqual([]);
    },
    LONG_MS,
  );

  it(
    "by a second Ctrl-C, while the first is still heeded, leaves nothing behind",
    async () => {
      await using directory = await temporaryDirectory();
      const demo = await start(directory.path, ["demo", "--port=0"], "or Ctrl-C");
      const again = setInterval(() => demo.kill("SIGINT"), 5);
      expect([0, 130]).toContain(await end(demo, "SIGINT"));
      clearInterval(again);
      expect(await readdir(directory.path)).toEqual([]);
    },
    LONG_MS,
  );

  it(
    "by SIGKILL leaves its directory to the next demo, which leaves that of a running one alone",
    async () => {
      await using directory = await temporaryDirectory();
      const killed = await start(directory.path, ["demo", "--port=0"], "or Ctrl-C");
      expect(await end(killed, "SIGKILL")).toBe("SIGKILL");
      const [left] = await readdir(directory.path);
      const living = await start(directory.path, ["demo", "--port=0"], "or Ctrl-C");
      const [own] = await readdir(directory.path);
      expect(own).not.toBe(left);
      const tour = await start(directory.path, ["demo", "--tour"], "vault: a simulated");
      expect(await readdir(directory.path)).toHaveLength(2);
      expect(await end(tour, "SIGINT")).toBe(130);
      expect(await readdir(directory.path)).toEqual([own]);
      expect(await end(living, "SIGTERM")).toBe(143);
      expect(await readdir(directory.path)).toEqual([]);
    },
    LONG_MS,
  );
});

describeWith(["openbao", "openssl"], "sealwatch demo with a real cluster", () => {
  it(
    "stops its servers on SIGTERM, and removes what they wrote",
    async () => {
      await using directory = await temporaryDirectory();
      const demo = await start(
        directory.path,
        ["demo", "--port=0", "--vault-bin", requireBinary("openbao")],
        "or Ctrl-C",
      );
      // For a moment, the process that reads the runbooks is a fourth child.
      const servers = await waitFor("its three servers alone", async () => {
        const children = await childrenOf(demo.pid ?? 0);
        return children.length === 3 ? children : undefined;
      });
      expect(await end(demo, "SIGTERM")).toBe(143);
      await waitFor("the end of the servers", async () => (servers.some(isRunning) ? undefined : true));
      expect(await readdir(directory.path)).toEqual([]);
    },
    LONG_MS,
  );
});

describe("sealwatch serve, when it is stopped while it reads the runbooks", () => {
  it(
    "stops the process that reads them",
    async () => {
      await using directory = await temporaryDirectory();
      const config = join(directory.path, "sealwatch.json");
      const clusters = [{ name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }] }];
      const access = { people: [{ name: "alice", role: "approver", cli: "alice" }] };
      const settings = { listen: "127.0.0.1:0", store: { path: "sealwatch.db" }, clusters, access };
      // A runbook directory is needed, because the shipped runbooks alone are loaded without a child process.
      await writeFile(config, JSON.stringify({ ...settings, runbooks: { directories: [directory.path] } }));
      const server = spawn(process.execPath, [PROGRAM, "serve", "--config", config], { stdio: "ignore" });
      const reader = await waitFor("the process that reads", async () => {
        const [pid] = await childrenOf(server.pid ?? 0);
        const command = await readFile(`/proc/${pid}/cmdline`, "utf8");
        return command.includes("runbooks-process") ? pid : undefined;
      });
      // Freezes the child, so that it cannot exit by itself.
      process.kill(reader, "SIGSTOP");

      expect(await end(server, "SIGTERM")).toBe(0);

      await waitFor("its end", async () => (isRunning(reader) ? undefined : true), { timeoutMs: 10_000 });
    },
    LONG_MS,
  );
});

describe("a reader that closes the pipe, as `head` does", () => {
  it("leaves no stack trace, and the exit code of the work", async () => {
    const runbook = fileURLToPath(new URL("../../runbooks/tests/diagnose.test.yaml", import.meta.url));
    const child = spawn(process.execPath, [PROGRAM, "runbook", "test", runbook], { stdio: ["ignore", "pipe", "pipe"] });
    child.stdout.destroy();

    const [errors, [code]] = await Promise.all([child.stderr.toArray(), once(child, "close")]);

    expect({ code, errors: errors.join("") }).toEqual({ code: 0, errors: "" });
  });
});
