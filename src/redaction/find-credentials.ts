/**
 * Finds credentials in the errors of database drivers and storage clients. A driver usually quotes its connection
 * string when that string is malformed, so a password may contain unescaped delimiters. In doubt, more text is hidden.
 *
 * The running time is linear: each search either looks at a bounded window, or continues after the text that it has
 * read.
 */

export type Span = readonly [start: number, end: number];

/** The spans are unordered, and may overlap. */
export function findCredentials(line: string): readonly Span[] {
  return [
    ...scan(line, SETTING, settingLength),
    ...scan(line, KEYWORD, (rest) => quotedLength(rest) ?? wordLength(rest)),
    ...scan(line, URL_USER, urlPasswordLength),
    ...(line.includes("@") ? scan(line, DSN_USER, dsnPasswordLength) : []),
    ...FRAGMENTS.flatMap((form) => [...line.matchAll(form)].map(spanOf)),
    ...[...line.matchAll(/[\w+-]{20,}/gu)].filter(isRandom).map(spanOf),
  ];
}

export function spanOf({ index, 0: text }: RegExpExecArray): Span {
  return [index, index + text.length];
}

/** `measure` returns the length of the credential after a label, or 0 if there is none. */
function scan(line: string, label: RegExp, measure: (rest: string, label: RegExpExecArray) => number): readonly Span[] {
  const spans: Span[] = [];
  let covered = 0;
  for (const match of line.matchAll(label)) {
    const [, start] = spanOf(match);
    // This label may lie inside the previous value, and its own value may still end later than that one.
    const rest = start < covered ? line.slice(start, start + WINDOW) : line.slice(start);
    const end = start + measure(rest, match);
    if (end > start) spans.push([start, end]);
    covered = Math.max(covered, end);
  }
  return spans;
}

/** Limits how far the end of a value with unescaped delimiters is searched. */
const WINDOW = 256;

const PASSWORD = String.raw`pass(?:word|wd|phrase|code)\d?|pwd|(?<!user|by|com)pass`;
const NAME = String.raw`${PASSWORD}|(?:secret|token|key)(?:[_-]?(?:id|data|value|base64))?|signature|credentials?(?:_json)?|authorization|(?<![a-z])(?:sig|pin|jwt)|auth_info|pem_(?:bundle|json)|account_json`;
const SETTING = new RegExp(
  String.raw`(?<name>${NAME})(?<quote>\\{0,15}["'])?(?:\s|\\{1,8}t){0,40}(?<sign>=>(?= )|=|:|%3D|\\{1,8}u003d)(?<gap>(?:\s|\\{1,8}t){0,40})`,
  "giu",
);
const IS_PASSWORD = new RegExp(`^(?:${PASSWORD})$`, "iu");

/** Values that are not secrets: Vault's `{{password}}` template, and what Go and JSON write for an unset field. */
const NO_VALUE = /^(?:\{\{password\}\}|<nil>|\(\*[\w.]{1,60}\)\(nil\)|null)(?:[\s,;&"`\\}\]]|$)/u;

/** `name=value` of libpq, ADO, ODBC, HCL and queries; `name: value` of JSON, YAML, headers and Go's structs. */
function settingLength(rest: string, { groups = {}, index, input }: RegExpExecArray): number {
  const { name = "", quote, sign, gap } = groups;
  // A KMS key's id is no secret, and shows which key failed.
  if (/^key[_-]?id$/iu.test(name)) return 0;
  if (NO_VALUE.test(rest)) return 0;
  const quoted = quotedLength(rest);
  if (quoted !== undefined) return quoted;
  const before = input.slice(Math.max(0, index - 40), index);
  if (
    sign === ":" &&
    isProse(before, name, rest.slice(0, WINDOW), { isQuoted: quote !== undefined, hasGap: gap !== "" })
  )
    return 0;
  if (/(?:[?&]|\\u0026)[\w.-]*$/u.test(before)) return bareLength(rest, /(?:&|\\{1,8}u0026)[\w.-]{2,40}=/u);
  if (/; ?[\w.-]*$/u.test(before)) return Math.max(bareLength(rest, NEXT_ADO), lengthOf(/^[^;:"`\\]*/u, rest));
  return bareLength(rest, /\s[\w.-]*$/u.test(before) ? undefined : NEXT_ADO);
}

const NEXT_ADO = /; ?[a-z][\w ]{1,40}=(?![=;])/iu;

/** Go joins errors with colons, so "failed to create token: permission denied" is no setting. */
function isProse(
  before: string,
  name: string,
  value: string,
  { isQuoted, hasGap }: Readonly<Record<"isQuoted" | "hasGap", boolean>>,
): boolean {
  const isPassword = IS_PASSWORD.test(name);
  if (/^(?:(?:YES|NO)\)|<redacted)/u.test(value)) return true;
  if (!hasGap) return !isPassword && PORT.test(value);
  if (isPassword && (isQuoted || /\buser(?:name)?: \S+ $/iu.test(before))) return false;
  if (isQuoted || /^(?:(?:[A-Za-z_./-]+|x509|s3|oauth2|pkcs11|[A-Z]+-\d+): |[a-z_]+=|\d{1,4} |\S?(?: |$))/u.test(value))
    return true;
  const isPlainWord = /^(?:[A-Z]?[a-z/'-]+|[A-Z]+)[,.;]?(?:\s|$)/u.test(value);
  const isField = (isPassword || before.endsWith("_")) && !/[a-z] [\w/.-]*$/iu.test(before);
  return isPlainWord && !isField;
}

/** SQL statements, command lines, Redis commands and HTTP authorization. */
const KEYWORD = new RegExp(
  [
    String.raw`\b(?:[Pp]assword|PASSWORD)[ (]{1,9}(?=[NE]?\\{0,15}["'])`,
    String.raw`\bPASSWORD +(?![A-Z]+ |=)`,
    String.raw`\b(?:IDENTIFIED(?: WITH \w{1,40})? (?:BY|AS)|identified(?: with \w{1,40})? by) +`,
    String.raw`(?<!\S)--?(?:password|token|secret) +`,
    String.raw`\bSETUSER [^>]{1,120}>`,
    String.raw`\b(?:Bearer|(?<=[Aa]uthorization\W{1,9})(?:bearer|[Bb]asic|ApiKey|Token|SharedKey)) +(?!token\b)`,
    String.raw`\bdigest:[\w.-]{1,64}:(?<!sha\d+:)`,
  ].join("|"),
  "gu",
);

/** Undefined if the value is not quoted. One that is never closed takes the rest of the line. */
function quotedLength(rest: string): number | undefined {
  const opening = /^(?:\[|[NE](?='))?(\\*)(["'{])/u.exec(rest);
  if (opening === null) return undefined;
  const [{ length: start }, { length: depth } = "", mark = ""] = opening;
  const closer = mark === "{" ? "}" : mark;
  let slashes = 0;
  for (let at = start; at < rest.length; at++) {
    // Each level of Go or JSON quoting doubles the backslashes, and adds one before a double quote.
    const isEscaped = mark === '"' ? slashes % (2 * depth + 2) !== depth : mark === "'" && slashes !== depth;
    if (rest[at] === closer && !isEscaped) {
      if (rest.startsWith(`${"\\".repeat(depth)}${closer}`, at + 1)) at += depth + 1;
      else if (!/[\w!#$%*+@^~-]/u.test(rest.charAt(at + 1))) return at + 1;
    }
    slashes = rest[at] === "\\" ? slashes + 1 : 0;
  }
  return rest.length;
}

/** The end of the quotation around a connection string. */
const CLOSING = String.raw`\\{0,15}["'\x60](?:[\\"})\]]{0,30}(?::? |$)|,\\{0,15}"|, )`;
const WORD_END = new RegExp(String.raw`${CLOSING}|: |(?<!\\|<redacted[\w ]{0,20})\s|$`, "u");

function wordLength(rest: string, next?: RegExp): number {
  const head = rest.slice(0, WINDOW);
  const early = next === undefined ? -1 : head.search(next);
  return early === -1 ? rest.search(WORD_END) : head.slice(0, early).search(WORD_END);
}

/** Further words belong to a value if another setting or the end of the quotation follows them. */
const MORE_WORDS = [
  /^[^:=]*?(?= \w{2,40}:[^\s/][^=]*[\]}]|[\]}](?!\w))/u,
  /^[^=]*?={0,2}(?=; ?[a-z][\w ]{1,40}=(?![=;]))/iu,
  /^[^`]*?(?= [a-z_]{2,40} ?=[^`]*`[\\"]*: |`[\\"]*: )/u,
  new RegExp(String.raw`^(?:(?!: | \\{0,15}["'(]).)*?(?=[ &][\w.-]{2,40} ?=(?!=)|;(?!\w)|${CLOSING})`, "u"),
];

function bareLength(rest: string, next: RegExp | undefined): number {
  const word = wordLength(rest, next);
  const after = rest.slice(word, word + WINDOW);
  if (!/^['":]?\s/u.test(after)) return word;
  return word + Math.max(...MORE_WORDS.map((form) => lengthOf(form, after)));
}

function lengthOf(form: RegExp, text: string): number {
  return form.exec(text)?.[0].length ?? 0;
}

const URL_USER = /(?<http>https?)?:(?:\\{0,8}\/){2}[^\s:/"`[]{0,200}:(?! (?!\S{1,256}@))/giu;
const PORT = /^\d{1,5}(?:[\s/?,:;)\]}"'`\\]|->|\.?$|\. )/u;
const INVALID_PORT = /^.*?(?=\\{0,15}": invalid port)/u;

function urlPasswordLength(rest: string, { groups }: RegExpExecArray): number {
  const head = rest.slice(0, WINDOW);
  if (PORT.test(head) && (groups?.["http"] !== undefined || !/^[^\s=]*@/u.test(head))) return 0;
  // Without an "@", the text was truncated inside the password, or Go has cut it at a "#".
  return lengthToHost(head) ?? Math.max(lengthOf(INVALID_PORT, head), bareLength(rest, undefined));
}

const ADDRESS_END = new RegExp(String.raw`(?<=@[^\s@]{0,${WINDOW}}[\w/)\]])(?:${CLOSING}|: )|:\/\/|$`, "u");

/** The last "@" counts, because a password may hold others. */
function lengthToHost(head: string): number | undefined {
  const first = head.indexOf("@");
  if (first === -1) return undefined;
  return head.lastIndexOf("@", first + head.slice(first).search(ADDRESS_END));
}

/** No scheme: `user:password@tcp(host)` of MySQL, `user:password@account` of Snowflake, `user/password@host` of Oracle. */
const DSN_USER = /(?<![\w./@$#%{}-])[a-z_{][\w.@$#%{}-]{0,80}(?::(?!\\{0,8}\/\\{0,8}\/| )|\/)/giu;
const DSN_HOST = /^@(?:[\w-]*\(|\/|[\w.-]+:\d+\/|[\w.-]+\/\w)/u;

function dsnPasswordLength(rest: string, { 0: user }: RegExpExecArray): number {
  const head = rest.slice(0, WINDOW);
  // An IAM token is longer than the window.
  const length = lengthToHost(head) ?? lengthOf(/^[^\s:]+(?::\d[^\s:]+)?(?=@tcp\()/u, user.endsWith(":") ? rest : "");
  const [password, host] = [rest.slice(0, length), head.slice(length)];
  // These are not credentials: an image, a Go module, a host with its port, or a label before the connection string.
  if (/^@(?:sha256:|v\d+\.)/u.test(host) || /^\d{1,5}\W? |:\/\/|: \S*\w[:/]/u.test(password)) return 0;
  if (DSN_HOST.test(host) || /^\\*"[^"]*"$/u.test(password)) return length;
  const inFirstWord = password.includes(" ") ? lengthOf(/^\S*(?=@)/u, password) : length;
  // A path of Vault may end in an e-mail address.
  return user.endsWith("/") && rest.slice(0, inFirstWord).includes("/") ? 0 : inFirstWord;
}

/** Patterns that match only the credential, without its label. */
const FRAGMENTS: readonly RegExp[] = [
  // Signed URLs, and a token in the place of the user.
  /(?<=https?:\/\/[^\s"?]{1,500}\?)(?:[^\s"`\\:]|:(?! )|\\{1,8}u0026)+/giu,
  /(?<=https?:\/\/)[^\s:/@"]+(?=@)/giu,
  /(?<=<password>)[^<]{1,256}(?=<\/)/giu,
  /(?<=\bPASSWORD \$\$).{1,256}?(?=\$\$)/giu,
  // An AWS secret access key. Unlike a path, it has consecutive capitals.
  /(?<![\w+/-])(?=[\w+/]{0,38}[A-Z]{2})(?=[\w+/]{0,39}[a-z])[A-Za-z\d+/]{40}(?![\w+/-])/gu,
  // A parser's error quotes the part of the password at which parsing failed.
  /(?<=invalid port \\{0,15}":).{1,256}?(?=\\{0,15}" after host|$)/gu,
  /(?<=invalid URL escape \\{0,15}")%[^"\\]{0,2}/gu,
  /(?<=missing \\{0,15}"=\\{0,15}" after \\{0,15}").{1,256}?(?=\\{0,15}" in connection|$)/gu,
  /(?<=unrecognized configuration parameter \\{0,15}")[^"]{1,256}(?= \w+\\{0,15}")/gu,
  /(?<=default addr for network ').{1,256}?(?=' unknown|$)/gu,
  /(?<=%3A%2F%2F[\w.-]{0,64}%3A)[\w.%+~!*'()-]{1,768}(?=%40)/giu,
];

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/iu;
const ID_LABEL = /(?:\/|(?:id|node|peer|server|voter|leader|sha-?256)\W{1,4})$/iu;
/**
 * Matches the start of a database user that Vault has created. That name is kept, because people need it to drop the
 * user.
 */
const DYNAMIC_USER = /\b(?:role|user) \\{0,3}["']v[_-]$/iu;

/**
 * Whether a word without a label looks like a key. UUIDs count, because Consul's tokens are UUIDs. The names of hosts,
 * pods and volumes do not count, because their random parts are short.
 */
function isRandom({ 0: word, index, input }: RegExpExecArray): boolean {
  if (DYNAMIC_USER.test(input.slice(Math.max(0, index - 12), index + 2))) return false;
  if (UUID.test(word) || /^[\da-f]{64}$/u.test(word))
    return !ID_LABEL.test(input.slice(Math.max(0, index - 12), index));
  if (!/\d/u.test(word) || !/[a-z]/iu.test(word)) return false;
  return /[a-z\d+]{20}/iu.test(word) || (/[a-z][A-Z]|[A-Z][a-z]/u.test(word) && /\d[a-z]|[a-z]\d/iu.test(word));
}
