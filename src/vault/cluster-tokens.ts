import type { ClusterConfig } from "../config/sections/cluster.ts";
import type { SecretSource } from "../config/sections/values.ts";
import type { Clock, Timers } from "../lib/clock.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { readToken } from "../lib/files/read-secret.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import type { AuthStats, TokenSource, VaultTransport } from "./call.ts";
import { LoginToken } from "./login/login-token.ts";
import { createTokenApi, type ReadSecret } from "./login/token-api.ts";
import type { Tokens } from "./transport.ts";

export type TokenConfig = Pick<
  ClusterConfig,
  "name" | "token" | "operatorToken" | "operator" | "auth" | "namespace" | "readOnly"
> & {
  /** The configuration key of `auth`, if it is not the cluster's own `auth`. */
  readonly authKey?: string;
};

export type LoginDependencies = {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly readSecret: ReadSecret;
  readonly logger?: Logger;
  /** From 0 to 1: jitter, so that several instances do not log in at the same moment. */
  readonly random: () => number;
};

/** `transports` is called at each login, because discovery adds and removes nodes. */
type TokenDependencies = {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Without it, calls that need the token from `auth` are denied. */
  readonly login: LoginDependencies | undefined;
  readonly transports: () => readonly VaultTransport[];
  readonly clusterId: () => string | undefined;
};

export type ClusterTokens = Tokens & {
  /** Undefined unless sealwatch logs in by itself. */
  readonly stats: (() => AuthStats) | undefined;
  readonly close: () => Promise<void>;
};

/** Sends nothing until the first call that needs a token. */
export function createClusterTokens(config: TokenConfig, dependencies: TokenDependencies): ClusterTokens {
  const { env } = dependencies;
  const read = config.token === undefined ? loginToken(config, dependencies) : createTokenSource(config.token, env);
  const operate = operateSource(config, read, env);
  return {
    ...(read === undefined ? {} : { read }),
    ...(operate === undefined ? {} : { operate }),
    stats: read?.stats?.bind(read),
    close: async () => await read?.close?.(),
  };
}

function operateSource(
  { name, operator, operatorToken, readOnly }: TokenConfig,
  read: TokenSource | undefined,
  env: TokenDependencies["env"],
): TokenSource | undefined {
  if (readOnly === true) return undefined;
  if (operator !== undefined) return approvalOnly(name);
  return operatorToken === undefined ? read : createTokenSource(operatorToken, env);
}

function loginToken(
  { name, auth, authKey, namespace }: TokenConfig,
  dependencies: TokenDependencies,
): TokenSource | undefined {
  const { login, transports, clusterId } = dependencies;
  if (auth === undefined) return undefined;
  if (login === undefined) return withoutLogin(name);
  const { clock, timers, readSecret, random, logger = silentLogger } = login;
  const where = { cluster: name, auth, authKey, namespace: auth.namespace ?? namespace };
  const api = createTokenApi({ ...where, transports, clusterId, readSecret });
  return new LoginToken({ cluster: name, api, clock, timers, random, logger });
}

function withoutLogin(cluster: string): TokenSource {
  return {
    read: async () => {
      const message = `cannot read ${cluster} with a token: this command does not log in; use \`sealwatch status --login\``;
      throw new FailureError({ reason: "denied", retryable: false, message });
    },
  };
}

/** Reads a configured token again for each call. Without a usable token the call fails with `denied`. */
export function createTokenSource(
  source: SecretSource,
  env: Readonly<Record<string, string | undefined>>,
): TokenSource {
  return {
    read: async () =>
      await readToken(source, { env }).catch((error: unknown) => {
        throw new FailureError({ ...toFailure(error), reason: "denied" }, { cause: error });
      }),
  };
}

/** With `clusters[].operator` there is no standing token for actions: only an approved call gets one. */
function approvalOnly(cluster: string): TokenSource {
  return {
    read: async () => {
      throw new FailureError({
        reason: "denied",
        retryable: false,
        message: `cannot give a token for actions on ${cluster}: no approval, no token; clusters[].operator mints one for each approved call`,
      });
    },
  };
}
