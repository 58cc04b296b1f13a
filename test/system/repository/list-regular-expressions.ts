/* Prints the regular expressions of `src` as JSON: the literals, and those that a module builds when it is loaded. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { root } from "./planted-tree.ts";

export type FoundExpression = { readonly file: string; readonly source: string; readonly flags: string };

const found: FoundExpression[] = [];

globalThis.RegExp = new Proxy(RegExp, {
  construct: (target, [pattern, flags]) => {
    const built = new target(pattern, flags);
    const caller = new Error("caller").stack?.split("\n")[2] ?? "";
    const file = caller.split(join(root, "src/"))[1]?.split(":")[0];
    if (file !== undefined) found.push({ file: `src/${file}`, source: built.source, flags: built.flags });
    return built;
  },
});

function addLiterals(file: string, node: ts.Node): void {
  if (ts.isRegularExpressionLiteral(node)) {
    const end = node.text.lastIndexOf("/");
    found.push({ file, source: node.text.slice(1, end), flags: node.text.slice(end + 1) });
  }
  ts.forEachChild(node, (child) => addLiterals(file, child));
}

for (const file of globSync("src/**/*.ts", { cwd: root })) {
  const text = readFileSync(join(root, file), "utf8");
  addLiterals(file, ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  if (text.includes("new RegExp(")) await import(join(root, file));
}
process.stdout.write(JSON.stringify(found));
