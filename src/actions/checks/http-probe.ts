import { z } from "zod";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { requiredService } from "../services.ts";

/** Requests a configured URL without any token. Reports only the status code and the time, never the body. */
export const httpProbe = defineCheck({
  name: "http.probe",
  summary: "Ask a configured URL whether it answers",
  input: z.strictObject({
    target: z.string().min(1).describe("The probe's name under `probes` in the configuration, not a URL."),
  }),
  output: z.object({
    reached: z.boolean().describe("The target answered in HTTP, with any status."),
    ok: z.boolean().describe("The status is 200 to 299; a redirect is not followed."),
    status: z.int().describe("The HTTP status of the answer; 0 if the target was not reached."),
    milliseconds: z.int().describe("How long it took until the answer or the failure."),
    failure: z.string().describe("Why it was not reached; empty when it was."),
  }),
  sentence: (result, { target }) =>
    result.reached
      ? `${target} answers with HTTP ${result.status}.`
      : `${target} is unreachable: ${asSentence(result.failure)}`,
  policy: [],
  read: async ({ services, signal }, { target }) => {
    const probes = requiredService(services.httpProbes, {
      task: `probe ${target}`,
      lack: "no target is configured",
      advice: "name it under probes",
    });
    const { reached, status, milliseconds, failure } = await probes.probe(target, { signal });
    const ok = reached && status >= 200 && status < 300;
    return { reached, ok, status, milliseconds: Math.round(milliseconds), failure };
  },
});
