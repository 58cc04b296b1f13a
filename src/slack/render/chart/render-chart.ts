import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { buffer, text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import type { Chart } from "../../../lib/chart.ts";
import { FailureError, type FailureReason } from "../../../lib/failure.ts";
import { programFile } from "../../../lib/package/files.ts";
import { redact } from "../../../lib/secret.ts";

/** Drawing takes less than a second, or a few on a busy machine. */
const TIMEOUT_MS = 30_000;
const FLAGS = ["--max-old-space-size=128", "--max-semi-space-size=2"];
const PROGRAM = fileURLToPath(programFile("slack/render/chart/render-process.ts"));

/** For tests. */
export type RenderOptions = { readonly timeoutMs?: number };

/**
 * Draws a chart in a child process: a PNG of at most 300 kB, 1200 pixels wide and 500 to 1500 high, with at most ten
 * series of 200 points. Any data gives an image. Throws `FailureError` if the process crashes or takes over 30 s.
 */
export async function renderChart(chart: Chart, { timeoutMs = TIMEOUT_MS }: RenderOptions = {}): Promise<Uint8Array> {
  // The child gets an empty environment, because ours holds secrets.
  const child = spawn(process.execPath, [...FLAGS, PROGRAM], { env: {}, stdio: "pipe" });
  const kill = (): void => void child.kill("SIGKILL");
  const timer = setTimeout(kill, timeoutMs);
  process.on("exit", kill);
  try {
    feed(child, chart);
    const [png, stderr, code] = await Promise.all([buffer(child.stdout), text(child.stderr), exitOf(child)]);
    if (code === 0) return png;
    if (child.killed) throw failure("timeout", `no image in ${timeoutMs} ms`);
    throw failure("server-error", errorLine(stderr) ?? `the process ended with ${code ?? "a signal"}`);
  } finally {
    clearTimeout(timer);
    process.off("exit", kill);
  }
}

async function exitOf(child: ChildProcessWithoutNullStreams): Promise<number | null> {
  const [code] = (await once(child, "close")) as [number | null];
  return code;
}

/** Ignores a broken pipe: if the child has died, its exit says more. */
function feed(child: ChildProcessWithoutNullStreams, chart: Chart): void {
  child.stdin.on("error", () => {});
  child.stdin.end(JSON.stringify(chart));
}

/** Picks the error's message from a stack trace. */
function errorLine(stderr: string): string | undefined {
  const line = stderr.split("\n").find((each) => /^\w*Error\b/u.test(each));
  return line === undefined ? undefined : redact(line).slice(0, 300);
}

function failure(reason: FailureReason, why: string): FailureError {
  return new FailureError({
    reason,
    retryable: false,
    message: `cannot render a chart: ${why}; the message is sent without it`,
  });
}
