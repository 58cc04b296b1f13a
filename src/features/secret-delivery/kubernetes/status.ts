import { z } from "zod";
import type { Timestamp } from "../../../lib/clock.ts";
import { redactServerMessage } from "../../../redaction/redact-server-text.ts";
import type { NotReady, ObjectRef } from "./report.ts";

export const Time = z
  .string()
  .nullish()
  .transform((text) => Date.parse(text ?? "") || undefined);

export const Conditions = z
  .array(
    z.object({
      type: z.string(),
      status: z.string(),
      reason: z.string().optional(),
      message: z.string().default(""),
      lastTransitionTime: Time,
    }),
  )
  .default([]);

export const CustomObject = z.object({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.object({ name: z.string(), namespace: z.string().default(""), uid: z.string(), creationTimestamp: Time }),
});
type CustomObject = z.infer<typeof CustomObject>;

export function refOf({ kind, metadata: { namespace, name } }: CustomObject): ObjectRef {
  return { kind, namespace, name };
}

/** Allows for a controller's queue and clock. */
const LATE_MS = 5 * 60_000;

/** A controller that hangs changes no condition, so only a missed deadline shows it. */
export function ifOverdue(dueAt: Timestamp | undefined, at: Timestamp, message: string): NotReady | undefined {
  return dueAt !== undefined && at - dueAt > LATE_MS ? { message, since: dueAt } : undefined;
}

export function neverSynced({ metadata }: CustomObject, at: Timestamp): NotReady | undefined {
  return ifOverdue(metadata.creationTimestamp, at, "it was never synced");
}

const HEAD = 60;
const TAIL = 180;

/** One redacted line that can stand in backticks. Go's errors have their cause at the end. */
export function storeMessage(text: string): string {
  const line = redactServerMessage(text).replaceAll("`", "'") || "not ready";
  return line.length <= HEAD + TAIL ? line : `${line.slice(0, HEAD)}…${line.slice(-TAIL)}`.toWellFormed();
}

/** Also hides all quoted text, because a template's error quotes the value that it failed on. */
export function secretMessage(text: string): string {
  return storeMessage(redactServerMessage(text).replaceAll(/"(?:[^"\\]|\\.)*"?/gu, '"…"'));
}
