import { expect, it } from "@jest/globals";
import { productFor, skipOtherProduct, type TestNode } from "./products.ts";

const choices = (name: string) =>
  Array.from({ length: 20 }, (_, commit) => productFor(`test/${name}.test.ts`, String(commit)));

it.each(["system/runbooks/drills/emergency-seal-commands.slow", "vault/any.contract.slow", "any.core", "any.soak"])(
  "runs %s on both products",
  (name) => {
    expect(new Set(choices(name))).toEqual(new Set([undefined]));
  },
);

it("varies the product with the commit, for all drills of a runbook together", () => {
  expect(new Set(choices("system/runbooks/drills/sealed-node-auto.slow"))).toEqual(new Set(["vault", "openbao"]));
  expect(choices("system/runbooks/drills/sealed-node-on-kubernetes.slow")).toEqual(
    choices("system/runbooks/drills/sealed-node-auto.slow"),
  );
});

it.each([
  ["skips only a test that the chosen product has too", {}, {}, ["skip", undefined]],
  ["keeps a test whose counterpart is skipped", { mode: "skip" }, {}, [undefined, undefined]],
  [
    "keeps a test that shares its set-up with one that must run",
    {},
    { hooks: [{ type: "beforeAll" }] },
    [undefined, undefined],
  ],
])("%s", (_title, vault, openbao, modes) => {
  const children: TestNode[] = [{ name: "common" }, { name: "specific" }];
  const suites = [
    { name: "on HashiCorp Vault", children: [{ name: "common" }], ...vault },
    { name: "on OpenBao", children, ...openbao },
  ];

  skipOtherProduct({ name: "", children: suites }, "vault");

  expect(children.map(({ mode }) => mode)).toEqual(modes);
});
