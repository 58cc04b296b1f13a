/*
 * Most slow tests exist for both Vault and OpenBao. A full run executes each of them on only one of the two products.
 */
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

/** These files run on both products, because they test how the products differ in responses, commands or operators. */
const ON_BOTH = /contract|drills\/(?:emergency-seal-commands|upgrade-under-operator)[.]/u;

/**
 * Picks the product for a test file, or undefined for both. The choice is fixed for a commit, so that a resumed run
 * makes the same choice. All files of a runbook get the same product, so that its row in the results table is complete.
 */
export function productFor(file: string, commit: string): Product | undefined {
  const subject = runbookOf(file) ?? file;
  if (tierOf(file) !== "slow" || ON_BOTH.test(file)) return undefined;
  return createHash("sha256").update(`${commit} ${subject}`).digest().readUInt8() % 2 === 0 ? "vault" : "openbao";
}

/**
 * Skips each test of the other product that also exists for `product`. Two tests match if their suites differ only in
 * the product's name.
 */
export function skipOtherProduct(root: TestNode, product: Product): void {
  const tests = listTests(root, []);
  const covered = new Set(tests.filter((each) => each.product === product).map(({ key }) => key));
  const isDuplicate = (each: ListedTest): boolean => each.product !== product && covered.has(each.key);
  // Tests that share a `beforeAll` may depend on each other. If one of them must run, none of them is skipped.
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
