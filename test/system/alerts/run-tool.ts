import { execFile } from "node:child_process";
import { requireBinary } from "../../support/binaries.ts";

/** Runs a tool to its end: its exit code, and everything that it said. */
export async function runTool(
  tool: "promtool" | "promtool-3" | "amtool",
  ...args: readonly string[]
): Promise<{ code: number; said: string }> {
  return new Promise((resolve) => {
    execFile(requireBinary(tool), args, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : 1, said: stdout + stderr });
    });
  });
}
