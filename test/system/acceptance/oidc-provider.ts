import type { Page } from "playwright-core";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { openBaoForTest } from "../../support/openbao.ts";

type VaultResponseBody = Record<"auth" | "data", Record<string, string>>;

export type OidcProvider = Awaited<ReturnType<typeof startOidcProvider>>;

/** A real server's own OIDC provider, with a login for each of these people. Its claim `username` names them. */
export async function startOidcProvider(product: ServerProduct, people: readonly string[]) {
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await openBaoForTest({ product, nodes: 1, tls: false }));
  const node = await server.activeNode();
  const call = async (method: string, path: string, body?: object) => {
    const response = await server.call(node, method, path, body);
    if (response.statusCode >= 300) throw new Error(`${path}: ${JSON.stringify(response.body)}`);
    return response.body as VaultResponseBody;
  };
  await call("POST", "sys/auth/userpass", { type: "userpass" });
  const tokens = new Map<string, string>();
  for (const name of people) {
    await call("POST", `auth/userpass/users/${name}`, { password: `password-of-${name}` });
    const { auth } = await call("POST", `auth/userpass/login/${name}`, { password: `password-of-${name}` });
    await call("POST", `identity/entity/id/${auth["entity_id"]}`, { name });
    tokens.set(name, auth["client_token"] ?? "");
  }
  await call("POST", "identity/oidc/scope/user", { template: '{"username": {{identity.entity.name}}}' });
  await call("POST", "identity/oidc/provider/default", { scopes_supported: ["user"] });
  await call("POST", "identity/oidc/client/sealwatch", { assignments: ["allow_all"] });
  const { client_id: clientId, client_secret: clientSecret = "" } = (
    await call("GET", "identity/oidc/client/sealwatch")
  ).data;
  const issuer = `${node.address}/v1/identity/oidc/provider/default`;
  const owned = stack.move();
  return {
    issuer,
    clientId,
    clientSecret,
    allow: async (address: string) =>
      await call("POST", "identity/oidc/client/sealwatch", { redirect_uris: [`${address}/sign-in/callback`] }),
    /** Stands in for the provider's web page, which requests the code from its API and redirects the browser back. */
    signsIn: async (page: Page, person: string) =>
      await page.route("**/sign-in/begin?*", async (route) => {
        const begun = await route.fetch({ maxRedirects: 0 });
        const { search, searchParams } = new URL(begun.headers()["location"] ?? "");
        const headers = { "X-Vault-Token": tokens.get(person) ?? "" };
        const response = await fetch(`${issuer}/authorize${search}`, { headers });
        const granted = (await response.json()) as Record<string, string>;
        const location = `${searchParams.get("redirect_uri")}?${new URLSearchParams(granted).toString()}`;
        await route.fulfill({ status: 303, headers: { location } });
      }),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}
