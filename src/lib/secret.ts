export const REDACTED = "<redacted>";

/** A string that prints as `<redacted>` in logs, JSON and inspection. */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
  }

  /** Call this only where the request is built. */
  reveal(): string {
    return this.#value;
  }

  toString(): string {
    return REDACTED;
  }

  toJSON(): string {
    return REDACTED;
  }

  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return REDACTED;
  }
}

export type SecretForm = { readonly name: string; readonly form: RegExp };

/*
 * The secrets that must never leave the process: Vault and OpenBao tokens, Slack tokens and webhook URLs, key shares,
 * recovery keys, PEM private keys and JWTs.
 *
 * Key shares have no prefix. They are 32 or 33 bytes, as 44 characters of base64 or 64 or 66 of hex. These look alike
 * and are let through:
 * - a path of 44 characters that lacks capital or small letters, as only one share in 10^9 does;
 * - a lease id, which is recognised by its `creds` or `sts` segment;
 * - 64 hex digits labelled as a SHA-256 (`sha256:…`, `SHA-256 …`). With 66 digits no label helps.
 */
const FORMS: readonly SecretForm[] = [
  { name: "Vault token", form: /\b(?:hv[sbr]\.[\w-]{20,}|[sbr]\.[A-Za-z0-9]{24,})/gu },
  { name: "Slack token", form: /\bx(?:ox[a-eoprs]|app)-[\w-]{8,}/gu },
  { name: "Slack hook", form: /\bhooks\.slack\.com\/[a-z]+\/[\w/-]+/gu },
  { name: "private key", form: /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/gu },
  // Only the first `eyJ` of a word is tried: trying each takes quadratic time.
  { name: "JWT", form: /\beyJ(?<!\beyJ[\w-]*?eyJ)[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]+/gu },
  {
    name: "key share",
    form: /(?<![\w+/-])(?=[A-Za-z0-9+/]{43,44}(?![A-Za-z0-9+/]))(?![a-z0-9/]+\/(?:creds|sts)\/[a-z0-9/]+\/[A-Za-z0-9]{24}\b)(?=[a-z0-9+/]*[A-Z])(?=[A-Z0-9+/]*[a-z])(?:[A-Za-z0-9+/]{43}=(?!=)|[A-Za-z0-9+/]{44}(?![\w+/=-]))/gu,
  },
  { name: "key share", form: /(?<![\w+/-])(?:[0-9a-f]{66}|(?<!sha-?256"?:? ?["`]?)[0-9a-f]{64})(?![\w+/=-])/giu },
];

/** Also a token that directly follows other text, such as `%20`. Its capitals tell it from a name like `archvs.example`. */
const WIDER_FORMS: readonly SecretForm[] = [
  { name: "Vault token", form: /hv[sbr]\.(?=[\w-]*[A-Z])[\w-]{20,}/gu },
  { name: "sealwatch token", form: /\bswp_[\w-]{43,}/gu },
  ...FORMS,
];

/** Between a label and its value: in a command, in a table of the CLI, in JSON, or in a sentence. */
const GAP = String.raw`(?: is)?[\s"'\x60\\:=*]{1,30}`;
const UUID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

/** Secrets that look like any other text, and are recognised by what stands before them. A match is the secret alone. */
export const LABELLED_FORMS: readonly SecretForm[] = [
  {
    name: "password in a URL",
    // Not a port before a later "@", and not a placeholder: {{password}}, $PASSWORD, ***, or xxxxx as Vault masks it.
    form: /(?<=:\/\/[^\s/:@"]{0,200}:)(?!\d+[,;?#)&]|[{$*]|(?:pass(?:word)?|x+)@)[^\s/"<>|\\]+(?=@)/giu,
  },
  { name: "secret id", form: new RegExp(`${UUID}(?<=secret[ _-]?id${GAP}${UUID})`, "giu") },
  { name: "role id", form: new RegExp(`${UUID}(?<=role[ _-]?id${GAP}${UUID})`, "giu") },
  { name: "one-time password", form: new RegExp(String.raw`(?<=\botp${GAP})[a-z0-9]{24,28}\b`, "giu") },
];

/** A shorter personal token could be guessed, so it identifies no one. */
export const MIN_PERSONAL_TOKEN_LENGTH = 32;

/** The personal tokens that this process has read. They may have any form, so only their text identifies them. */
const personalTokenCache = new Set<string>();

/** From now on `findSecret` and `redact` recognise this token, also as a URL, JSON or Slack escapes it. */
export function rememberPersonalToken(token: Secret): void {
  if (token.reveal().length < MIN_PERSONAL_TOKEN_LENGTH) return;
  // A double click selects base64 without its padding.
  const text = token.reveal().replace(/={1,2}$/u, "");
  const inSlack = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  for (const spelling of [text, encodeURIComponent(text), JSON.stringify(text).slice(1, -1), inSlack])
    personalTokenCache.add(spelling);
}

/** The remembered personal tokens in a text. NEVER show the result. */
export function findPersonalTokens(text: string): readonly string[] {
  return [...personalTokenCache].filter((token) => text.includes(token));
}

/** Names the first kind of secret found in a text ("Vault token", "key share" …). Never gives the text itself. */
export function findSecret(text: string): string | undefined {
  if (findPersonalTokens(text).length > 0) return "sealwatch token";
  return findIn(WIDER_FORMS, text) ?? findIn(LABELLED_FORMS, text);
}

/** For runbooks and configurations. It must never find more than it does now, or files that people use would be refused. */
export function findSecretByForm(text: string): string | undefined {
  return findIn(FORMS, text);
}

function findIn(forms: readonly SecretForm[], text: string): string | undefined {
  return forms.find(({ form }) => text.search(form) !== -1)?.name;
}

/** Replaces every secret-like form by `<redacted …>`. The last line of defence: nothing secret should get here. */
export function redact(text: string): string {
  const known = findPersonalTokens(text).reduce(
    (held, token) => held.replaceAll(token, "<redacted sealwatch token>"),
    text,
  );
  const named = WIDER_FORMS.reduce((held, { name, form }) => held.replaceAll(form, `<redacted ${name}>`), known);
  const redacted = LABELLED_FORMS.reduce((held, { form }) => held.replaceAll(form, REDACTED), named);
  // Removing one secret can expose another that was directly attached to it.
  return redacted === text ? text : redact(redacted);
}
