import { spawn, type ChildProcess } from "node:child_process";
import process from "node:process";
import { stripVTControlCharacters } from "node:util";
import type { Timers } from "../lib/clock.ts";
import { FailureError } from "../lib/failure.ts";
import { redact } from "../lib/secret.ts";
import type { ExecCommand, ExecCommands, ProcessResult } from "./services.ts";

/** `isProgram` tells whether sealwatch may execute a file. */
type ProcessDependencies = { readonly timers: Timers; readonly isProgram: (path: string) => Promise<boolean> };

export function createExecCommands(
  commands: readonly ExecCommand[],
  { timers, isProgram }: ProcessDependencies,
): ExecCommands {
  const isFor = (cluster: string) => (command: ExecCommand) => command.clusters?.includes(cluster) !== false;
  return {
    names: (cluster) => commands.filter(isFor(cluster)).map(({ name }) => name),
    find: (cluster, wanted) => commands.filter(isFor(cluster)).find(({ name }) => name === wanted),
    isExecutable: isProgram,
    run: async ({ directory, timeoutMs }, argv, { signal }) =>
      await runProcess({ argv, directory, timeoutMs, timers, signal }),
    verify: async ({ directory, verify }, argv, { signal }) =>
      await runProcess({ argv, directory, timeoutMs: verify?.timeoutMs ?? 0, timers, signal }),
  };
}

type ProcessOptions = {
  readonly argv: readonly string[];
  readonly directory: string;
  readonly timeoutMs: number;
  readonly timers: Timers;
  readonly signal: AbortSignal;
};

/** sealwatch's own environment holds tokens, so NONE OF IT is passed on. */
const ENVIRONMENT = { PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", LANG: "C.UTF-8" };

/** How long to wait for more output after the exit, because a background process may keep the pipes open. */
const DRAIN_MS = 1000;

/** The time between SIGTERM and SIGKILL. */
const GRACE_MS = 3000;

/**
 * Runs a process without a shell, in its own process group, with no standard input. On timeout or abort the whole group
 * gets SIGTERM, then SIGKILL. Throws `refused` if it could not start, and `aborted` on abort.
 */
export async function runProcess({
  argv,
  directory,
  timeoutMs,
  timers,
  signal,
}: ProcessOptions): Promise<ProcessResult> {
  const [program = "", ...args] = argv;
  if (signal.aborted) throw aborted(program);
  const child = spawn(program, args, {
    shell: false,
    detached: true,
    cwd: directory,
    env: ENVIRONMENT,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const tail = createOutputTail();
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk: Buffer) => tail.push(chunk));
  const stdout = createOutputTail();
  child.stdout.on("data", (chunk: Buffer) => stdout.push(chunk));
  const end = createGroupTerminator(child, timers);
  process.on("exit", end.now);
  let timedOut = false;
  const cancel = timers.after(timeoutMs, () => {
    timedOut = true;
    end.begin();
  });
  signal.addEventListener("abort", end.begin, { once: true });
  try {
    const { exitCode, endedBy } = await waitForExit(child, program, timers);
    if (signal.aborted) throw aborted(program);
    const { text: output, cut } = tail.text();
    return { exitCode, endedBy, timedOut, output, cut, stdout: stdout.whole() };
  } finally {
    cancel();
    end.finish();
    process.off("exit", end.now);
    signal.removeEventListener("abort", end.begin);
  }
}

type GroupTerminator = {
  readonly begin: () => void;
  readonly finish: () => void;
  /** Kills the group at once, for when sealwatch itself exits. */
  readonly now: () => void;
};

/**
 * Child processes can outlive the program, so once `begin` was called the group is killed even if the program itself
 * has exited.
 */
function createGroupTerminator(child: ChildProcess, timers: Timers): GroupTerminator {
  let cancel: (() => void) | undefined;
  const send = (signal: NodeJS.Signals): void => {
    if (child.pid === undefined) return;
    try {
      process.kill(-child.pid, signal);
    } catch {
      // The group has exited.
    }
  };
  const kill = (): void => {
    send("SIGKILL");
    // A child that left the group may hold the pipes open for ever.
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  return {
    now: kill,
    begin: () => {
      if (cancel !== undefined) return;
      send("SIGTERM");
      cancel = timers.after(GRACE_MS, kill);
    },
    finish: () => {
      if (cancel === undefined) return;
      cancel();
      kill();
    },
  };
}

async function waitForExit(
  child: ChildProcess,
  program: string,
  timers: Timers,
): Promise<Pick<ProcessResult, "exitCode" | "endedBy">> {
  const { promise, resolve, reject } = Promise.withResolvers<Pick<ProcessResult, "exitCode" | "endedBy">>();
  child.once("error", (error) => reject(cannotStart(program, error)));
  let cancel = (): void => {};
  child.once("exit", (code, signal) => {
    const end = { exitCode: code ?? -1, endedBy: signal ?? "" };
    cancel = timers.after(DRAIN_MS, () => resolve(end));
    child.once("close", () => resolve(end));
  });
  const end = await promise;
  cancel();
  child.stdout?.destroy();
  child.stderr?.destroy();
  return end;
}

function cannotStart(program: string, error: Error): FailureError {
  const { code = "unknown" } = error as NodeJS.ErrnoException;
  return new FailureError(
    {
      reason: "refused",
      retryable: false,
      message: `cannot run ${program}: ${code}; check that it and its directory exist and that sealwatch may run it`,
    },
    { cause: error },
  );
}

function aborted(program: string): FailureError {
  return new FailureError({
    reason: "aborted",
    retryable: false,
    message: `cannot finish ${program}: the step timed out or the run was aborted, so it was stopped with all its child processes; check what it did`,
  });
}

/** The output that would be captured from a program that writes this text. */
export function capturedOutput(written: string): Pick<ProcessResult, "output" | "cut" | "stdout"> {
  const tail = createOutputTail();
  tail.push(Buffer.from(written));
  const { text: output, cut } = tail.text();
  return { output, cut, stdout: tail.whole() };
}

/** Keeps the end of a process's output, in bounded memory. */
type OutputTail = {
  readonly push: (chunk: Buffer) => void;
  /** The last lines, with secrets redacted and control characters removed. `cut`: earlier output was dropped. */
  readonly text: () => { readonly text: string; readonly cut: boolean };
  /** Everything as it was written; empty if some of it was dropped. */
  readonly whole: () => string;
};

/** More is buffered than shown, so that redaction sees a secret in full. */
const BUFFER_BYTES = 64 * 1024;
const SHOWN_CHARS = 8 * 1024;

function createOutputTail(): OutputTail {
  let pieces: Buffer[] = [];
  let bytes = 0;
  let lost = false;
  return {
    push: (chunk) => {
      pieces.push(chunk);
      bytes += chunk.length;
      if (bytes <= 2 * BUFFER_BYTES) return;
      pieces = [Buffer.concat(pieces).subarray(-BUFFER_BYTES)];
      bytes = BUFFER_BYTES;
      lost = true;
    },
    whole: () => (lost ? "" : Buffer.concat(pieces).toString("utf8")),
    text: () => {
      const held = Buffer.concat(pieces).toString("utf8");
      // The first line may start in the middle of a secret, which redaction would not recognise.
      const whole = lost ? withoutFirstLine(held) : held;
      const clean = redact(stripControlSequences(whole));
      if (clean.length <= SHOWN_CHARS) return { text: clean, cut: lost };
      return { text: withoutFirstLine(clean.slice(-SHOWN_CHARS)), cut: true };
    },
  };
}

/**
 * Replaces control sequences with a space instead of removing them: redaction would miss a secret that is joined to a
 * letter.
 */
function stripControlSequences(text: string): string {
  return stripVTControlCharacters(text.replaceAll("\u001B", " \u001B"))
    .replaceAll(/\r\n?/gu, "\n")
    .replaceAll(/[^\P{C}\n\t]/gu, " ");
}

/** A text of a single line gives nothing, because its start is unknown. */
function withoutFirstLine(text: string): string {
  const at = text.indexOf("\n");
  return at === -1 ? "" : text.slice(at + 1);
}
