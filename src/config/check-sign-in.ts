import { isProtectedAddress } from "../people/access/sources.ts";
import { configError, type ConfigProblem } from "./check-config.ts";
import type { Config } from "./schema.ts";
import type { SignInProxy } from "./sections/sign-in.ts";

/** Refuses a sign-in that could be overheard or forged, or that could give one person two votes. */
export function checkSignIn(config: Config): readonly ConfigProblem[] {
  const { signIn, access } = config;
  if (signIn === undefined) return [];
  const { oidc, proxy } = signIn;
  if (oidc !== undefined && proxy !== undefined)
    return [configError(["signIn"], "choice", "people sign in in one way: give either `oidc` or `proxy`")];
  const message = "no one can sign in: give either `oidc` or `proxy`, or give people a `token`";
  // Only a warning, because the last person with a token may have been revoked.
  const noWayIn: ConfigProblem = { path: ["signIn"], rule: "no-sign-in", severity: "warning", message };
  const noIssuer = "the issuer and the client id are missing: add `access.oidc`";
  return [
    ...((oidc ?? proxy ?? access.people.find(({ token }) => token !== undefined)) === undefined ? [noWayIn] : []),
    ...checkPublicUrl(config),
    ...(oidc !== undefined && access.oidc === undefined
      ? [configError(["signIn", "oidc"], "no-issuer", noIssuer)]
      : []),
    ...checkScopes(config),
    ...(proxy === undefined ? [] : checkProxy(proxy, config)),
  ];
}

function checkPublicUrl({ externalUrl, listen }: Config): readonly ConfigProblem[] {
  if (isProtectedAddress(externalUrl ?? `http://${listen}`)) return [];
  const why = "signing in needs an `externalUrl` with https, except on loopback: over http, sessions could be stolen";
  return [configError(["signIn"], "unprotected-sign-in", why)];
}

/** Google shows this mistake on a page of its own, so that sealwatch never hears of it. */
const WITHOUT_GROUPS_SCOPE = new Map([
  ["accounts.google.com", "Google"],
  ["login.microsoftonline.com", "Entra ID"],
]);

function checkScopes({ signIn, access }: Config): readonly ConfigProblem[] {
  const provider = WITHOUT_GROUPS_SCOPE.get(URL.parse(access.oidc?.issuer ?? "")?.hostname ?? "");
  const index = signIn?.oidc?.scopes.indexOf("groups") ?? -1;
  if (provider === undefined || index === -1) return [];
  const message = `${provider} has no scope \`groups\` and refuses every sign-in that asks for it; remove it`;
  return [{ path: ["signIn", "oidc", "scopes", index], rule: "unknown-scope", severity: "warning", message }];
}

function checkProxy({ addresses, secret, groupsHeader }: SignInProxy, { access }: Config): readonly ConfigProblem[] {
  const path = ["signIn", "proxy"];
  const untrusted = "any client could send the header: give `secret`, `addresses` or both";
  const twoIds =
    "a person who is not listed would have one id from the proxy and another from `access.oidc`, and so two votes: remove one of them";
  return [
    ...(addresses === undefined && secret === undefined ? [configError(path, "untrusted-proxy", untrusted)] : []),
    ...(groupsHeader !== undefined && access.oidc !== undefined
      ? [configError([...path, "groupsHeader"], "two-ids", twoIds)]
      : []),
  ];
}
