import { EncodingError } from "../decode-text.ts";
import { FailureError, type FailureReason } from "../failure.ts";
import { FileTooLargeError } from "../file-too-large.ts";
import { rememberPersonalToken, Secret } from "../secret.ts";
import { readText } from "./read-text.ts";

type SecretSource = { readonly file: string } | { readonly env: string };

/** Where secrets come from: variables, and files, which are read from the disk by default. */
export type SecretEnvironment = {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly readers?: { readonly readText: (file: string) => Promise<string> };
};

/**
 * Reads a secret as it is now; call it at each use, because other programs renew secrets. White space at its ends is
 * not part of it, as for Prometheus and Alertmanager, which often read the same file. Throws `FailureError`; the secret
 * is in no message.
 */
export async function readSecret(source: SecretSource, environment: SecretEnvironment): Promise<Secret> {
  const secret = (await readRaw(source, environment)).trim();
  if (secret === "") throw failure(source, "invalid-answer", "it is empty; write the secret into it");
  if (/[\r\n]/u.test(secret)) throw failure(source, "invalid-answer", "it has several lines; a secret is one line");
  return new Secret(secret);
}

/**
 * Reads a secret that is sent in a header. Other characters would fail only there, and look like a broken connection.
 */
export async function readToken(source: SecretSource, environment: SecretEnvironment): Promise<Secret> {
  const token = await readSecret(source, environment);
  // In a file a space is the sign of more than the token, such as `token: …`.
  const sendable = "file" in source ? /^[!-~]+$/u : /^[ -~]+$/u;
  if (sendable.test(token.reveal())) return token;
  throw failure(source, "invalid-answer", "it holds more than a token; write only the token into it, without spaces");
}

/** Undefined if it cannot be read. Once read, it is refused in input and redacted in output. */
export async function readPersonalToken(
  source: SecretSource | undefined,
  environment: SecretEnvironment,
): Promise<Secret | undefined> {
  const token = source && (await readToken(source, environment).catch(() => undefined));
  if (token !== undefined) rememberPersonalToken(token);
  return token;
}

/** Reads a secret that is a JSON document, as the key of a Google service account is. */
export async function readJsonSecret(source: SecretSource, environment: SecretEnvironment): Promise<Secret> {
  const text = await readRaw(source, environment);
  try {
    JSON.parse(text);
  } catch {
    // Not the parser's message: it quotes the secret.
    throw failure(source, "invalid-answer", "it is not JSON; give the file as it was issued");
  }
  return new Secret(text);
}

async function readRaw(source: SecretSource, { env, readers = { readText } }: SecretEnvironment): Promise<string> {
  if ("file" in source) {
    return await readers.readText(source.file).catch((error: unknown) => {
      throw unreadable(source, error);
    });
  }
  const value = Object.hasOwn(env, source.env) ? env[source.env] : undefined;
  if (value === undefined) throw failure(source, "not-found", "the variable is not set; set it or name another");
  return value;
}

function unreadable(source: SecretSource, error: unknown): FailureError {
  if (error instanceof EncodingError || error instanceof FileTooLargeError)
    return failure(source, "invalid-answer", `it ${error.message}`);
  const { code } = error as NodeJS.ErrnoException;
  if (code === "ENOENT") return failure(source, "not-found", "there is no such file; create it or name another");
  if (code === "EACCES") return failure(source, "denied", "this user may not read it; change its owner or mode");
  return failure(source, "server-error", `the file cannot be read (${code ?? "unknown error"})`);
}

function failure(source: SecretSource, reason: FailureReason, why: string): FailureError {
  const where = "env" in source ? `variable ${source.env}` : `file ${source.file}`;
  const retryable = "file" in source && reason !== "denied";
  return new FailureError({ reason, message: `cannot read the secret from ${where}: ${why}`, retryable });
}
