import { FailureError, toFailure } from "../../lib/failure.ts";
import type { SecretEnvironment } from "../../lib/files/read-secret.ts";
import { createServiceClient, type RequestFailure } from "../../lib/wire/service-client.ts";
import type { HttpCalls, HttpRequest } from "../services.ts";

export const CALL_OPTIONS = { section: "calls[]", connectMs: 5000 };

/** Outputs are a few fields; a larger response is a download or a mistake. */
const MAX_BYTES = 1024 * 1024;

/** Sends the HTTP requests of calls. */
export function createHttpCalls(environment: SecretEnvironment): HttpCalls {
  const clientOf = (request: HttpRequest) => createServiceClient(request, { ...CALL_OPTIONS, environment });
  const findUnreadableFile = async (request: HttpRequest): Promise<string | undefined> =>
    await clientOf(request)
      .check()
      .then(
        () => undefined,
        (error: unknown) => toFailure(error).message,
      );
  const sendAs =
    (changes: boolean): HttpCalls["read"] =>
    async (request, { signal }) => {
      const { method, url, body, timeoutMs } = request;
      const lack = await findUnreadableFile(request);
      if (lack !== undefined) throw failure(request, "refused", lack);
      const json = body !== undefined && {
        body: JSON.stringify(body),
        headers: { "content-type": "application/json" },
      };
      const { statusCode, text, hideSecrets } = await clientOf(request)
        .send({ method, url, ...json, timeoutMs, maxBytes: MAX_BYTES, signal })
        .catch((error: RequestFailure) => {
          throw explainFailure(request, error, changes);
        });
      return { status: statusCode, text: hideSecrets(text) };
    };
  return { read: sendAs(false), change: sendAs(true), findUnreadableFile };
}

export function explainFailure(request: HttpRequest, error: RequestFailure, changes: boolean): FailureError {
  const { reason, why, message, isUnsent } = error;
  if (reason !== "aborted" && isUnsent) return failure(request, changes ? "refused" : "unreachable", message);
  const cause = reason === "aborted" ? "the step timed out or the run was aborted" : why;
  const advice = changes ? "it may have taken effect: check before sending it again" : "check the service";
  return failure(request, reason === "invalid-answer" ? "unreachable" : reason, `${cause}; ${advice}`);
}

function failure({ method, url }: HttpRequest, reason: FailureError["reason"], why: string): FailureError {
  return new FailureError({ reason, retryable: method === "GET", message: `cannot ${method} ${url}: ${why}` });
}
