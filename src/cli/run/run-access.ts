import type { LogQuote } from "../../diagnosis/logs/log-quote.ts";
import type { NextAction } from "../../diagnosis/advice/next-action.ts";
import type { Incident, IncidentDetails } from "../../incidents/incident.ts";
import type { Actor, Person } from "../../people/access/person.ts";
import type { AvailableRunbooks } from "../../runbook/request/read-request.ts";
import type { RunEvent } from "../../runs/engine/events.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import type { RunService } from "../../runs/runner/ports.ts";
import type { CatchUpLine } from "../../runs/screen/catch-up.ts";
import type { ExportRun } from "../../web/sources.ts";
import type { Io } from "../io.ts";
import type { Env } from "../settings.ts";

/** A terminal that has no configuration and no store, and queries a running server instead. */
export type RemoteTerminal = {
  readonly server: string;
  /** Without an ID token, the token of `sealwatch login` is sent. */
  readonly idTokenFile?: string | undefined;
  readonly io: Io;
  readonly env: Env;
  readonly signal: AbortSignal;
};

export type ClusterAccess = {
  /** As `status` shows it. Undefined if nothing is wrong, or the cluster cannot be read. Never throws. */
  readonly nextAction: (cluster: string, signal: AbortSignal) => Promise<NextAction | undefined>;
  /** For a run with these topics. Undefined if the cluster cannot be read. Never throws. */
  readonly logQuotes: (
    cluster: string,
    topics: readonly string[],
    signal: AbortSignal,
  ) => Promise<readonly LogQuote[] | undefined>;
  readonly mayHaveLogs: (cluster: string) => boolean;
};

/** The runs and the user, whether the store is here or behind a server. */
export type RunAccess = {
  readonly runs: Pick<RunService, "get" | "summaries" | "start" | "request" | "subscribe">;
  readonly clusters: ClusterAccess;
  /** The user with their current role. Throws `FailureError` if their token is not valid. */
  readonly who: () => Promise<Actor>;
  /** Undefined if the server is too old to provide it. */
  readonly offer: () => Promise<AvailableRunbooks | undefined>;
  /** Lets this process execute runs, unless the server does. */
  readonly begin: () => Promise<void>;
  /** A string says why this person cannot be put in charge of a run. */
  readonly findResponder: (name: string) => Promise<Person | string>;
  /** Empty if the server is too old to provide it. */
  readonly catchUp: (run: OpenRun) => Promise<readonly CatchUpLine[]>;
  readonly events: (runId: string) => Promise<readonly RunEvent[]>;
  readonly exportRun: ExportRun;
  /** With log text. */
  readonly incidents: {
    readonly list: () => Promise<readonly Incident[]>;
    readonly get: (id: string) => Promise<IncidentDetails | undefined>;
  };
};
