/** People sometimes type their password in place of the user name, and the user name is part of a login's path. */

/**
 * Matches a login path up to the user name. It does not match a role or user that is called `login`, a lease prefix
 * that an operator revokes, or a secret's name.
 */
const LOGIN = String.raw`(?<![\w-]|(?:revoke|renew|lookup|data)[\w-]{0,8}/)auth/(?:[^\s/"\x60]{1,80}/){1,4}?(?<!/(?:roles?|users|groups|certs)/)login/`;

/** A user name may contain spaces and slashes, so inside quotes it extends to the closing quote. */
const NAME_IN_TEXT = new RegExp(
  String.raw`(?<=(["\x60])[^\s"\x60]{0,200}(?: [^\s"\x60]{0,200})?)(${LOGIN})((?:(?!\\*\1)[^\n]){1,1024})|(${LOGIN})(\S+?(?=:? |$))`,
  "gimu",
);

const HAS_LOGIN = /\/login\//iu;

/** Replaces the name in each login path of a text. */
export function replaceLoginNames(text: string, replace: (name: string) => string): string {
  if (!HAS_LOGIN.test(text)) return text;
  return text.replaceAll(NAME_IN_TEXT, (...[, , quotedPath, quotedName, path, name]: (string | undefined)[]) => {
    return `${quotedPath ?? path}${replace(quotedName ?? name ?? "")}`;
  });
}

const IN_MOUNT = /^login\/(?=.)/isu;
const WITHOUT_MOUNT = new RegExp(`${LOGIN}(?=.)`, "isu");
const WITHOUT_AUTH = /^(?:v1\/)?(?:userpass|ldap|okta|radius)[^/]*\/login\/(?=.)/isu;

/** Where the user's name begins in a request's path, or -1. `mount` is within the namespace, and empty if unknown. */
export function findLoginName(path: string, mount: string): number {
  if (!HAS_LOGIN.test(path)) return -1;
  if (mount.startsWith("auth/") && path.startsWith(mount))
    return IN_MOUNT.test(path.slice(mount.length)) ? mount.length + "login/".length : -1;
  // `vault kv` first looks up a path's mount under `sys/internal/ui/mounts/`, so a login path can appear there too.
  if (mount !== "" && !path.startsWith("sys/internal/ui/mounts/") && !path.startsWith("auth/")) return -1;
  const match = WITHOUT_MOUNT.exec(path) ?? WITHOUT_AUTH.exec(path);
  return match === null ? -1 : match.index + match[0].length;
}
