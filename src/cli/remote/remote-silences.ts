import { z } from "zod";
import { whyNotSend, type ClusterSilences, type SilenceRefusal } from "../../alerting/cluster-silences.ts";
import { completeCommands } from "../io.ts";
import type { RemoteTerminal } from "../run/run-access.ts";
import { openTerminalApi } from "./terminal-api.ts";

const Result = z.looseObject({ ok: z.boolean() });

/** The server checks the person's role, and records their name. */
export function openRemoteSilences(terminal: RemoteTerminal): ClusterSilences {
  const api = openTerminalApi(terminal);
  const checkWith = completeCommands(terminal.io, "sealwatch silence list");
  const call = async <T>(path: string, body?: object): Promise<T | SilenceRefusal> => {
    const why = body && whyNotSend(body);
    if (why !== undefined) return { ok: false, code: "inputs", why };
    return (await api.call(path, Result, { body, checkWith })) as T;
  };
  return {
    list: async () => await call("silences"),
    add: async (request) => await call("silences", request),
    remove: async (id) => await call("silences/remove", { id }),
  };
}
