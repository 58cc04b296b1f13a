import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { STEP_KINDS, SUBJECTS } from "../../src/diagnosis/recovery/step.ts";
import { titleOf } from "../../src/diagnosis/recovery/wording.ts";
import { recoveryTitle, shippedLabel, shippedPhrase, shippedTitle } from "./shipped-wording.ts";

const LOOK_UPS: Readonly<Record<string, (...ids: string[]) => unknown>> = { shippedLabel, shippedPhrase, shippedTitle };

it("finds every step and button that a test names, in any tier", () => {
  const root = join(import.meta.dirname, "..");
  const calls = globSync("**/*.ts", { cwd: root, exclude: ["support/shipped-wording*"] }).flatMap((file) =>
    [...readFileSync(join(root, file), "utf8").matchAll(/\b(shipped(?:Label|Phrase|Title))\(([^)]*)\)/gu)].map(
      ([, name = "", ids = ""]) => ({ file, name, ids }),
    ),
  );
  const failures = calls.flatMap(({ file, name, ids }) => {
    try {
      LOOK_UPS[name]?.(...(JSON.parse(`[${ids.trimEnd().replace(/,$/u, "")}]`) as string[]));
      return [];
    } catch (error) {
      return [`${file}: ${name}(${ids}): ${String(error)}`];
    }
  });

  expect(calls).not.toEqual([]);
  expect(failures).toEqual([]);
});

it.each([[["vault-2"]], [["127.0.0.1:8200", "127.0.0.1:8210"]], [["`vault-1`", "`vault-2`"]]])(
  "matches the title of every recovery step about %j",
  (nodes) => {
    const steps = STEP_KINDS.flatMap((kind) => [{ kind }, ...SUBJECTS.map((subject) => ({ kind, subject }))]);

    expect(
      steps.filter(({ kind, ...step }) => !recoveryTitle(kind, step).test(titleOf({ kind, nodes, ...step }, "prod"))),
    ).toEqual([]);
  },
);

it("tells recovery steps apart by their kind and their nodes", () => {
  const title = titleOf({ kind: "start", nodes: ["vault-2"] }, "prod");

  expect(title).not.toMatch(recoveryTitle("unseal"));
  expect(title.replace("vault-2", "the runbook")).not.toMatch(recoveryTitle("start"));
  expect(title).not.toMatch(recoveryTitle("start", { nodes: ["vault-1"] }));
});
