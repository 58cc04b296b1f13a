import { describe, expect, it } from "@jest/globals";
import { z } from "zod";
import { zodValueType, type ValueType } from "../../../src/runbook/expression/types.ts";

describe("zodValueType", () => {
  it.each<{ name: string; schema: z.ZodType; type: ValueType }>([
    { name: "text", schema: z.string().min(1), type: "string" },
    { name: "text of a form", schema: z.iso.datetime(), type: "string" },
    { name: "an enum", schema: z.enum(["a", "b"]), type: "string" },
    { name: "a literal", schema: z.literal(3), type: "int" },
    { name: "a literal truth", schema: z.literal(true), type: "bool" },
    { name: "literals with a fraction", schema: z.literal([1, 1.5]), type: "double" },
    { name: "literals of several types", schema: z.literal(["a", true, 1]), type: "any" },
    { name: "what is converted", schema: z.string().transform(Number).pipe(z.int()), type: "int" },
    { name: "truth", schema: z.boolean(), type: "bool" },
    { name: "a whole number", schema: z.int().min(0), type: "int" },
    { name: "a whole number in the older spelling", schema: z.number().int(), type: "int" },
    { name: "a number", schema: z.number(), type: "double" },
    { name: "what may be missing", schema: z.int().nullable().optional(), type: "int" },
    { name: "what has a default", schema: z.string().default("x"), type: "string" },
    { name: "a list", schema: z.array(z.object({ id: z.string() })), type: { list: { object: { id: "string" } } } },
    { name: "a list with holes", schema: z.array(z.string().nullable()), type: { list: "any" } },
    { name: "a map", schema: z.record(z.string(), z.int()), type: { map: "int" } },
    {
      name: "an object",
      schema: z.object({ a: z.object({ b: z.boolean() }) }),
      type: { object: { a: { object: { b: "bool" } } } },
    },
    { name: "a choice of one type", schema: z.union([z.literal("a"), z.string()]), type: "string" },
    { name: "a choice of several", schema: z.union([z.string(), z.int()]), type: "any" },
    { name: "a choice in which only some agree", schema: z.union([z.string(), z.literal("a"), z.int()]), type: "any" },
    { name: "anything", schema: z.unknown(), type: "any" },
  ])("knows $name", ({ schema, type }) => {
    expect(zodValueType(schema)).toEqual(type);
  });
});
