import { redact } from "../lib/secret.ts";
import { viewRun } from "../runs/engine/view.ts";
import type { LoadedRun } from "../runs/runner/ports.ts";

/**
 * Redacts every text of a run before it is shown. A run should never contain a secret; this is the last line of
 * defence. Our own digests look like key shares and are exempt.
 */
export function redactRun({ run, version, head }: LoadedRun): LoadedRun {
  return { run: redactTexts(run), version, head };
}

export function runAsJson(loaded: LoadedRun): object {
  const { run, version, head } = redactRun(loaded);
  return { version, head, status: run.status, view: viewRun(run) };
}

const DIGESTS: ReadonlySet<string> = new Set(["runbookDigest", "planHash", "sha256"]);

export function redactTexts<T>(value: T): T {
  return JSON.parse(JSON.stringify(value), (key, held: unknown) => {
    if (typeof held !== "string" || (DIGESTS.has(key) && /^[0-9a-f]{64}$/u.test(held))) return held;
    return redact(held);
  }) as T;
}
