import { FailureError, type FailureReason } from "../../lib/failure.ts";

export const REASONS: Readonly<Record<string, FailureReason>> = {
  ENOENT: "not-found",
  ENOTDIR: "not-found",
  EACCES: "denied",
  EPERM: "denied",
  EROFS: "denied",
  ENOSPC: "refused",
  EDQUOT: "refused",
  EFBIG: "refused",
  ABORT_ERR: "aborted",
};

export function codeOf(error: unknown): string {
  const { name, code } = Object(error) as { readonly name?: unknown; readonly code?: unknown };
  if (name === "AbortError" || name === "TimeoutError") return "ABORT_ERR";
  return typeof code === "string" ? code : "unknown";
}

type Attempt = { readonly directory: string; readonly task: string; readonly right: "read" | "write" };

export function failureOf(error: unknown, { directory, task, right }: Attempt): FailureError {
  if (error instanceof FailureError) return error;
  const code = codeOf(error);
  const reason = REASONS[code] ?? "unreachable";
  const advice =
    reason === "refused" ? "make room there" : `check that the directory is mounted and that sealwatch may ${right} it`;
  const message = `cannot ${task} in ${directory}: ${code}; ${advice}`;
  return new FailureError({ reason, retryable: true, message }, { cause: error });
}
