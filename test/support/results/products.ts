/* A full run takes only one product for most slow tests that exist for both Vault and OpenBao. */
import { createHash } from "node:crypto";
import { tierOf } from "../tiers.ts";
import { runbookOf } from "./subjects.ts";

type Product = "vault" | "openbao";

/** The part of Jest's tree of suites and tests that is used here. */
export type TestNode = {
  name: string;
  mode?: string;
  readonly children?: readonly TestNode[];
  readonly hooks?: readonly { readonly type: string }[];
};

/** Appended to the title of a skipped test, for the reader and for the reporter. */
export const OTHER_PRODUCT = " (runs on the other product)";

/** The subject of these is how the products differ: in their answers, their commands or their operators. */
const ON_BOTH = /contract|drills\/(?:emergency-seal-commands|upgrade-under-operator)[.]/u;

/** Undefined for both. Fixed for a commit, so a resumed run agrees; and for a runbook, so its row is complete. */
export function productFor(file: string, commit: string): Product | undefined {
  const subject = runbookOf(file) ?? file;
  if (tierOf(file) !== "slow" || ON_BOTH.test(file)) return undefined;
  return createHash("sha256").update(`${commit} ${subject}`).digest().readUInt8() % 2 === 0 ? "vault" : "openbao";
}

/** Skips the other product's tests that `product` has too: those whose suites differ only in the product's name. */
export function skipOtherProduct(root: TestNode, product: Product): void {
  const tests = listTests(root, []);
  const covered = new Set(tests.filter((each) => each.product === product).map(({ key }) => key));
  const isDuplicate = (each: ListedTest): boolean => each.product !== product && covered.has(each.key);
  // Tests that share a `beforeAll` may build on each other, so one that must run keeps the others.
  const neededSuites = new Set(
    tests
      .filter((each) => each.product !== product && !isDuplicate(each))
      .flatMap(({ suites }) => suites.slice(1).filter(({ hooks }) => hooks?.some(({ type }) => type === "beforeAll"))),
  );
  for (const { test, suites } of tests.filter(isDuplicate)) {
    if (suites.some((suite) => neededSuites.has(suite))) continue;
    test.mode = "skip";
    test.name += OTHER_PRODUCT;
  }
}

type ListedTest = { test: TestNode; suites: readonly TestNode[]; key: string; product: Product };

function listTests(node: TestNode, suites: readonly TestNode[]): readonly ListedTest[] {
  if (node.mode === "skip") return [];
  if (node.children !== undefined) return node.children.flatMap((child) => listTests(child, [...suites, node]));
  const titles = suites.map(({ name }) => name).join("\n");
  const key = `${titles.replaceAll(/(?:HashiCorp )?Vault|OpenBao/giu, "PRODUCT")}\n${node.name}`;
  return [{ test: node, suites, key, product: /OpenBao/iu.test(titles) ? "openbao" : "vault" }];
}
