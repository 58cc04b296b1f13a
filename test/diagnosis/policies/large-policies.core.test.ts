import { expect, it } from "@jest/globals";
import { createTraffic, denied, read, tokenOf } from "../audit/audit-traffic.ts";
import { ask, policiesOf } from "../why/ask.ts";
import { LARGE_POLICIES } from "./large-policies.ts";

async function explain(source: string) {
  const traffic = createTraffic();
  const denials = Array.from({ length: 5 }, (_, index) => ({
    ...denied(read(`caller${index}`, `secret/data/shop/db${"-".repeat(index)}`)),
    auth: tokenOf(`caller${index}`, { policies: ["shop"], token_policies: ["shop"] }),
  }));
  traffic.repeat(30, [read("storefront")]);
  traffic.repeat(2, denials);
  return await ask(traffic, "", policiesOf({ shop: source }), { product: "vault", version: "1.21.4" });
}

// At this size, quadratic work takes minutes. `npm run fuzz -- large-policy` measures the time.
it.each(Object.entries(LARGE_POLICIES))("explains denials under a policy with %s", async (_shape, make) => {
  const source = make(400_000);
  const { text } = await explain(source);

  expect(text).toMatch(/No rule matches|rule that decides|does not evaluate|does not understand/u);
});

it.each([
  ["decides", 'path "secret/+/shop/*" { capabilities = ["deny"] }', "`secret/+/shop/*`"],
  ["is nearest", 'path "secret/shop/*" { capabilities = ["read"] }', "`secret/shop/*`"],
])("finds the rule that %s among thousands", async (_what, rule, shown) => {
  const others = Array.from({ length: 5000 }, (_, index) => `path "secret/data/app${index}/x" { policy = "read" }\n`);

  expect((await explain(others.join("") + rule)).text).toContain(shown);
});
