import { createHash } from "node:crypto";
import type { newVisitor } from "./providers/visit.ts";

const VERIFIER = "v".repeat(43);
const CHALLENGE = createHash("sha256").update(VERIFIER).digest("base64url");

export const ALL = ["browser", "terminal", "assistant"];

/**
 * Makes a terminal's token and an assistant's token from a browser that is signed in. Returns a function that lists
 * which of the three can read the runs.
 */
export async function deriveCredentials(address: string, visit: ReturnType<typeof newVisitor>, headers = {}) {
  const made = await visit(`${address}/sign-in/assistant`, { form: {}, headers });
  const assistant = /Bearer ([\w.-]+)/u.exec(made.html)?.[1] ?? "";
  const shown = await visit(`${address}/sign-in/terminal/${CHALLENGE}`, { form: {}, headers });
  const send = async (path: string, token: string, body?: object): Promise<Response> =>
    await fetch(address + path, {
      headers: {
        Authorization: `Bearer ${token}`,
        "Content-Type": "application/json",
        Accept: "application/json, text/event-stream",
      },
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
  const code = /\b[A-Z\d]{5}-[A-Z\d]{5}\b/u.exec(shown.text)?.[0];
  const redeemed = await send("/api/sign-in", "", { code, verifier: VERIFIER });
  const { token: terminal } = (await redeemed.json()) as { token: string };
  return async (): Promise<readonly string[]> => {
    const call = { jsonrpc: "2.0", id: 1, method: "tools/call", params: { name: "runs", arguments: {} } };
    const tool = await send("/mcp", assistant, call);
    const works = [
      /You are \S+ Role (?!None)/u.test((await visit(`${address}/sign-in`, { headers, stays: true })).text),
      (await send("/api/runbooks", terminal)).ok,
      tool.ok && !/"isError":true|"error":/u.test(await tool.text()),
    ];
    return ALL.filter((_kind, index) => works[index]);
  };
}
