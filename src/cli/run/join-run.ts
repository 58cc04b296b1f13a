import { plain } from "../../lib/plain-text.ts";
import type { RunResponse, StartRequest } from "../../runs/runner/ports.ts";
import type { Io } from "../io.ts";
import type { RunAccess } from "./run-access.ts";

type Prompt = { readonly io: Io; readonly signal: AbortSignal };

/** Gives the run to follow. If one is open, a person chooses; a script starts another, and is told on stderr. */
export async function startOrJoin(access: RunAccess, request: StartRequest, prompt: Prompt): Promise<RunResponse> {
  const { io } = prompt;
  const response = await access.runs.start({ ...request, ...(io.interactive && { unlessOpen: true }) });
  if (response.alreadyOpen === undefined) return response;
  const { runId, says } = response.alreadyOpen;
  if (response.ok) {
    if (!io.interactive) io.err(`sealwatch: this is a second run; ${plain(says)} (${runId})`);
    return response;
  }
  io.err(`${plain(says)} (${runId})`);
  const choice = await askChoice(prompt);
  if (choice === undefined) return { ...response, why: "nothing was started" };
  const by = await access.who();
  if (choice === "another") return await startOrJoin(access, { ...request, by, besides: runId }, prompt);
  const joined = await access.runs.request({ type: "join", runId, by });
  if (joined.ok) await printCatchUp(io, access, runId);
  return joined;
}

async function askChoice({ io, signal }: Prompt): Promise<"join" | "another" | undefined> {
  for (;;) {
    const typed = (await io.ask("  join (Enter) / start another ? ", signal))?.trim().toLowerCase();
    if (typed === undefined) return undefined;
    if ("join".startsWith(typed)) return "join";
    if (["s", "start", "another", "start another"].includes(typed)) return "another";
    io.err("  that is not one of the choices");
  }
}

/** On stderr, because scripts read the stdout of `take-over`. */
export async function printCatchUp(io: Io, { runs, catchUp }: RunAccess, runId: string): Promise<void> {
  const run = (await runs.get(runId))?.run;
  for (const { label, text, quote } of run?.status === "open" ? await catchUp(run) : [])
    io.err(plain(`  ${label}: ${text}${quote === undefined ? "" : ` \`${quote}\``}`));
}
