import { FailureError, fileErrorCode, type FailureReason } from "../../lib/failure.ts";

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

type Attempt = { readonly directory: string; readonly task: string; readonly right: "read" | "write" };

export function failureOf(error: unknown, { directory, task, right }: Attempt): FailureError {
  if (error instanceof FailureError) return error;
  const code = fileErrorCode(error);
  const reason = REASONS[code] ?? "unreachable";
  const advice =
    reason === "refused" ? "make room there" : `check that the directory is mounted and that sealwatch may ${right} it`;
  const message = `cannot ${task} in ${directory}: ${code}; ${advice}`;
  return new FailureError({ reason, retryable: true, message }, { cause: error });
}
