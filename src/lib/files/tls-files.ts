import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { createSecureContext, getCACertificates, type SecureContext } from "node:tls";
import { decodeText, encodingOf } from "../decode-text.ts";
import { FailureError } from "../failure.ts";
import { FileTooLargeError } from "../file-too-large.ts";
import { silentLogger, type Logger } from "../logger.ts";
import { MAX_FILE_BYTES } from "./read-text.ts";

/** The context for the next TLS connection; the same object while the files are unchanged. Throws reason `refused`. */
export type CurrentTls = () => SecureContext;

type ReloadOptions = {
  /** Where the configuration names the files, for messages: `tls`, `store.postgres.tls`. */
  readonly section: string;
  readonly logger?: Logger | undefined;
};

/**
 * Reloads the TLS files of a client: each connection uses them as they are then. A renewal writes certificate and key
 * one after the other, so files that cannot be used leave the last good ones in place, with a warning. Without `caFile`
 * the default CAs are trusted.
 */
export function createReloadingTls(files: TlsFiles, { section, logger = silentLogger }: ReloadOptions): CurrentTls {
  let seen: { readonly version: string; readonly context: SecureContext } | undefined;
  return () => {
    const texts = readPemTexts(files);
    const version = Object.values(texts).map(String).join("\0");
    if (seen?.version === version) return seen.context;
    try {
      seen = { version, context: createContext(files, texts, section) };
    } catch (error) {
      if (seen === undefined) throw error;
      logger.warn("the TLS files changed and cannot be used; the last good ones stay", {
        why: (error as Error).message,
      });
      seen = { ...seen, version };
    }
    return seen.context;
  };
}

let defaultContext: SecureContext | undefined;

/**
 * For every client that names no TLS file. Made once, at the first connection: reading the default CAs takes a tenth of
 * a second.
 */
export const defaultTls: CurrentTls = () => (defaultContext ??= createSecureContext({ ca: defaultCas() }));

/** Node brings its own list of CAs, and operators install a private one in the system's, so both count. */
function defaultCas(): string[] {
  return [...new Set([...getCACertificates("default"), ...getCACertificates("system")])];
}

function extraCas({ extraCaFile }: PemTexts): readonly string[] {
  const found = findIn(typeof extraCaFile === "string" ? extraCaFile : "", findCertificates);
  return "pem" in found ? [found.pem] : [];
}

function createContext(files: TlsFiles, texts: PemTexts, section: string): SecureContext {
  if (Object.keys(texts).length === 0) return defaultTls();
  const pems = parsePems(files, texts);
  if (!pems.ok)
    throw refused(pems.problems.map(({ key, message }) => `cannot use ${section}.${key}: ${message}`).join("; "));
  try {
    return createSecureContext({
      ca: pems.ca ?? [...defaultCas(), ...extraCas(texts)],
      cert: pems.cert,
      key: pems.key,
    });
  } catch (error) {
    throw refused(`cannot use ${section}.certFile: OpenSSL refuses it (${(error as Error).message}); issue another`);
  }
}

function refused(message: string): FailureError {
  return new FailureError({ reason: "refused", retryable: true, message });
}

const KEYS = ["caFile", "certFile", "keyFile", "extraCaFile"] as const;

/**
 * Paths of PEM files: the CAs to trust, our certificate, and its key. Without `caFile`, `extraCaFile` is trusted beside
 * the default CAs, and is skipped if it cannot be used.
 */
export type TlsFiles = { readonly [Key in (typeof KEYS)[number]]?: string | undefined };

/** The text of each of these files, or the error with which reading it failed. */
type PemTexts = { readonly [Key in keyof TlsFiles]?: string | Error };

/** Why one file cannot be used, and what to do. */
type PemProblem = { readonly key: Exclude<keyof TlsFiles, "extraCaFile">; readonly message: string };

/** The files as OpenSSL takes them, or what is wrong with them. */
export type Pems =
  | {
      readonly ok: true;
      readonly ca: string | undefined;
      readonly cert: string | undefined;
      readonly key: string | undefined;
    }
  | { readonly ok: false; readonly problems: readonly PemProblem[] };

/**
 * Reads a PEM file. Comments around its blocks may be in any encoding, so no byte is refused. Synchronous, so that a
 * connection never waits for the thread pool, which a hanging name server or backup directory can fill.
 */
export function readPem(file: string): string {
  if (statSync(file).size > MAX_FILE_BYTES) throw new FileTooLargeError(MAX_FILE_BYTES);
  const bytes = readFileSync(file);
  return encodingOf(bytes) === "utf-8" ? bytes.toString("latin1") : decodeText(bytes);
}

/** Reads the files that are named, as they are now. Never throws. */
export function readPemTexts(files: TlsFiles, read: (file: string) => string = readPem): PemTexts {
  const attempt = (file: string): string | Error => {
    try {
      return read(file);
    } catch (error) {
      return error as Error;
    }
  };
  return Object.fromEntries(KEYS.flatMap((key) => (files[key] === undefined ? [] : [[key, attempt(files[key])]])));
}

/** Checks the files here because OpenSSL silently skips a CA that it cannot read, and then trusts no server. */
export function parsePems(files: TlsFiles, texts: PemTexts): Pems {
  const problems: PemProblem[] = [];
  const parse = (key: PemProblem["key"], find: (blocks: readonly Block[]) => PemResult): string | undefined => {
    const text = texts[key];
    if (text === undefined) return undefined;
    const found = typeof text === "string" ? findIn(text, find) : unreadable(text);
    if ("pem" in found) return found.pem;
    problems.push({ key, message: `the file ${files[key]} ${found.why}` });
    return undefined;
  };
  const ca = parse("caFile", findCertificates);
  const cert = parse("certFile", findCertificates);
  const key = parse("keyFile", (blocks) => findKey(blocks, cert));
  return problems.length > 0 ? { ok: false, problems } : { ok: true, ca, cert, key };
}

type Block = { readonly label: string; readonly pem: string };
type PemResult = { readonly pem: string } | { readonly why: string };

const BLOCK = /-----BEGIN (?<label>[A-Z0-9 ]+)-----(?<body>(?:(?!-----BEGIN )[^])*?)-----END \k<label>-----/gu;

function unreadable({ code, message }: NodeJS.ErrnoException): PemResult {
  return { why: code === undefined ? message : `cannot be read (${code}); correct the path or its permissions` };
}

/**
 * Finds blocks anywhere and reformats them, because people indent them in YAML and join files that lack a final
 * newline.
 */
function findIn(text: string, find: (blocks: readonly Block[]) => PemResult): PemResult {
  if (text.trim() === "") return { why: "is empty" };
  if (!text.includes("-----BEGIN ")) return { why: "is not PEM; convert DER or PKCS#12 with openssl" };
  const blocks = [...text.matchAll(BLOCK)].map(({ groups: { label = "", body = "" } = {} }) => ({
    label,
    pem: `-----BEGIN ${label}-----\n${body.trim().replaceAll(/\s+/gu, "\n")}\n-----END ${label}-----\n`,
  }));
  return find(blocks);
}

function findCertificates(blocks: readonly Block[]): PemResult {
  const readable = blocks.filter(
    ({ label, pem }) => label.endsWith("CERTIFICATE") && works(() => new X509Certificate(pem)),
  );
  if (readable.length > 0) return { pem: readable.map(({ pem }) => pem).join("") };
  if (blocks.some(({ label }) => label === "PKCS7"))
    return { why: "holds PKCS#7 instead of certificates; convert it with: openssl pkcs7 -print_certs -in FILE" };
  if (blocks.some(isKey)) return { why: "holds a private key and no certificate; name the certificate's file" };
  return { why: "holds no certificate that can be read; check that it was copied completely" };
}

function findKey(blocks: readonly Block[], cert: string | undefined): PemResult {
  const pem = blocks.find(isKey)?.pem;
  if (pem === undefined) return { why: "holds no private key; name the key's file" };
  if (!works(() => createPrivateKey(pem)))
    return { why: "holds no key that can be read without a passphrase; decrypt it with: openssl pkey -in FILE" };
  if (cert !== undefined && !new X509Certificate(cert).checkPrivateKey(createPrivateKey(pem)))
    return { why: "holds the key of another certificate; name a certificate and a key that belong together" };
  return { pem };
}

function isKey({ label }: Block): boolean {
  return label.endsWith("PRIVATE KEY");
}

function works(attempt: () => unknown): boolean {
  try {
    attempt();
    return true;
  } catch {
    return false;
  }
}
