import type { z } from "zod";
import type { Timers } from "../../lib/clock.ts";
import type { Actor } from "../../people/access/person.ts";
import type { RunService } from "../../runs/runner/ports.ts";
import type { Sources } from "../../web/sources.ts";

/** Everything that an assistant can access. It has NO way to answer a run's prompts, and no Vault client. */
export type AssistantContext = Omit<Sources, "runs"> & {
  readonly runs: Sources["runs"] & Pick<RunService, "start">;
  /** Every metric that sealwatch can export. */
  readonly metrics: () => Promise<readonly MetricMeaning[]>;
  /** The base of links to the pages; undefined if it is not known. */
  readonly publicUrl: string | undefined;
  readonly timers: Timers;
};

type MetricMeaning = {
  readonly name: string;
  readonly type: string;
  readonly help: string;
  readonly labels: readonly string[];
};

export type Tool<Input extends z.ZodObject = z.ZodObject> = {
  readonly name: string;
  /** The assistant chooses a tool by this text. */
  readonly description: string;
  readonly input: Input;
  /** It leaves a run in the store. */
  readonly startsRun?: true;
  /** `by` is already marked as the assistant. A string is a refusal. */
  readonly handle: (
    context: AssistantContext,
    input: z.infer<Input>,
    by: Actor,
  ) => Promise<object | string> | object | string;
};

export function defineTool<Input extends z.ZodObject>(tool: Tool<Input>): Tool {
  return tool;
}
