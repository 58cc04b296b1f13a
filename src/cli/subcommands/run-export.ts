import { existsSync, rmSync, writeFileSync } from "node:fs";
import { errorCode } from "../../lib/failure.ts";
import { EXIT } from "../io.ts";
import type { RemoteTerminal } from "../run/run-access.ts";
import { noSuchRun, withRuns, type RunTerminal } from "../run/run-terminal.ts";

export const EXPORT_FORMATS = ["markdown", "json", "postmortem"] as const;

/** Without `output`, the export is printed. */
export type ExportOptions = { readonly format: string; readonly output: string | undefined };

export async function writeExport(
  terminal: Pick<RunTerminal, "io" | "settings" | "env"> | RemoteTerminal,
  runId: string,
  { format, output }: ExportOptions,
): Promise<number> {
  const { io } = terminal;
  const wanted = EXPORT_FORMATS.find((each) => each === format);
  if (wanted === undefined) {
    io.err(`sealwatch run export: --format takes markdown or json, not "${format}"`);
    return EXIT.badInput;
  }
  return await withRuns(terminal, async (access) => {
    const text = await access.exportRun(runId, wanted);
    if (text === undefined) return await noSuchRun(io, access, runId);
    if (output === undefined) {
      io.exact(text);
      return EXIT.fine;
    }
    writeNew(output, text);
    io.err(`${runId}: written to ${output}`);
    return EXIT.fine;
  });
}

const WHY_NOT_WRITTEN: Readonly<Record<string, string>> = {
  EEXIST: "it exists, and is never overwritten",
  ENOENT: "its folder does not exist",
  ENOTDIR: "its folder is a file",
  EACCES: "this user may not write there",
  EROFS: "the file system is read-only",
  ENOSPC: "the disk is full",
};

/** Never overwrites a file, and removes a partly written one: half an export is no evidence. */
function writeNew(file: string, text: string): void {
  try {
    writeFileSync(file, text, { flag: "wx", mode: 0o600 });
  } catch (error) {
    const code = errorCode(error) ?? "unknown error";
    if (code !== "EEXIST" && existsSync(file)) rmSync(file, { force: true });
    const why = WHY_NOT_WRITTEN[code] ?? `the system refused (${code})`;
    throw new Error(`cannot write the export to ${file}: ${why}; name another file with --output`, { cause: error });
  }
}
