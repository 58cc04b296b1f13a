import { expect, it } from "@jest/globals";
import { readText } from "./files.ts";
import { shellLines } from "./markdown-commands.ts";
import { QUICK_START } from "./who-runs.ts";

it("keeps the quick start within ten single commands, with no file to edit", async () => {
  const page = (await readText(QUICK_START)) ?? "";
  const commands = shellLines.filter(({ file }) => file === QUICK_START).map(({ line }) => line);

  expect(commands.length).toBeLessThanOrEqual(10);
  expect(commands.filter((line) => /&&|[;|>]/u.test(line))).toEqual([]);
  expect(page).not.toContain("```yaml");
});
