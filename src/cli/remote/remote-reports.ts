import { z } from "zod";
import type { ReportKind, Reports } from "../../diagnosis/reports/reporter.ts";
import type { ReportRequest, ReportSource } from "../reports/report-source.ts";
import type { RemoteTerminal } from "../run/run-access.ts";
import { openTerminalApi } from "./terminal-api.ts";

const Names = z.object({ usable: z.array(z.string()), leftOut: z.array(z.string()) });

/** An empty list of reports is refused, because it would be read as "nothing is wrong". */
const Found = z.array(z.looseObject({})).min(1);

/**
 * These timeouts are long because the server repeats a poll if a node hangs, and `expiry` may read every secret's
 * metadata.
 */
const TIMEOUTS_MS: Readonly<Record<ReportKind, number>> = {
  status: 30_000,
  changes: 30_000,
  why: 60_000,
  expiry: 600_000,
};

/** Asks a server, which reads the clusters with its own tokens and checks the person's role. */
export async function openRemoteReports<Kind extends ReportKind>(
  terminal: RemoteTerminal,
  { kind, cluster, query = "" }: ReportRequest<Kind>,
): Promise<ReportSource<Kind>> {
  const { io, signal } = terminal;
  const api = openTerminalApi(terminal);
  const names = await api.call("clusters", Names, { signal });
  if (cluster === undefined && names.leftOut.length > 0)
    io.err(`sealwatch: not checked, because the server's configuration has errors: ${names.leftOut.join(", ")}`);
  const search = new URLSearchParams({ ...(cluster !== undefined && { cluster }), ...(query !== "" && { query }) });
  const [path, options] = [`reports/${kind}?${search.toString()}`, { signal, timeoutMs: TIMEOUTS_MS[kind] }];
  return {
    names,
    read: async () => (await api.call(path, Found, options)) as unknown as readonly Reports[Kind][],
    close: async () => {},
  };
}
