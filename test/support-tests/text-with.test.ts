import { expect, it } from "@jest/globals";
import { inOrder } from "../support/text-with.ts";

it.each([
  ["vault-1 (sealed) has\nterm 3.", true],
  ["vault-10 (sealed) has term 3", false],
  ["vault-1 (sealed) has term 13", false],
  ["vault-1 (sealed) has term -3", false],
  ["vault-1 (sealed) has term 3.5", false],
  ["vault-1 (sealed) has term 1.3", false],
  ["vault-1 unsealed has term 3", false],
  ["term 3 on vault-1 (sealed)", false],
])("inOrder finds only whole parts in their order: %j", (text, matches) => {
  expect(inOrder("vault-1", "(sealed)", "3").test(text)).toBe(matches);
});
