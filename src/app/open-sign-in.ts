import type { Access } from "../config/sections/access.ts";
import type { SignIn as SignInConfig } from "../config/sections/sign-in.ts";
import type { SecretSource } from "../config/sections/values.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { readSecret } from "../lib/files/read-secret.ts";
import type { Logger } from "../lib/logger.ts";
import { covers, type Actor } from "../people/access/person.ts";
import type { ReadUserinfo } from "../people/identity/id-tokens.ts";
import { createOidcClient, type OidcClient } from "../people/identity/oidc-client.ts";
import { createSessions, type SessionStore } from "../people/identity/sessions.ts";
import { groupsToAskFirst } from "../people/lookup/on-call.ts";
import { findResponder, type People } from "../people/lookup/people.ts";
import type { Store } from "../runs/store/store.ts";
import { createSignInLog } from "../web/sign-in/failure-log.ts";
import { trustProxy } from "../web/sign-in/proxy.ts";
import type { SignIn } from "../web/sign-in/sign-in.ts";
import type { LazyRunService } from "./lazy-runs.ts";
import { openPeople } from "./open-people.ts";
import { systemClock } from "./system.ts";
import type { MonitoringContext } from "./monitoring.ts";

type SignInContext = Pick<MonitoringContext, "env" | "logger" | "reloadable" | "store"> & {
  readonly runs: LazyRunService;
};

/** Makes no request. Secrets are read at each use, and `access` follows reloads. */
export function openSignIn(context: SignInContext, config: SignInConfig, publicUrl: string): SignIn {
  const { env, logger, reloadable, store, runs } = context;
  const { sessionKey, sessionLength: lengthMs, oidc, proxy, anonymous } = config;
  const access = (): Access => reloadable.config.current().access;
  const people = openPeople({ config: reloadable.config.current, env, logger });
  const reading = (source: SecretSource) => async () =>
    await readSecret(source, { env }).catch(hideErrorDetails("a secret cannot be read", logger));
  const hideCaFile = (error: unknown): never => {
    const { caFile, certFile, keyFile, proxy: via } = access().oidc ?? {};
    const files = [caFile, certFile, keyFile, typeof via === "object" && "file" in via ? via.file : undefined];
    const file = files.find((each) => each !== undefined && String(error).includes(each));
    if (file === undefined) throw error;
    return hideErrorDetails(
      `the provider's ${file === caFile ? "CA file" : "certificate or proxy"} cannot be used`,
      logger,
    )(error);
  };
  const provider = (): OidcClient =>
    createOidcClient({
      oidc: issuerOf(access()),
      scopes: oidc?.scopes ?? [],
      readClientSecret: oidc?.clientSecret && reading(oidc.clientSecret),
      redirectUri: `${publicUrl}/sign-in/callback`,
      proxies: env,
    });
  const { slack } = reloadable.config.current();
  const claims = () => access().groups.flatMap(({ claim }) => claim ?? []);
  return {
    publicUrl,
    sessions: createSessions({
      readKey: reading(sessionKey),
      lengthMs,
      memory: createSessionStore(store.store, logger),
      clock: systemClock,
    }),
    provider: oidc && {
      begin: async (next) => await provider().begin(next).catch(hideCaFile),
      finish: async (response, pending) => await provider().finish(response, pending).catch(hideCaFile),
    },
    proxy:
      proxy &&
      withFailureLog(trustProxy({ ...proxy, readSecret: proxy.secret && reading(proxy.secret), claims }), logger),
    verify: async (token, readUserinfo) =>
      await people.verify(token, readUserinfo && withFailureWarning(readUserinfo, logger)).catch(hideCaFile),
    actorOf: people.byIdentity,
    findResponder: async (name) => await findResponder(people, name),
    responders: async () => (await people.listed()).filter(({ role }) => covers(role, "responder")),
    help: slack && { mayEscalate: slack.escalateTo !== undefined },
    onCall: async () => await listOnCall(people, access()),
    anonymous,
    breakGlass: () => access().breakGlass.enabled,
    // Without Slack, the engine begins with the first request that needs it.
    runs: {
      start: async (request) => await (await runs.begin()).start(request),
      request: async (request) => await (await runs.begin()).request(request),
    },
  };
}

function withFailureLog(proxy: NonNullable<SignIn["proxy"]>, logger: Logger): NonNullable<SignIn["proxy"]> {
  const logFailure = createSignInLog(logger, systemClock);
  return async (request) =>
    await proxy(request).catch((error: unknown) => {
      logFailure(error);
      throw error;
    });
}

/** The sign-in may succeed without the endpoint, and then nothing else reports its failure. */
function withFailureWarning(readUserinfo: ReadUserinfo, logger: Logger): ReadUserinfo {
  return async () =>
    await readUserinfo().catch((error: unknown) => {
      logger.warn("cannot read a person's claims", { why: toFailure(error).message });
      throw error;
    });
}

function issuerOf({ oidc }: Access): NonNullable<Access["oidc"]> {
  if (oidc !== undefined) return oidc;
  const message =
    "cannot sign you in: the section `access` of the configuration is wrong; `sealwatch config check` says how";
  throw new FailureError({ reason: "refused", retryable: false, message });
}

function createSessionStore({ records, inbox }: Pick<Store, "records" | "inbox">, logger: Logger): SessionStore {
  const hide = hideErrorDetails("the store is unavailable", logger);
  return {
    get: async (key) => await records.get(key).catch(hide),
    put: async (key, text) => await records.put(key, text).catch(hide),
    first: async (key) => await inbox.first(key, systemClock.now()).catch(hide),
  };
}

/** These failures name files and hosts, and reach visitors who are not signed in. So only the log gets the details. */
function hideErrorDetails(why: string, logger: Logger): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof FailureError)) throw error;
    const { reason, retryable, message } = error;
    logger.error("cannot check a sign-in", { why: message });
    throw new FailureError({ reason, retryable, message: `cannot check the sign-in: ${why}; see sealwatch's log` });
  };
}

async function listOnCall(people: People, access: Access): Promise<readonly Actor[]> {
  const first = groupsToAskFirst(access.groups);
  return first.length === 0
    ? []
    : (await people.listed()).filter(({ groups }) => groups.some((group) => first.includes(group)));
}
