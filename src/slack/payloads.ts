import { z } from "zod";

/** Slack leaves a field out or sends it as null, depending on where the person acted. */
function optional<T>(schema: z.ZodType<T>) {
  return schema
    .nullish()
    .transform((value) => value ?? undefined)
    .optional();
}

const User = z.object({ id: z.string() });

export const CommandBody = z.object({
  text: z.string().default(""),
  user_id: z.string(),
  trigger_id: z.string(),
  response_url: z.string(),
});

const SelectedOption = z.object({ value: z.string() });

const InputState = z.object({
  value: z.string().nullish(),
  selected_option: SelectedOption.nullish(),
  selected_users: z.array(z.string()).nullish(),
  selected_options: z.array(SelectedOption).nullish(),
});

/** The values of a form's fields, by `block_id` and then by `action_id`. */
const FormState = z.object({ values: z.record(z.string(), z.record(z.string(), InputState)).default({}) });

const OpenForm = z.object({
  id: z.string(),
  hash: z.string().default(""),
  callback_id: z.string().default(""),
  private_metadata: z.string().default(""),
  state: FormState.default({ values: {} }),
});

/**
 * A pressed button or a chosen option (`block_actions`). Like all schemas here, it has only the fields that we read.
 */
export const ClickBody = z.object({
  user: User,
  trigger_id: z.string(),
  response_url: optional(z.string()),
  channel: optional(z.object({ id: z.string() })),
  message: optional(z.object({ ts: z.string(), thread_ts: optional(z.string()), subtype: optional(z.string()) })),
  /** Present also for an ephemeral message, which comes without `message`. */
  container: optional(z.object({ thread_ts: optional(z.string()) })),
  /** The form in which it was pressed or chosen. */
  view: optional(OpenForm),
  actions: z
    .array(
      z.object({ action_id: z.string(), value: z.string().default(""), selected_option: SelectedOption.nullish() }),
    )
    .min(1),
});

/** A person is typing in a search field (`block_suggestion`). */
export const SuggestBody = z.object({
  user: User,
  action_id: z.string(),
  block_id: z.string().default(""),
  value: z.string().default(""),
  view: OpenForm.optional(),
});

/** A submitted form (`view_submission`). */
export const SubmitBody = z.object({
  user: User,
  trigger_id: z.string().optional(),
  view: z.object({
    id: z.string().default(""),
    hash: z.string().default(""),
    callback_id: z.string(),
    private_metadata: z.string().default(""),
    blocks: z.array(z.object({ type: z.string(), block_id: z.string().optional() })).default([]),
    state: FormState.default({ values: {} }),
  }),
});

export type CommandBody = z.infer<typeof CommandBody>;
export type ClickBody = z.infer<typeof ClickBody>;
export type SubmitBody = z.infer<typeof SubmitBody>;
export type SuggestBody = z.infer<typeof SuggestBody>;
export type OpenForm = z.infer<typeof OpenForm>;
export type FormPayload = { readonly view: { readonly state: z.infer<typeof FormState> } };

/** The typed or chosen value; undefined if it is empty. */
export function inputValue(body: FormPayload, blockId: string): string | undefined {
  const [state] = Object.values(body.view.state.values[blockId] ?? {});
  const value = (state?.selected_option?.value ?? state?.value ?? "").trim();
  return value === "" ? undefined : value;
}
