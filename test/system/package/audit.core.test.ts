import { execFile } from "node:child_process";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { serveHttp } from "../../backup/fault-server.ts";

/** Audits against a registry of the test, which has an advisory for one package. */
async function audit(advised: string) {
  let requested: readonly string[] = [];
  await using registry = await serveHttp((response, request) => {
    void buffer(request).then((body) => {
      if (request.url?.endsWith("/advisories/bulk") !== true) return response.writeHead(404).end("{}");
      requested = Object.keys(JSON.parse(gunzipSync(body).toString()));
      const advisory = { id: 1, title: "planted", severity: "high", vulnerable_versions: "*", url: "" };
      return response.end(JSON.stringify(requested.includes(advised) ? { [advised]: [advisory] } : {}));
    });
  });
  const env = { ...process.env, npm_config_registry: registry.endpoint, npm_config_noproxy: "127.0.0.1" };
  const { code = 0, stdout } = await promisify(execFile)(process.execPath, ["tools/shipped.js", "audit"], {
    cwd: packageRoot,
    env,
  }).catch((error) => error);
  return { code, stdout, asked: requested };
}

describe("the audit of a release", () => {
  it("audits installed and bundled packages, and passes whatever is known of a tool", async () => {
    const { code, asked: requested } = await audit("jest");

    expect(requested).toEqual(
      expect.arrayContaining(["express", "@kubernetes/client-node", "@azure/msal-node", "zod"]),
    );
    expect(code).toBe(0);
  });

  it("fails for an advisory of a package that only a bundled one brings", async () => {
    expect(await audit("rfc4648")).toMatchObject({ code: 1, stdout: expect.stringContaining("planted") });
  });
});
