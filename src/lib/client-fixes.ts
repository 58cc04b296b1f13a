/**
 * The command templates that fix a failing client. A name from the audit log is validated and quoted before it goes
 * into a command (P18).
 */
import { isPlainSegment } from "./placeholders.ts";
import { shellWord } from "./shell-word.ts";
import { renderPolicyRule } from "./vault-policy.ts";

/** Writes a call of the product's CLI in the fix's namespace. It quotes the arguments. */
type Cli = (subcommand: string, ...words: readonly string[]) => string;

type Template = { readonly purpose: string; readonly render: (cli: Cli, names: readonly string[]) => string };

function stanzaOf(path: string, capabilities: string): string {
  return shellWord(renderPolicyRule({ path, capabilities: capabilities.split(",") }));
}

const TEMPLATES = {
  // SAFETY: without `&&`, a read that fails would replace the whole policy with the stanza.
  "add-stanza": {
    purpose: "To add the stanza",
    render: (cli, [policy = "", path = "", capabilities = ""]) =>
      String.raw`old=$(${cli("policy read", policy)}) && printf '%s\n' "$old" ${stanzaOf(path, capabilities)} | ${cli("policy write", policy)} -`,
  },
  "create-policy": {
    purpose: "To create the policy",
    render: (cli, [policy = "", path = "", capabilities = ""]) =>
      `! ${cli("policy read", policy)} && echo ${stanzaOf(path, capabilities)} | ${cli("policy write", policy)} -`,
  },
  rollback: {
    purpose: "To roll it back",
    render: (cli, [secret = "", version = ""]) => cli("kv rollback", `-version=${version}`, secret),
  },
  undelete: {
    purpose: "To undelete it",
    render: (cli, [mount = "", secret = ""]) =>
      `${cli("write", `${mount}undelete/${secret}`)} versions=$(${cli("read", "-field=current_version", `${mount}metadata/${secret}`)})`,
  },
  "issue-secret-id": {
    purpose: "To issue a secret ID",
    render: (cli, [role = ""]) => cli("write", "-f", `${role}/secret-id`),
  },
  "issue-token": {
    purpose: "To issue a token with the same policies",
    render: (cli, options) => cli("token create", ...options.map((option) => `-${option}`)),
  },
  "unlock-user": {
    purpose: "To lift the lockout",
    render: (cli, [mount = "", user = ""]) => unlock(cli, mount, shellWord(user)),
  },
  "unlock-role": {
    purpose: "To lift the lockout",
    render: (cli, [mount = "", role = ""]) =>
      unlock(cli, mount, `$(${cli("read", "-field=role_id", `${mount}role/${role}/role-id`)})`),
  },
  "show-errors": {
    purpose: "To see the full error from now on, replace the mount's list of keys that are not hashed",
    render: (cli, [mount = ""]) => cli("write", `sys/mounts/${mount}tune`, "audit_non_hmac_response_keys=error"),
  },
  read: { purpose: "To see the settings", render: (cli, [path = ""]) => cli("read", path) },
} satisfies Record<string, Template>;

function unlock(cli: Cli, mount: string, alias: string): string {
  const accessor = cli("read", "-field=accessor", `sys/mounts/${mount}`);
  return `${cli("write", "-f")} sys/locked-users/$(${accessor})/unlock/${alias}`;
}

/** `namespace` is empty for the root namespace. `names` are within it. */
export type ClientFix = {
  readonly kind: keyof typeof TEMPLATES;
  readonly namespace: string;
  readonly names: readonly string[];
};

/** Whether no name has a character with a special meaning to a shell, in a URL or in a policy. */
export function isSafeFix({ namespace, names }: ClientFix): boolean {
  const isPlainPath = (path: string): boolean => path.replace(/\/$/u, "").split("/").every(isPlainSegment);
  return (namespace === "" || isPlainPath(namespace)) && names.length > 0 && names.every(isPlainPath);
}

export function renderFix(
  fix: ClientFix,
  product: string | undefined,
): { readonly purpose: string; readonly command: string } {
  const binary = product === "openbao" ? "bao" : "vault";
  const { kind, namespace, names } = fix;
  const word = (text: string): string => (/^-?[\w=,./-]+$/u.test(text) ? text : shellWord(text));
  const cli: Cli = (subcommand, ...words) =>
    [binary, subcommand, ...(namespace === "" ? [] : [word(`-namespace=${namespace}`)]), ...words.map(word)].join(" ");
  return { purpose: TEMPLATES[kind].purpose, command: TEMPLATES[kind].render(cli, names) };
}

/** Serialises fixes, one on each line. A check passes them to `fixCommand` in this form. */
export function writeFixes(fixes: readonly ClientFix[]): string {
  return fixes.map(({ kind, namespace, names }) => [kind, namespace, ...names].join(" ")).join("\n");
}

/** Leaves out whatever is not a known and safe fix. */
export function readFixes(text: string): readonly ClientFix[] {
  return text.split("\n").flatMap((line) => {
    const [kind = "", namespace = "", ...names] = line.split(" ");
    const fix = { kind: kind as ClientFix["kind"], namespace, names };
    return Object.hasOwn(TEMPLATES, kind) && isSafeFix(fix) ? fix : [];
  });
}
