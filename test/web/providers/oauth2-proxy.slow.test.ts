import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { seeRun } from "../../support/slack-actions.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startLoopbackServer } from "../../support/loopback-server.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { CLIENT_SECRET, fieldOf, gateOf, startSignInFixture, type SignInFixture } from "../sign-in-fixture.ts";
import { STANDARD, startEmulatedProvider } from "./emulated-provider.ts";
import { CLIENT_ID, recipe } from "./recipes.ts";
import { newVisitor } from "./visit.ts";

describeWith(["oauth2-proxy"], "the manual's recipe behind oauth2-proxy", () => {
  const resources = new AsyncDisposableStack();
  let provider: Awaited<ReturnType<typeof startEmulatedProvider>>;
  let fixture: SignInFixture;
  let address = "";

  beforeAll(async () => {
    const { path: directory } = resources.use(await temporaryDirectory());
    provider = resources.use(await startEmulatedProvider(STANDARD));
    const [own] = await findFreePorts(1, portsOfWorker());
    const secrets = `client_secret = "${CLIENT_SECRET}"\ncookie_secret = "${"k".repeat(32)}"\n`;
    await writeFile(join(directory, "secrets.cfg"), secrets);
    const args = (port: number) => {
      provider.allow(`http://127.0.0.1:${port}/oauth2/callback`);
      const flags = {
        config: "secrets.cfg",
        "http-address": `127.0.0.1:${port}`,
        "redirect-url": `http://127.0.0.1:${port}/oauth2/callback`,
        upstream: `http://127.0.0.1:${own}/`,
        provider: "oidc",
        "oidc-issuer-url": provider.issuer,
        "client-id": CLIENT_ID,
        scope: "openid email groups",
        "code-challenge-method": "S256",
        "email-domain": "*",
        "cookie-secure": false,
        "skip-provider-button": true,
        "skip-auth-route": "^/(api|mcp)",
      };
      return Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    };
    const command = requireBinary("oauth2-proxy");
    const proxy = await startLoopbackServer({ name: "oauth2-proxy", command, directory, args, readyPath: "/ping" });
    resources.defer(async () => await proxy.process.kill());
    ({ address } = proxy);
    const config = { ...(await recipe("Behind a proxy")), listen: `127.0.0.1:${own}`, externalUrl: address };
    fixture = resources.use(await startSignInFixture(config));
  });

  afterAll(async () => await resources.disposeAsync());

  async function signIn(claims: object) {
    provider.vendor = { ...STANDARD, userinfo: { ...STANDARD.userinfo, ...claims } };
    const visit = newVisitor();
    return { visit, ...(await visit(`${address}/sign-in`)) };
  }

  it("lets one person start a run, and only another approve it", async () => {
    const [alice, bob] = [await signIn({ email: "alice@example.com" }), await signIn({})];
    const digest = fieldOf((await alice.visit(`${address}/runbooks/hand-over`)).html, "digest");
    const form = { digest, "input.cluster": "prod", how: "run" };
    const { pathname } = new URL((await alice.visit(`${address}/runbooks/hand-over`, { form })).url);
    const runId = pathname.slice("/runs/".length);
    const gate = gateOf(await seeRun(fixture.app, runId, "waits at a gate", (loaded) => gateOf(loaded) !== undefined));
    const approval = { form: { type: "approve", gateId: gate?.id ?? "", planHash: gate?.planHash ?? "" } };

    expect(bob.text).toContain("You are bob Role approver");
    expect((await alice.visit(address + pathname, approval)).text).toContain("another person must approve");
    await bob.visit(address + pathname, approval);
    await seeRun(fixture.app, runId, "has ended", ({ run }) => run.status === "finished");
  });

  it("believes no header that the browser sent", async () => {
    const { visit } = await signIn({ email: "carol@example.com", groups: [] });
    const headers = { "X-Forwarded-Email": "bob@example.com", "X-Forwarded-Groups": "vault-approver" };

    expect((await visit(`${address}/sign-in`, { headers })).text).toContain("You are carol@example.com Role None");
    expect((await newVisitor()(`${address}/api/runs`, { headers })).status).toBe(401);
  });

  it("refuses an address that is called unverified, but not one without a verification claim", async () => {
    expect((await signIn({ email_verified: false })).status).toBeGreaterThanOrEqual(400);
    expect((await signIn({ email_verified: undefined })).text).toContain("You are bob");
  });
});
