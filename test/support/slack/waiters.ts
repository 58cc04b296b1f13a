import { messageReaders } from "../../../src/demo/slack/stand-in.ts";
import type { Workspace } from "../../../src/demo/slack/workspace.ts";
import type { SlackStandIn } from "./stand-in-types.ts";

export type Waiters = "waitForMessage" | "waitForEphemeral" | "waitForView" | "waitForHome";
const WAIT_MS = 10_000;

export function waits(workspace: Workspace): Pick<SlackStandIn, Waiters> {
  const { ephemerals, views, homes } = workspace;
  return {
    waitForMessage: async (fits, timeoutMs = WAIT_MS) =>
      await waitFor(workspace, () => messageReaders(workspace).messages().findLast(fits), timeoutMs),
    waitForEphemeral: async (userId, fits, timeoutMs = WAIT_MS) =>
      await waitFor(workspace, () => ephemerals.findLast((held) => held.userId === userId && fits(held)), timeoutMs),
    waitForView: async (userId, callbackId, timeoutMs = WAIT_MS) =>
      await waitFor(
        workspace,
        () => views.findLast((held) => held.userId === userId && held.view["callback_id"] === callbackId),
        timeoutMs,
      ),
    waitForHome: async (userId, fits, timeoutMs = WAIT_MS) =>
      await waitFor(
        workspace,
        () => {
          const view = homes.get(userId)?.view;
          return view !== undefined && fits(view) ? view : undefined;
        },
        timeoutMs,
      ),
  };
}

/** Calls `read` after every change until it returns something. On timeout, the error lists what is in the workspace. */
async function waitFor<T>(workspace: Workspace, read: () => T | undefined, timeoutMs: number): Promise<T> {
  const now = read();
  if (now !== undefined) return now;
  return await new Promise<T>((resolve, reject) => {
    const end = workspace.onChange(() => {
      const value = read();
      if (value === undefined) return;
      clearTimeout(timer);
      end();
      resolve(value);
    });
    const timer = setTimeout(() => {
      end();
      reject(new Error(`no match within ${timeoutMs} ms; the workspace has:\n${describe(workspace)}`));
    }, timeoutMs);
  });
}

function describe(workspace: Workspace): string {
  const lines = [
    ...workspace.messages.map(
      (message) => `message ${message.ts}${message.threadTs === undefined ? "" : " in a thread"}: ${message.text}`,
    ),
    ...workspace.ephemerals.map((ephemeral) => `ephemeral for ${ephemeral.userId}: ${ephemeral.text}`),
    ...workspace.views.map((view) => `view ${view.id} for ${view.userId}: ${String(view.view["callback_id"])}`),
  ];
  return lines.length === 0 ? "(nothing)" : lines.join("\n");
}
