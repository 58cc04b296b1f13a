import { readFile, writeFile } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { parse, stringify } from "yaml";
import { serveProcess } from "../support/program/serve-process.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { BEHIND_PROXY, LISTED, post, startSignInFixture } from "./sign-in-fixture.ts";

/** Every endpoint's response to a visitor with made-up credentials. */
async function allResponses(app: { readonly address: string }): Promise<string> {
  const headers = {
    Authorization: "Bearer a.b.c",
    "Content-Type": "application/json",
    "X-Person": "eve",
    "X-Sealwatch-Proxy-Secret": "guess",
  };
  const pages = ["/", "/runs", "/runs/1.json", "/runbooks/hand-over", "/sign-in", "/-/ready", "/api/me"];
  const body = JSON.stringify({ code: "BBBBB-BBBBB", verifier: "v".repeat(43) });
  const responses = await Promise.all([
    ...pages.map(async (path) => await fetch(app.address + path, { headers })),
    ...["/api/sign-in", "/api/sign-out", "/mcp", "/-/reload", "/alertmanager"].map(
      async (path) => await fetch(app.address + path, { method: "POST", headers, body }),
    ),
  ]);
  return (await Promise.all(responses.map(async (response) => await response.text()))).join("\n");
}

describe("a visitor without a role", () => {
  it("learns that a reload failed, but no name or path", async () => {
    await using fixture = await startSignInFixture();
    const config = parse(await readFile(fixture.configFile, "utf8"));
    config.access.groups = [{ name: "security", people: ["nobody"] }];
    await writeFile(fixture.configFile, stringify(config));
    for (const headers of [{}, fixture.as("stranger")]) {
      const response = await post(fixture, "/-/reload", {}, headers);
      expect(response.status).toBe(500);
      expect(await response.text()).not.toMatch(/alice|nobody|sealwatch\.yaml/u);
    }
    expect(await allResponses(fixture.app)).not.toMatch(/alice|nobody|sealwatch\.yaml/u);
    expect(await (await post(fixture, "/-/reload", {}, fixture.as("alice"))).text()).toMatch(
      /sealwatch\.yaml.*nobody/u,
    );
  });

  it("learns that the store failed, but not where it is", async () => {
    await using directory = await temporaryDirectory();
    const [file, path] = [`${directory.path}/sealwatch.yaml`, `${directory.path}/runs.db`];
    const clusters = [{ name: "prod", nodes: [{ name: "a", address: "http://127.0.0.1:1" }] }];
    const config = {
      listen: "127.0.0.1:0",
      store: { path },
      clusters,
      access: { people: LISTED },
      signIn: BEHIND_PROXY,
    };
    await writeFile(file, stringify(config));
    await writeFile(path, "no database ".repeat(100));
    const secret = "x".repeat(40);
    await using served = await serveProcess(file, { SESSION_KEY: secret, PROXY: secret }, { whole: false });
    await served.until("/-/ready", "store: failed");
    expect(await allResponses(served)).not.toContain(directory.path);
    const headers = { "X-Person": "alice", "X-Sealwatch-Proxy-Secret": secret };
    expect(await served.get("/-/ready", { headers })).toContain(path);
  });

  it("does not learn the file of a secret that cannot be read", async () => {
    await using directory = await temporaryDirectory();
    const secret = { file: `${directory.path}/secret` };
    await writeFile(secret.file, "x".repeat(40));
    await using fixture = await startSignInFixture({
      signIn: { sessionKey: secret, proxy: { ...BEHIND_PROXY.proxy, secret } },
    });
    await writeFile(secret.file, "");
    const responses = await allResponses(fixture.app);
    expect(responses).toContain("a secret cannot be read");
    expect(responses).not.toContain(secret.file);
    expect(fixture.log()).toContain(secret.file);
  });
});
