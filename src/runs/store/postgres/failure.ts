import { DatabaseError } from "pg";
import { explainConnection } from "../../../lib/connection-error.ts";
import { errorCode, FailureError, type FailureReason } from "../../../lib/failure.ts";

type FailedOperation = { readonly what: string; readonly where: string };

type Explanation = {
  readonly codes: readonly string[];
  readonly reason: FailureReason;
  readonly retryable: boolean;
  readonly why: string;
  readonly advice: string;
};

/** SQLSTATEs (appendix A of PostgreSQL's manual) that an operator can act on. */
const EXPLANATIONS: readonly Explanation[] = [
  {
    codes: ["28P01"],
    reason: "denied",
    retryable: false,
    why: "the password is wrong, or there is no such user",
    advice: "check store.postgres.user and password",
  },
  {
    codes: ["28000"],
    reason: "denied",
    retryable: false,
    why: "the server does not allow this kind of login",
    advice: "look for a line for this user, database and address in its pg_hba.conf, and check store.postgres.tls",
  },
  {
    codes: ["3D000"],
    reason: "not-found",
    retryable: false,
    why: "there is no such database",
    advice: "create it, or correct store.postgres.database",
  },
  {
    codes: ["42501"],
    reason: "denied",
    retryable: false,
    why: "this user may not do that",
    advice: "let it own the schema: CREATE SCHEMA sealwatch AUTHORIZATION <the user>",
  },
  {
    codes: ["53300"],
    reason: "rate-limited",
    retryable: true,
    why: "the server has no connection left",
    advice: "raise its max_connections; every instance needs 6",
  },
  {
    codes: ["25006"],
    reason: "standby",
    retryable: true,
    why: "this server is a standby, or is set to be read-only",
    advice: "point store.postgres.host at the primary, and check its default_transaction_read_only",
  },
  {
    codes: ["57P01", "57P02", "57P03"],
    reason: "unreachable",
    retryable: true,
    why: "the server is shutting down or starting up",
    advice: "wait until it is up",
  },
  {
    codes: ["57014", "55P03"],
    reason: "timeout",
    retryable: true,
    why: "it took too long",
    advice: "look for locks and load in the database (pg_stat_activity)",
  },
  {
    codes: ["53100"],
    reason: "server-error",
    retryable: true,
    why: "the server's disk is full",
    advice: "make room there",
  },
  {
    codes: ["XX001", "XX002"],
    reason: "invalid-answer",
    retryable: false,
    why: "the database is corrupt",
    advice: "restore a backup with sealwatch store restore",
  },
];

/** The message names the host and the database, and never the password. */
export function postgresFailure({ what, where }: FailedOperation, error: unknown): FailureError {
  if (error instanceof FailureError) return error;
  const code = errorCode(error);
  const explained = EXPLANATIONS.find(({ codes }) => codes.includes(code ?? ""));
  const { reason, retryable, why, advice } = explained ?? ofConnection(code) ?? unexplained(error);
  const suffix = code === undefined ? "" : ` (${code})`;
  const message = `cannot ${what} in ${where}: ${why}${suffix}; ${advice}`;
  return new FailureError({ reason, retryable, message }, { cause: error });
}

const ADVICE = {
  refused: "check that the server runs, and store.postgres.host and port",
  "no-name": "check store.postgres.host and the DNS",
  "certificate-authority": "set store.postgres.tls.caFile to the CA's certificate",
  "certificate-name": "set store.postgres.tls.serverName to a name that is in it",
  "not-tls": "check the port and store.postgres.tls",
};

function ofConnection(code: string | undefined): Omit<Explanation, "codes"> | undefined {
  const { cause, handshake, why, advice } = explainConnection({ code }, { advice: ADVICE });
  if (cause === "unknown") return undefined;
  const mayPass = handshake === undefined || handshake === "certificate-not-yet-valid" || handshake === "not-tls";
  return { reason: mayPass ? "unreachable" : "denied", retryable: mayPass, why, advice };
}

/** An error that does not come from the server means that the connection failed. */
function unexplained(error: unknown): Omit<Explanation, "codes"> {
  const why = error instanceof Error ? error.message : String(error);
  if (error instanceof DatabaseError)
    return {
      reason: "server-error",
      retryable: false,
      why,
      advice: "look the code up in PostgreSQL's manual, appendix A",
    };
  return { reason: "unreachable", retryable: true, why, advice: "check the server, the network, and store.postgres" };
}
