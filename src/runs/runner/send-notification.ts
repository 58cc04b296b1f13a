import type { Action, ActionContext } from "../../actions/action.ts";
import { FailureError, refusal, toFailure } from "../../lib/failure.ts";
import { findSecret } from "../../lib/secret.ts";
import { showValue } from "../engine/program.ts";
import type { OpenRun, ResolvedCall } from "../engine/run.ts";
import { logMaskOf } from "../engine/log-mask.ts";

type Sender = { readonly actions: ReadonlyMap<string, Action>; readonly context: ActionContext; readonly run: OpenRun };

/** SAFETY: the only call without an approval. No person has seen its values, so they are checked here. */
export async function sendNotification(call: ResolvedCall, { actions, context, run }: Sender): Promise<void> {
  const action = actions.get(call.name);
  if (action?.isNotification !== true) throw refusal("the configuration does not declare it as a notification");
  const text = Object.values(call.with).map(showValue).join("\n");
  if (findSecret(text) !== undefined) throw refusal("it was not sent, because a value looks like a secret");
  if ((logMaskOf([run])?.({ text }).text ?? text) !== text)
    throw refusal("it was not sent, because a value has text from a log");
  try {
    await action.perform(context, call.with);
  } catch (error) {
    const { reason, message } = toFailure(error);
    // The advice after the semicolon is written for approved calls.
    const [cause = message] = withoutUrlPaths(message).split("; ");
    throw new FailureError({ reason, retryable: true, message: cause });
  }
}

/** The path of a webhook is often its secret. A colon after the URL belongs to the sentence. */
function withoutUrlPaths(text: string): string {
  return text.replaceAll(/(?<origin>https?:\/\/[^/?\s]+)(?<path>[/?]\S*)?/gu, (_url, origin: string, path?: string) =>
    path?.endsWith(":") ? `${origin}:` : origin,
  );
}
