import { createHash } from "node:crypto";
import { cacheAge, type Clock } from "../lib/clock.ts";
import { keepLastGood, type LastGood, type ReloadResult } from "../lib/document/last-good.ts";
import { FailureError } from "../lib/failure.ts";
import { readPem } from "../lib/files/tls-files.ts";
import { formatFinding } from "../lib/finding.ts";
import type { Logger } from "../lib/logger.ts";
import { loadWebConfig, type WebConfig } from "./web-config.ts";

/** A web configuration that reloads itself when its files change. */
export type WatchedWebConfig = Pick<LastGood<WebConfig>, "current" | "status" | "reload"> & {
  /** Reloads if a file has changed. Never throws. */
  readonly freshen: () => Promise<void>;
};

/** Throws reason `refused`, with all findings, if the file is invalid. */
export async function openWebAccess(file: string, clock: Clock, logger: Logger): Promise<WatchedWebConfig> {
  const loading = await loadWebConfig(file);
  if (!loading.ok) {
    const message = `cannot protect the server: ${loading.findings.map(formatFinding).join("; ")}`;
    throw new FailureError({ reason: "refused", retryable: false, message });
  }
  if (loading.value.wantsHttp2) logger.warn("http2 is not supported; clients get HTTP/1.1", { file });
  logWarnings(loading.value, logger);
  return watchWebConfig({ file, first: loading.value, clock, logger });
}

function logWarnings({ warnings }: WebConfig, logger: Logger): void {
  for (const finding of warnings)
    logger.warn("the web configuration leaves the port open", { finding: formatFinding(finding) });
}

type WatchOptions = {
  readonly file: string;
  readonly first: WebConfig;
  readonly clock: Clock;
  readonly logger: Logger;
};

/** After a failed load, retry this often: the new configuration may name a file that is not watched yet. */
const RETRY_MS = 5000;

/** Watches the file and its certificates. An invalid version is logged, and the last valid one stays in use. */
function watchWebConfig({ file, first, clock, logger }: WatchOptions): WatchedWebConfig {
  const held: LastGood<WebConfig> = keepLastGood({
    first,
    clock,
    load: async () => {
      const loading = await loadWebConfig(file);
      const message = loading.ok ? whyRestart(held.current(), loading.value) : undefined;
      if (message === undefined) return loading;
      return { ok: false, findings: [{ file, line: 1, column: 1, rule: "needs-restart", message }] };
    },
  });
  let seen = fingerprintOf(first.files);
  let checking: Promise<void> | undefined;

  const reload = async (): Promise<ReloadResult<WebConfig>> => {
    // Taken before loading, so that a file written during the load is loaded again.
    seen = fingerprintOf(held.current().files);
    const loading = await held.reload();
    if (loading.ok) {
      logger.info("reloaded", { what: "web configuration" });
      logWarnings(loading.value, logger);
    } else
      for (const finding of loading.findings)
        logger.error("not reloaded, the last good set stays", {
          what: "web configuration",
          finding: formatFinding(finding),
        });
    return loading;
  };

  const reloadIfChanged = async (): Promise<void> => {
    const { successful, attemptedAt } = held.status();
    const isDue = !successful && cacheAge(attemptedAt, clock.now()) >= RETRY_MS;
    if (isDue || seen !== fingerprintOf(held.current().files)) await reload();
  };

  return {
    current: held.current,
    status: held.status,
    reload,
    // Concurrent callers share one check.
    freshen: async () => await (checking ??= reloadIfChanged().finally(() => (checking = undefined))),
  };
}

/**
 * Hashes the contents, because a renewed certificate can have the same mtime and size. `readPem` accepts any bytes and
 * does not wait for the thread pool, which matters because this runs on every handshake.
 */
function fingerprintOf(files: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of files) {
    try {
      hash.update(`${readPem(file)}\0`);
    } catch {
      hash.update("unreadable\0");
    }
  }
  return hash.digest("base64");
}

/**
 * A running server cannot turn TLS or client certificates on or off. It also NEVER drops a protection on a reload: a
 * file that is being written is briefly empty or truncated, and still valid.
 */
function whyRestart(running: WebConfig, loaded: WebConfig): string | undefined {
  const tlsMode = ({ tls }: WebConfig): string => (tls === undefined ? "no TLS" : String(tls.clientAuth !== "none"));
  if (tlsMode(running) !== tlsMode(loaded))
    return "TLS itself, and whether clients are asked for certificates, change only at the next start; restart";
  const dropped = guardsOf(running).filter((guard) => !guardsOf(loaded).includes(guard));
  if (dropped.length === 0) return undefined;
  return `the file has lost its ${dropped.join(" and ")}, as a half-written one would; restart if that is meant`;
}

function guardsOf({ users, tls, rateLimit }: WebConfig): readonly string[] {
  return [
    ...(users.size > 0 ? ["basic_auth_users"] : []),
    ...(tls?.allowedSans === undefined ? [] : ["client_allowed_sans"]),
    ...(rateLimit === undefined ? [] : ["rate_limit"]),
  ];
}
