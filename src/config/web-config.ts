import path from "node:path";
import { createSecureContext } from "node:tls";
import type { ReloadResult } from "../lib/document/last-good.ts";
import type { DocumentPath, Positions } from "../lib/document/positions.ts";
import { readDocument, sortFindings, unreadableFile } from "../lib/document/read-document.ts";
import { parsePems, readPemTexts, type Pems } from "../lib/files/tls-files.ts";
import type { Finding } from "../lib/finding.ts";
import { Secret } from "../lib/secret.ts";
import { diskReaders, type ConfigReaders } from "./readers.ts";
import {
  CIPHER_SUITES,
  CLIENT_AUTH,
  CURVES,
  TLS_VERSIONS,
  TLS13_SUITES,
  WebConfigFile,
  type TlsServerConfig,
} from "./web-config-schema.ts";

/** TLS settings of sealwatch's own server, in Node's terms. */
export type WebTls = {
  readonly certificate: string;
  readonly key: Secret;
  readonly clientAuth: (typeof CLIENT_AUTH)[keyof typeof CLIENT_AUTH];
  readonly clientCa: string | undefined;
  /** If set, a client certificate must contain one of these names. */
  readonly allowedSans: readonly string[] | undefined;
  readonly minVersion: (typeof TLS_VERSIONS)[keyof typeof TLS_VERSIONS];
  readonly maxVersion: (typeof TLS_VERSIONS)[keyof typeof TLS_VERSIONS];
  readonly ciphers: string | undefined;
  readonly curves: string | undefined;
  readonly preferOurCiphers: boolean;
};

/** How sealwatch's own HTTP server is protected. */
export type WebConfig = {
  readonly tls: WebTls | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** bcrypt hashes by user name. If empty, no login is required. */
  readonly users: ReadonlyMap<string, Secret>;
  readonly rateLimit: { readonly intervalMs: number; readonly burst: number } | undefined;
  /** HTTP/2 is not supported: clients get HTTP/1.1 even if the file enables it. */
  readonly wantsHttp2: boolean;
  readonly files: readonly string[];
  /** Settings that seem to protect the port but do not. */
  readonly warnings: readonly Finding[];
};

type Problem = { readonly path: DocumentPath; readonly message: string };
type Pem = { readonly key: "cert_file" | "key_file" | "client_ca_file"; readonly file: string; readonly text: string };

/** Loads a web configuration and its certificates. Relative paths are resolved from the file's folder. Never throws. */
export async function loadWebConfig(
  file: string,
  readers: ConfigReaders = diskReaders,
): Promise<ReloadResult<WebConfig>> {
  const text = await readers.readText(file).catch((error: unknown) => error);
  if (typeof text !== "string") return { ok: false, findings: [unreadableFile(file, text)] };
  const reading = readDocument({ file, text, schema: WebConfigFile });
  if (!reading.ok) return reading;
  const tls = enablesTls(reading.value.tls_server_config) ? reading.value.tls_server_config : undefined;
  const checked = tls === undefined ? undefined : checkTls(tls, path.dirname(file), readers);
  if (checked !== undefined && checked.problems.length > 0)
    return { ok: false, findings: findingsOf(file, reading.positions, checked.problems) };
  const config = toWebConfig(file, { ...reading.value, tls_server_config: tls }, checked?.pems ?? []);
  const warnings = findingsOf(file, reading.positions, findIneffectiveSettings(reading.value, config));
  return { ok: true, value: { ...config, warnings } };
}

/** As in exporter-toolkit, a section without files and without client authentication means plain HTTP. */
function enablesTls(tls: TlsServerConfig | undefined): boolean {
  if (tls === undefined) return false;
  const named = tls.cert_file ?? tls.key_file ?? tls.client_ca_file ?? tls.client_allowed_sans;
  return named !== undefined || tls.client_auth_type !== "NoClientCert";
}

function findIneffectiveSettings(written: WebConfigFile, config: Omit<WebConfig, "warnings">): readonly Problem[] {
  const { tls, users, headers, rateLimit } = config;
  const problems: Problem[] = [];
  if (written.tls_server_config !== undefined && tls === undefined) {
    const message = "tls_server_config names no certificate, so the port speaks plain HTTP; set cert_file and key_file";
    problems.push({ path: ["tls_server_config"], message });
  }
  if (written.basic_auth_users !== undefined && users.size === 0 && tls?.clientAuth !== "require-and-verify") {
    const message = "basic_auth_users lists no user, so the port asks for no login; add a user";
    problems.push({ path: ["basic_auth_users"], message });
  }
  const isEmpty = tls === undefined && users.size + Object.keys(headers).length === 0 && rateLimit === undefined;
  if (problems.length > 0 || !isEmpty) return problems;
  return [{ path: [], message: "the file sets nothing, so the port speaks plain HTTP and asks for no login" }];
}

function toWebConfig(file: string, written: WebConfigFile, pems: readonly Pem[]): Omit<WebConfig, "warnings"> {
  const { tls_server_config: tls, http_server_config: http, basic_auth_users: users = {}, rate_limit: limit } = written;
  return {
    tls: tls === undefined ? undefined : toWebTls(tls, pems),
    headers: Object.fromEntries(
      Object.entries(http.headers).flatMap(([name, value]) =>
        value === undefined || value === "" ? [] : [[name, value]],
      ),
    ),
    users: new Map(Object.entries(users).map(([user, hash]) => [user, new Secret(hash)])),
    rateLimit: limit.interval === 0 ? undefined : { intervalMs: limit.interval, burst: limit.burst },
    wantsHttp2: tls !== undefined && http.http2 === true,
    files: [file, ...pems.map((pem) => pem.file)],
  };
}

function toWebTls(tls: TlsServerConfig, pems: readonly Pem[]): WebTls {
  const textOf = (key: Pem["key"]): string | undefined => pems.find((pem) => pem.key === key)?.text;
  const suites = tls.cipher_suites.map((name) => CIPHER_SUITES[name]);
  return {
    certificate: textOf("cert_file") ?? "",
    key: new Secret(textOf("key_file") ?? ""),
    clientAuth: CLIENT_AUTH[tls.client_auth_type],
    clientCa: textOf("client_ca_file"),
    allowedSans: tls.client_allowed_sans,
    minVersion: TLS_VERSIONS[tls.min_version],
    maxVersion: TLS_VERSIONS[tls.max_version],
    ciphers: suites.length === 0 ? undefined : [...new Set([...TLS13_SUITES, ...suites])].join(":"),
    curves:
      tls.curve_preferences.length === 0 ? undefined : tls.curve_preferences.map((name) => CURVES[name]).join(":"),
    preferOurCiphers: tls.prefer_server_cipher_suites,
  };
}

type CheckedTls = { readonly problems: readonly Problem[]; readonly pems: readonly Pem[] };

const PEM_KEYS = { certFile: "cert_file", keyFile: "key_file", caFile: "client_ca_file" } as const;

function checkTls(tls: TlsServerConfig, directory: string, readers: ConfigReaders): CheckedTls {
  const problems = checkChoices(tls);
  if (problems.length > 0) return { problems, pems: [] };
  const resolve = (file: string | undefined): string | undefined => file && path.resolve(directory, file);
  const files = {
    certFile: resolve(tls.cert_file),
    keyFile: resolve(tls.key_file),
    caFile: resolve(tls.client_ca_file),
  };
  const parsed = parsePems(files, readPemTexts(files, readers.readPem));
  if (!parsed.ok) {
    const wrong = parsed.problems.map(({ key, message }) => ({ path: ["tls_server_config", PEM_KEYS[key]], message }));
    return { problems: wrong, pems: [] };
  }
  const texts = { certFile: parsed.cert, keyFile: parsed.key, caFile: parsed.ca };
  const pems = (["certFile", "keyFile", "caFile"] as const).flatMap((name) => {
    const [file, text] = [files[name], texts[name]];
    return file === undefined || text === undefined ? [] : [{ key: PEM_KEYS[name], file, text }];
  });
  return { problems: checkStrength(parsed), pems };
}

/** Combinations that the schema accepts but that make no sense. */
function checkChoices(tls: TlsServerConfig): readonly Problem[] {
  const auth = CLIENT_AUTH[tls.client_auth_type];
  const verifies = auth === "verify-if-given" || auth === "require-and-verify";
  const requires = auth === "require" || auth === "require-and-verify";
  const rules: readonly [boolean, keyof TlsServerConfig | undefined, string][] = [
    [tls.cert_file === undefined, undefined, "TLS needs a certificate; name it with cert_file"],
    [tls.key_file === undefined, undefined, "TLS needs the certificate's key; name it with key_file"],
    [
      verifies && tls.client_ca_file === undefined,
      "client_auth_type",
      "without client_ca_file, a certificate from any public CA would be accepted; name your CA",
    ],
    [
      auth === "none" && tls.client_ca_file !== undefined,
      "client_ca_file",
      "no client is asked for a certificate; set client_auth_type to RequireAndVerifyClientCert, or remove this",
    ],
    [
      tls.client_allowed_sans !== undefined && !requires,
      "client_allowed_sans",
      "it needs client_auth_type RequireAndVerifyClientCert or RequireAnyClientCert; others let clients without a certificate in",
    ],
    [TLS_VERSIONS[tls.min_version] > TLS_VERSIONS[tls.max_version], "min_version", "it is above max_version"],
  ];
  return rules.flatMap(([broken, key, message]) =>
    broken ? [{ path: ["tls_server_config", ...(key === undefined ? [] : [key])], message }] : [],
  );
}

/** OpenSSL refuses some certificates that it can parse, such as one whose key is too short. */
function checkStrength({ cert, key }: Extract<Pems, { ok: true }>): readonly Problem[] {
  try {
    createSecureContext({ cert, key });
    return [];
  } catch (error) {
    const message = `OpenSSL refuses the certificate (${(error as Error).message}); issue another`;
    return [{ path: ["tls_server_config", "cert_file"], message }];
  }
}

function findingsOf(file: string, positions: Positions, problems: readonly Problem[]): readonly Finding[] {
  return sortFindings(
    problems.map(({ path: at, message }) => ({ file, ...positions.at(at), rule: "web-config", message })),
  );
}
