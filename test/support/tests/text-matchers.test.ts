import { expect, it } from "@jest/globals";
import { inOrder, textLike } from "../text-matchers.ts";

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

const PATTERN = "3:1: ... vault-1 ... 40 ... (clock)";

it.each(["3:1: vault-1 is 40 s late (clock)", "3:1: the clock of vault-1: 40 (clock)"])("accepts %j", (text) => {
  expect(text).toEqual(textLike(PATTERN));
});

it.each([
  "13:1: vault-1 is 40 s late (clock)",
  "3:1: vault-10 is 40 s late (clock)",
  "3:1: vault-1 is -40 s late (clock)",
  "3:1: 40 s late is vault-1 (clock)",
  "3:1: vault-1 is\n40 s late (clock)",
  "3:1: vault-1 is 40 s late clock",
  "3:1: vault-1 is 40 s late (clock) and more",
])("rejects %j", (text) => {
  expect(text).not.toEqual(textLike(PATTERN));
});
