import { findSecret } from "../../lib/secret.ts";
import type { RunRequest, RunResponse } from "./ports.ts";

/** What people type is stored forever, so a pasted secret is refused here, for every interface, and never echoed. */
export function refuseSecrets(texts: readonly string[]): RunResponse | undefined {
  const kind = texts.map(findSecret).find((found) => found !== undefined);
  if (kind === undefined) return undefined;
  const why = `this looks like a ${kind}: it was not stored; treat it as leaked and rotate it now`;
  return { ok: false, why, code: "secret" };
}

export function textsOf(request: RunRequest): readonly string[] {
  switch (request.type) {
    case "approve":
      return [request.phrase ?? "", request.breakGlass?.reason ?? ""];
    case "answer":
      return [request.value];
    case "note":
      return [request.text];
    case "attach":
      return [request.name, request.text ?? ""];
    default:
      return "reason" in request && request.reason !== undefined ? [request.reason] : [];
  }
}
