import { expect, it } from "@jest/globals";
import { textLike } from "../support/text-like.ts";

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
