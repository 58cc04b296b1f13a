import type { Operator as OperatorConfig } from "../../config/sections/cluster.ts";
import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { silentLogger, type LogFacts, type Logger } from "../../lib/logger.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { Secret } from "../../lib/secret.ts";
import { mintedPolicyName } from "../../vocabulary/vault-policy.ts";
import type { CallOptions, VaultTransport } from "../call.ts";
import type { Operator, OperatorCall, OperatorEnd, OperatorSession, VaultCluster } from "../cluster.ts";
import type { LoginDependencies, TokenConfig } from "../cluster-tokens.ts";
import { chooseNode, loginPath, type ReadSecret } from "../login/token-api.ts";
import { checkGrant, checkLoginTtl, logIn, mintToken, type Login } from "./mint.ts";
import { revokeCredential, type RevocationResult } from "./revoke.ts";
import { sessionCluster } from "./session-cluster.ts";

type OperatorDependencies = Pick<MintingOptions, "cluster" | "transports" | "clusterId"> & {
  /** If this is undefined, there is no login, and so nothing is minted. */
  readonly login: LoginDependencies | undefined;
};

/** Sends nothing until a call is approved. */
export function createOperator(config: TokenConfig, dependencies: OperatorDependencies): Operator {
  const { name, operator, operatorToken, token, auth, namespace } = config;
  const { login, ...rest } = dependencies;
  if (config.readOnly === true)
    return refusingOperator(
      "read-only",
      `sealwatch only watches ${name} (clusters[].readOnly), so a person makes this call`,
    );
  if (operator !== undefined) {
    const explanation = unusable(name, "there is no login here", "this part of sealwatch only reads");
    return login === undefined
      ? refusingOperator("minted", explanation)
      : createMintingOperator({ ...rest, ...login, name, config: operator, namespace });
  }
  if (operatorToken !== undefined)
    return staticOperator(rest.cluster, "the configured token for actions (clusters[].operatorToken)");
  if (token !== undefined)
    return staticOperator(rest.cluster, "the configured token for reading (clusters[].token), which may act too");
  if (auth !== undefined)
    return staticOperator(rest.cluster, "the token that sealwatch logged in for (clusters[].auth), which may act too");
  const advice = "set clusters[].operator (a token for each approved call) or clusters[].operatorToken";
  return refusingOperator("none", unusable(name, "none is configured", advice));
}

function staticOperator(cluster: () => VaultCluster, source: string): Operator {
  return {
    kind: "static",
    describe: () => `${source}; it serves every call, and nothing is revoked after this one`,
    open: async () => ({
      cluster: cluster(),
      end: async () => ({ text: "the configured token was used: nothing was minted", revoked: "not-needed" }),
    }),
  };
}

function refusingOperator(kind: Exclude<Operator["kind"], "static">, message: string): Operator {
  return {
    kind,
    describe: () => message,
    open: async () => {
      throw new FailureError({ reason: "denied", retryable: false, message });
    },
  };
}

function unusable(name: string, why: string, advice: string): string {
  return `cannot give a token for actions on ${name}: ${why}; ${advice}`;
}

/** `transports` is called for each request, because discovery adds and removes nodes. */
type MintingOptions = {
  /** A function, because the cluster holds its operator and so is created after it. */
  readonly cluster: () => VaultCluster;
  readonly name: string;
  readonly config: OperatorConfig;
  /** The cluster's namespace. The auth method's own namespace takes priority. */
  readonly namespace: string | undefined;
  readonly transports: () => readonly VaultTransport[];
  readonly clusterId: () => string | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly readSecret: ReadSecret;
  readonly logger?: Logger;
};

/**
 * Choosing a node, logging in and minting get a third of the call's time, within these bounds. Behind a blocked audit
 * device they take 40 s, and a call that has to get past such a device must still get its token.
 */
const OPEN_MS = { least: 10_000, most: 120_000 };

/**
 * For each approved call, logs in and mints a token that has only the action's policy, lives only for the call's time
 * and is not renewable. A token that grants more is revoked unused. Nothing is kept after the call.
 */
export function createMintingOperator(options: MintingOptions): Operator {
  const { config } = options;
  return {
    kind: "minted",
    describe: (action) => {
      const policy = mintedPolicyName(config.policyPrefix, action);
      return (
        `a token for this call alone, minted when it is approved (${config.auth.method} login at ${mountOf(config)}, token role ` +
        `${config.tokenRole}, policy ${policy}) and revoked after it; while Vault is sealed or has no leader there is none`
      );
    },
    open: async (call, limits) => await new MintedCredential(options, call).open(limits),
  };
}

function timeToOpen({ ttlMs }: OperatorCall): number {
  return Math.min(OPEN_MS.most, Math.max(OPEN_MS.least, Math.ceil(ttlMs / 3)));
}

function mountOf({ auth }: OperatorConfig): string {
  return loginPath(auth).replace(/\/login$/u, "");
}

/** The credential of one call, from its login to its revocation. */
class MintedCredential {
  readonly #options: MintingOptions;
  readonly #call: OperatorCall;
  readonly #policy: string;
  readonly #namespace: string | undefined;
  readonly #logger: Logger;
  #over = false;
  #ending: Promise<OperatorEnd> | undefined;
  /** When the last of the credential's tokens expires by itself. */
  #diesAt: Timestamp = 0;

  constructor(options: MintingOptions, call: OperatorCall) {
    this.#options = options;
    this.#call = call;
    this.#policy = mintedPolicyName(options.config.policyPrefix, call.action);
    this.#namespace = options.config.auth.namespace ?? options.namespace;
    this.#logger = options.logger ?? silentLogger;
  }

  async open({ timeoutMs = timeToOpen(this.#call), signal }: CallOptions): Promise<OperatorSession> {
    const late = timeoutSignal(timeoutMs);
    // The login must leave time for minting.
    const limits = {
      signal: signal === undefined ? late : AbortSignal.any([signal, late]),
      timeoutMs: Math.ceil(timeoutMs / 2),
    };
    const { transport, login } = await this.#logIn(limits);
    const minted = await this.#mint(transport, login, limits);
    const { cluster, transports } = this.#options;
    const session = { token: minted, isOver: () => this.#over };
    return {
      cluster: sessionCluster(cluster(), transports, session),
      end: async () => await (this.#ending ??= this.#end(login.token, minted)),
    };
  }

  async #logIn(limits: Required<CallOptions>): Promise<{ readonly transport: VaultTransport; readonly login: Login }> {
    const { name, config, clock, readSecret } = this.#options;
    try {
      const transport = await this.#choose({ signal: limits.signal });
      const login = await logIn(transport, { auth: config.auth, namespace: this.#namespace, readSecret }, limits);
      this.#diesAt = login.ttlMs === 0 ? Infinity : clock.now() + login.ttlMs;
      return { transport, login };
    } catch (error) {
      const { message, ...failure } = toFailure(error);
      const explanation = `cannot log in with clusters[].operator.auth of ${name} for ${this.#call.action}: ${message}`;
      throw new FailureError({ ...failure, message: explanation }, { cause: error });
    }
  }

  async #mint(transport: VaultTransport, login: Login, limits: CallOptions): Promise<Secret> {
    const { clock, config } = this.#options;
    const { run, step, isSingleUse = false } = this.#call;
    // Vault counts in seconds.
    const ttlMs = Math.max(1, Math.ceil(this.#call.ttlMs / 1000)) * 1000;
    const requested = {
      role: config.tokenRole,
      policy: this.#policy,
      ttlMs,
      run,
      step,
      isSingleUse,
      namespace: this.#namespace,
    };
    const tooLong = checkLoginTtl(login);
    if (tooLong !== undefined) throw await this.#refuse([tooLong], login.token);
    const given = await mintToken(transport, login.token, requested, limits).catch(async (error: unknown) => {
      // A token may have been minted all the same. Revoking the login revokes it too.
      throw this.#unminted(error, await this.#end(login.token, undefined));
    });
    const diesAt = given.ttlMs === 0 ? Infinity : clock.now() + given.ttlMs;
    this.#diesAt = given.orphan ? diesAt : Math.min(this.#diesAt, diesAt);
    const wrong = checkGrant(requested, given);
    if (wrong.length > 0) throw await this.#refuse(wrong, login.token, given.token);
    this.#logger.info("minted a token for one call", { ...this.#facts(), seconds: given.ttlMs / 1000 });
    return given.token;
  }

  async #end(login: Secret, minted: Secret | undefined): Promise<OperatorEnd> {
    this.#over = true;
    const held = { login, minted, namespace: this.#namespace };
    const revocation = await revokeCredential(held, { choose: this.#choose, timers: this.#options.timers });
    const { text, revoked } = endOf(revocation, this.#diesAt);
    if (revoked === "verified") this.#logger.info("revoked the token of a call", this.#facts());
    else this.#logger.warn("cannot prove that the token of a call is revoked", { ...this.#facts(), why: text });
    return { text, revoked };
  }

  readonly #choose = async (limits: CallOptions): Promise<VaultTransport> => {
    const { name, transports, clusterId } = this.#options;
    const advice = "unseal or start a node first: only a serving cluster mints and revokes tokens";
    return await chooseNode({ cluster: name, transports: transports(), clusterId: clusterId(), advice }, limits);
  };

  async #refuse(wrong: readonly string[], login: Secret, minted?: Secret): Promise<FailureError> {
    const { name } = this.#options;
    const { text } = await this.#end(login, minted);
    return new FailureError({
      reason: "refused",
      retryable: false,
      message:
        `cannot use the credential that ${name} gave for ${this.#call.action}: ${wrong.join(", and ")}. It was not used: ${text}; ` +
        `set it up as \`sealwatch policy operator\` and \`sealwatch policy actions\` print it`,
    });
  }

  #unminted(error: unknown, { revoked, text }: OperatorEnd): FailureError {
    const { name, config } = this.#options;
    const { message, ...failure } = toFailure(error);
    const rest = revoked === "verified" ? "" : `. As for the login: ${text}`;
    const explanation =
      `cannot mint a token for ${this.#call.action} on ${name} (token role ${config.tokenRole}, policy ${this.#policy}): ` +
      `${message}${rest}; \`sealwatch policy actions\` prints the role and its policies`;
    return new FailureError({ ...failure, message: explanation }, { cause: error });
  }

  #facts(): LogFacts {
    const { action, run, step } = this.#call;
    return { cluster: this.#options.name, action, run, step, policy: this.#policy };
  }
}

function endOf(revocation: RevocationResult, diesAt: Timestamp): OperatorEnd {
  if ("verifiedBy" in revocation)
    return {
      text: `the token of this call was revoked; ${revocation.verifiedBy} does not know it any more`,
      revoked: "verified",
    };
  const by = diesAt === Infinity ? "it never expires" : `it expires by ${timeOf(diesAt)}`;
  return {
    text: `it could not be proved that the token of this call is revoked (${revocation.why}); ${by}`,
    revoked: "unverified",
  };
}

function timeOf(at: Timestamp): string {
  return `${new Date(Math.ceil(at / 1000) * 1000).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
