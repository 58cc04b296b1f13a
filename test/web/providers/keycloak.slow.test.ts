import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startLoopbackServer } from "../../support/loopback-server.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { ALL, deriveCredentials } from "../credentials.ts";
import { CLIENT_SECRET, startSignInFixture, type SignInFixture } from "../sign-in-fixture.ts";
import { CLIENT_ID, recipe } from "./recipes.ts";
import { newVisitor } from "./visit.ts";

const PASSWORD = "a-throw-away-password";

const user = (username: string, emailVerified: boolean) => ({
  id: username,
  username,
  firstName: username,
  lastName: "Example",
  email: `${username}@example.com`,
  emailVerified,
  enabled: true,
  groups: ["/vault-approver"],
  credentials: [{ type: "password", value: PASSWORD }],
});

type Setting = { readonly inIdToken?: boolean; readonly secret?: string; readonly scopes?: readonly string[] };

/** The client as the manual describes it. */
const clientOf = (clientId: string, address: string, { inIdToken = true, secret = CLIENT_SECRET }: Setting) => ({
  clientId,
  secret,
  redirectUris: [`${address}/sign-in/callback`],
  protocolMappers: [
    {
      name: "groups",
      protocol: "openid-connect",
      protocolMapper: "oidc-group-membership-mapper",
      config: {
        "claim.name": "groups",
        "full.path": "false",
        "id.token.claim": String(inIdToken),
        "userinfo.token.claim": "true",
      },
    },
  ],
});

describeWith(["keycloak"], "the manual's recipe at a real Keycloak", () => {
  const resources = new AsyncDisposableStack();
  let address = "";
  let clients = 0;

  async function create(path: string, body?: object, method = "POST"): Promise<void> {
    const form = { grant_type: "password", client_id: "admin-cli", username: "admin", password: PASSWORD };
    const { html } = await newVisitor()(`${address}/realms/master/protocol/openid-connect/token`, { form });
    const { access_token: token } = JSON.parse(html) as { access_token: string };
    const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
    const response = await fetch(`${address}/admin/${path}`, { method, headers, body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`cannot create ${path}: ${await response.text()}`);
  }

  beforeAll(async () => {
    const server = await startLoopbackServer({
      name: "keycloak",
      command: requireBinary("keycloak"),
      directory: resources.use(await temporaryDirectory()).path,
      readyPath: "/realms/master",
      readyWithinMs: 480_000,
      args: (port) => [
        "start",
        "--optimized",
        "--cache=local",
        "--hostname-strict=false",
        "--http-enabled=true",
        "--http-host=127.0.0.1",
        `--http-port=${port}`,
        "--bootstrap-admin-username=admin",
        `--bootstrap-admin-password=${PASSWORD}`,
      ],
    });
    resources.defer(async () => await server.process.kill());
    ({ address } = server);
    const users = [user("bob", true), user("eve", false), ...["carol", "dave", "erin"].map((name) => user(name, true))];
    await create("realms", {
      realm: "ops",
      enabled: true,
      groups: [{ id: "approvers", name: "vault-approver" }],
      users,
    });
  }, 600_000);

  afterAll(async () => await resources.disposeAsync());

  async function start({ scopes, ...setting }: Setting = {}): Promise<SignInFixture> {
    const audience = `${CLIENT_ID}-${++clients}`;
    const changes = { issuer: `${address}/realms/ops`, oidc: { audience }, ...(scopes && { scopes }) };
    const fixture = await startSignInFixture(await recipe("Keycloak", changes));
    await create("realms/ops/clients", clientOf(audience, fixture.app.address, setting));
    return fixture;
  }

  async function signIn({ app }: SignInFixture, username: string, visit = newVisitor()): Promise<string> {
    const { html, text } = await visit(`${app.address}/sign-in`);
    const action = /id="kc-form-login"[^>]* action="([^"]+)"/u.exec(html)?.[1]?.replaceAll("&amp;", "&");
    return action === undefined ? text : (await visit(action, { form: { username, password: PASSWORD } })).text;
  }

  it("signs bob in as an approver, and refuses an unverified address", async () => {
    await using fixture = await start();

    expect(await signIn(fixture, "bob")).toContain("You are bob Role approver");
    expect(await signIn(fixture, "eve")).toMatch(/Sign-in failed.*verified at the provider/u);
  });

  async function credentialsOf(fixture: SignInFixture, username: string) {
    const visit = newVisitor();
    await signIn(fixture, username, visit);
    const working = await deriveCredentials(fixture.app.address, visit);
    expect(await working()).toEqual(ALL);
    return working;
  }

  const enable = async (username: string, enabled: boolean) =>
    await create(`realms/ops/users/${username}`, { enabled }, "PUT");

  it("revokes a person by the manual's steps, and does not revive the sign-in when they return", async () => {
    await using fixture = await start();
    const [bob, carol] = [await credentialsOf(fixture, "bob"), await credentialsOf(fixture, "carol")];
    await using undo = new AsyncDisposableStack();
    undo.defer(async () => await enable("bob", true));

    await enable("bob", false);
    await fixture.configure({ "access.people": [] });
    expect(await fixture.app.reload()).toBe(true);

    expect([await bob(), await carol()]).toEqual([[], ALL]);
    expect(await signIn(fixture, "bob")).not.toContain("You are");
    await enable("bob", true);
    await fixture.configure({});
    await fixture.app.reload();
    expect([await bob(), await carol()]).toEqual([[], ALL]);
    expect(await signIn(fixture, "bob")).toContain("You are bob Role approver");
  });

  it("ends the sign-ins of unlisted people whom only the provider has disabled, or taken out of the group", async () => {
    await using fixture = await start();
    const carol = await credentialsOf(fixture, "carol");
    const revoked = [await credentialsOf(fixture, "dave"), await credentialsOf(fixture, "erin")];

    await enable("dave", false);
    await create("realms/ops/users/erin/groups/approvers", undefined, "DELETE");

    const haveEnded = async () => (await Promise.all(revoked.map(async (each) => await each()))).flat().length === 0;
    await waitFor("the end of both sign-ins", async () => (await haveEnded()) || undefined, { everyMs: 2000 });
    await enable("dave", true);
    await create("realms/ops/users/erin/groups/approvers", undefined, "PUT");
    expect([await haveEnded(), await carol()]).toEqual([true, ALL]);
  }, 240_000);

  it("finds groups that are only at userinfo", async () => {
    await using fixture = await start({ inIdToken: false });

    expect(await signIn(fixture, "bob")).toContain("You are bob Role approver");
  });

  it.each([
    [{ scopes: ["email", "groups"] }, "signIn.oidc.scopes", "Invalid scopes"],
    [{ secret: "another-secret" }, "signIn.oidc.clientSecret", "Invalid client"],
  ])("with %j blames %s, and logs Keycloak's error description", async (setting, key, description) => {
    await using fixture = await start(setting);

    expect(await signIn(fixture, "bob")).toContain(key);
    expect(fixture.log()).toContain(`"description":"${description}`);
  });
});
