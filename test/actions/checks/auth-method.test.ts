import { describe, expect, it } from "@jest/globals";
import { authMethod } from "../../../src/actions/checks/auth-method.ts";
import { contextOf, settle } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";
import { contextWithActive } from "../with-active.ts";

describe("vault.auth-method", () => {
  const methods = {
    read: async <T>({ response }: { readonly response: { readonly parse: (body: unknown) => T } }) =>
      await Promise.resolve(
        response.parse({ data: { "userpass/": { accessor: "a" }, "token/": {}, "oidc/staff/": { accessor: "b" } } }),
      ),
  };

  it.each([
    { path: "userpass", exists: true },
    { path: "oidc/staff/", exists: true },
    { path: "oidc", exists: false },
    { path: "userpas", exists: false },
  ])("reports whether $path exists: $exists", async ({ path, exists }) => {
    const response = await authMethod.read(contextWithActive(methods), { path });
    expect(response).toMatchObject({ exists, methods: 3, paths: ["oidc/staff/", "token/", "userpass/"] });
  });

  it.each(["auth/userpass", "/userpass", "", "user pass"])("does not request %p", async (path) => {
    const fake = createFakeCluster(["active"]);
    expect(await settle(authMethod.read(contextOf(fake), { path }))).toMatchObject({ reason: "refused" });
    expect(fake.calls).toEqual([]);
  });
});
