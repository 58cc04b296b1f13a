import { z } from "zod";
import { Duration } from "./duration-schema.ts";

const about = {
  title: z.string().min(1).max(75).optional().describe("What forms and runs call it; default: its name."),
  description: z.string().optional().describe("Description that people see beside the field."),
};

const filled = { ...about, label: z.string().optional().describe("Alert label that provides the value.") };

/** The types of values, for inputs and for answers. */
const StringValue = z.strictObject({
  type: z.literal("string"),
  pattern: z.string().optional().describe("Regular expression that the whole text must match."),
  default: z.string().optional().describe("Used if no value is given."),
});
const EnumValue = z.strictObject({
  type: z.literal("enum"),
  options: z.array(z.string().min(1)).min(1).max(50).describe("The values to choose from."),
  default: z.string().optional().describe("Used if no value is given; one of the options."),
});
const IntValue = z.strictObject({
  type: z.literal("int"),
  min: z.int().optional().describe("Smallest number."),
  max: z.int().optional().describe("Largest number."),
  default: z.int().optional().describe("Used if no value is given."),
});
const DurationValue = z.strictObject({
  type: z.literal("duration"),
  min: Duration.optional().describe("Shortest time."),
  max: Duration.optional().describe("Longest time."),
  default: Duration.optional().describe("Used if no value is given. Expressions read whole seconds."),
});
const BoolValue = z.strictObject({
  type: z.literal("bool"),
  default: z.boolean().optional().describe("Used if no value is given."),
});
const NodeValue = z.strictObject({
  type: z.literal("node"),
  default: z.string().optional().describe("Used if no value is given."),
});
const ClusterValue = z.strictObject({
  type: z.literal("cluster"),
  default: z.string().optional().describe("Used if no value is given."),
});

/** A parameter of a run. Secrets are never inputs: they must not pass through sealwatch. */
export const Input = z.discriminatedUnion("type", [
  ClusterValue.extend(filled),
  NodeValue.extend(filled),
  StringValue.extend(filled),
  EnumValue.extend(filled),
  IntValue.extend(filled),
  DurationValue.extend(filled),
  BoolValue.extend(filled),
]);

export const AnswerSpec = z.discriminatedUnion("type", [
  NodeValue,
  StringValue,
  EnumValue,
  IntValue,
  DurationValue,
  BoolValue,
]);

export type Input = z.infer<typeof Input>;
export type AnswerSpec = z.infer<typeof AnswerSpec>;
