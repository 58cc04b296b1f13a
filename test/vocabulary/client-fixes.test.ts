import { expect, it } from "@jest/globals";
import { isSafeFix, readFixes, writeFixes } from "../../src/vocabulary/client-fixes.ts";
import { nodeCommand } from "../../src/vocabulary/node-command.ts";

it.each(["a b", "$(id)", "-force", "../sys", "a'b", "*", "+", "a…", "", "a\nb", "a//b"])(
  "takes no name like %j (P18)",
  (name) => {
    const fixes = [
      { kind: "read", namespace: "", names: [name] },
      { kind: "read", namespace: `${name}/`, names: ["a"] },
    ] as const;

    expect(fixes.map(isSafeFix)).toEqual([false, false]);
  },
);

it("gives a runbook only its own commands, whatever text it is given", () => {
  const fixes = [{ kind: "read", namespace: "team/", names: ["pki/roles/a"] }] as const;
  const text = `${writeFixes(fixes)}\nread  $(id)\nconstructor  a\nrm -rf`;

  expect(readFixes(text)).toEqual(fixes);
  expect(nodeCommand("fix", [], { product: "openbao" }, text)).toBe("bao read -namespace=team/ pki/roles/a");
});
