import type { ReportKind } from "../../diagnosis/reports/reporter.ts";
import { whyNotUsable } from "../../vocabulary/cluster-names.ts";
import { EXIT } from "../io.ts";
import type { AnyTerminal } from "../options.ts";
import type { ReportRequest, ReportSource } from "./report-source.ts";

/** Returns the exit code. `print` reads and prints the reports, and returns false if they should give exit code 1. */
export async function withReports<Kind extends ReportKind>(
  terminal: AnyTerminal,
  request: ReportRequest<Kind>,
  print: (read: ReportSource<Kind>["read"]) => Promise<boolean>,
): Promise<number> {
  const { kind, cluster } = request;
  const { names, read, close } =
    "server" in terminal
      ? await (await import("../remote/remote-reports.ts")).openRemoteReports(terminal, request)
      : await (await import("./local-reports.ts")).openLocalReports(terminal, request);
  try {
    if (!names.usable.some((name) => cluster === undefined || name === cluster)) {
      terminal.io.err(`sealwatch ${kind}: ${whyNotUsable(names, cluster ?? names.leftOut[0] ?? "")}`);
      return EXIT.badInput;
    }
    // A cluster that was left out of the configuration was not checked, so the result cannot be success.
    const isComplete = cluster !== undefined || names.leftOut.length === 0;
    return (await print(read)) && isComplete ? EXIT.fine : EXIT.failed;
  } finally {
    await close();
  }
}
