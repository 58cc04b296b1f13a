import { CALL_OPTIONS, explainFailure } from "../../actions/adapters/http-calls.ts";
import { httpText } from "../../actions/own/http-request.ts";
import { createExecCommands, capturedOutput } from "../../actions/programs.ts";
import type {
  ActionServices,
  ExecCommands,
  HttpCalls,
  HttpProbes,
  HttpRequest,
  ProcessResult,
} from "../../actions/services.ts";
import { argvText } from "../../actions/shared/programs.ts";
import { toCommand } from "../../app/action-services.ts";
import { CallAbortedError } from "../../lib/wire/send.ts";
import { requestFailure } from "../../lib/wire/service-client.ts";
import type { CustomCalls, Reply } from "../scripted-response.ts";
import type { SimulatedHosts } from "./host-calls.ts";
import { statusOf, type ScriptedCall, type Part } from "./script.ts";
import type { TestEnvironment } from "./test-environment.ts";

type ServiceDependencies = {
  readonly environment: TestEnvironment;
  readonly pause: NonNullable<ActionServices["pause"]>;
  /** Kills this instance, and never settles. */
  readonly die: () => Promise<never>;
};

/** Programs, HTTP requests and probes with scripted responses. NOTHING here starts a process or opens a connection. */
export function scriptedServices(
  own: CustomCalls,
  dependencies: ServiceDependencies,
): Pick<ActionServices, "exec" | "http" | "httpProbes"> & SimulatedHosts {
  return {
    hosts: dependencies,
    exec: scriptedPrograms(own, dependencies),
    http: scriptedHttp(dependencies),
    httpProbes: scriptedProbes(dependencies),
  };
}

function scriptedPrograms({ exec }: CustomCalls, dependencies: ServiceDependencies): ExecCommands {
  const { environment, pause } = dependencies;
  const isExecutable = async (): Promise<boolean> => !environment.script.isMissing(currentCall(environment));
  const { names, find } = createExecCommands(exec.map(toCommand), {
    timers: environment.time.timers,
    isProgram: isExecutable,
  });
  const end = async (
    { exit = 0, output = "", fails }: Reply,
    limitMs: number,
    signal: AbortSignal,
  ): Promise<ProcessResult> => {
    const storedOutput = capturedOutput(output);
    if (fails === undefined) return { exitCode: exit, endedBy: "", timedOut: false, ...storedOutput };
    await pause(limitMs, { signal });
    return { exitCode: -1, endedBy: "SIGTERM", timedOut: true, ...storedOutput };
  };
  return {
    names,
    find,
    isExecutable,
    run: async ({ timeoutMs }, argv, { signal }) =>
      await end(await change(dependencies, "call", argvText(argv)), timeoutMs, signal),
    verify: async ({ verify }, _argv, { signal }) => {
      const call = currentCall(environment);
      const reply = environment.script.reply(call, call.declared?.danger === "reading" ? "call" : "proof");
      return await end(reply, verify?.timeoutMs ?? 0, signal);
    },
  };
}

function scriptedHttp(dependencies: ServiceDependencies): HttpCalls {
  const { environment, pause } = dependencies;
  const sendAs =
    (changes: boolean): HttpCalls["read"] =>
    async (request, { signal }) => {
      const reply =
        notify(environment, request) ??
        (changes
          ? await change(dependencies, request.part, httpText(request))
          : environment.script.reply(currentCall(environment), request.part));
      const { body = "", fails } = reply;
      if (fails === undefined)
        return { status: statusOf(reply), text: typeof body === "string" ? body : JSON.stringify(body) };
      if (fails === "timeout") await pause(request.timeoutMs, { signal });
      const code = fails === "dropped" ? "ECONNRESET" : "ECONNREFUSED";
      const error = fails === "timeout" ? new CallAbortedError("timeout") : { code };
      const limits = { timeoutMs: request.timeoutMs, maxBytes: Infinity };
      throw explainFailure(request, requestFailure(error, limits, CALL_OPTIONS, fails !== "unreachable"), changes);
    };
  const findUnreadableFile = async (): Promise<string | undefined> =>
    environment.script.isMissing(currentCall(environment)) ? "a secret file of the request is missing" : undefined;
  return { read: sendAs(false), change: sendAs(true), findUnreadableFile };
}

/** Undefined unless the request is a notification. That may be repeated, so no crash is aimed at it. */
function notify({ script, calls, time }: TestEnvironment, request: HttpRequest): Reply | undefined {
  const notification = script.notification(request.call);
  const reply = notification && script.reply(notification, "call");
  if (reply !== undefined && reply.fails !== "unreachable")
    calls.push({ text: httpText(request), once: undefined, at: time.clock.now() });
  return reply;
}

/** The default of a probe's `timeout`. */
const PROBE_MS = 3000;

const NOT_REACHED = {
  timeout: "no answer within 3s",
  dropped: "the connection was reset",
  unreachable: "nothing listens there (connection refused)",
} as const;

function scriptedProbes({ environment, pause }: ServiceDependencies): HttpProbes {
  return {
    names: [],
    probe: async (_name, { signal }) => {
      const reply = environment.script.reply(currentCall(environment), "call");
      const { fails } = reply;
      if (fails === undefined) return { reached: true, status: statusOf(reply), milliseconds: 1, failure: "" };
      const milliseconds = fails === "timeout" ? PROBE_MS : 1;
      if (fails === "timeout") await pause(milliseconds, { signal });
      return { reached: false, status: 0, milliseconds, failure: NOT_REACHED[fails] };
    },
  };
}

/** Sends a call with side effects, which is therefore counted and can be interrupted by a crash. */
async function change({ environment, die }: ServiceDependencies, part: Part, text: string): Promise<Reply> {
  const { script } = environment;
  const call = currentCall(environment);
  const atFirst = script.reply(call, part);
  const reply = await environment.send(() => {
    // A call that found nobody listening cannot arrive late.
    const written = atFirst.fails === "unreachable" ? atFirst : script.reply(call, part);
    if (written.fails === "unreachable") return { reply: written, arrived: undefined };
    if (part === "call") script.arrived(call);
    return { reply: written, arrived: { text, target: part } };
  });
  return reply ?? (await die());
}

function currentCall({ script }: TestEnvironment): ScriptedCall {
  const call = script.currentCall();
  if (call === undefined) throw new Error("a service was asked outside a step that uses it");
  return call;
}
