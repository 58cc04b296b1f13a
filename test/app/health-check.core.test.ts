import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { packageRoot } from "../../src/lib/package/files.ts";
import { logged, serveProcess } from "../support/program/serve-process.ts";
import { HASH, makeCertificate, writeWebConfig } from "../config/web-files.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { writeSettings } from "./settings-files.ts";

const WEB_CONFIG = `
tls_server_config:
  { cert_file: own.crt, key_file: own.key, client_auth_type: RequireAndVerifyClientCert, client_ca_file: own.crt }
basic_auth_users: { prometheus: "${HASH}" }
`;

/** Runs the image's health check: its exit code, and what it said. */
async function check(env: Readonly<Record<string, string>>): Promise<readonly [unknown, string]> {
  return await new Promise((resolve) => {
    execFile(process.execPath, [join(packageRoot, "src", "healthcheck.ts")], { env }, (error, _out, said) =>
      resolve([error?.code ?? 0, said]),
    );
  });
}

describeWith(["openssl"], "the image's health check", () => {
  it("passes while the server runs, whatever guards its port and whatever became of its files", async () => {
    await using directory = await temporaryDirectory();
    await makeCertificate(directory.path, { name: "own" });
    const webConfigFile = await writeWebConfig(directory.path, WEB_CONFIG);
    const { file } = await writeSettings(directory.path, { exporter: { webConfigFile } });
    const env = { SEALWATCH_HEALTH_LISTEN: join(directory.path, "health.sock") };
    await using killed = await serveProcess(file, env, { whole: false });
    await killed.kill("SIGKILL");
    expect(await check(env)).toEqual([1, expect.stringMatching(/^not healthy: cannot ask \S+: .*ECONNREFUSED/u)]);

    await using served = await serveProcess(file, env, { whole: false });
    expect(await check(env)).toEqual([0, ""]);

    for (const broken of [file, webConfigFile]) await writeFile(broken, "listen: [");
    served.hangUp();
    expect(await check(env)).toEqual([0, ""]);
    expect(served.output()).not.toContain("client refused");
  });

  it("fails when the server cannot make its socket; the server says why, serves on, and removes no file", async () => {
    await using directory = await temporaryDirectory();
    const { file } = await writeSettings(directory.path);
    const env = { SEALWATCH_HEALTH_LISTEN: file };
    await using served = await serveProcess(file, env, { whole: false });

    expect((await check(env))[0]).toBe(1);
    expect(await logged(served, /cannot answer health checks/u)).toContain("EADDRINUSE");
    expect((await fetch(`${served.address}/metrics`)).status).toBe(200);
    expect(await readFile(file, "utf8")).toContain("clusters:");
  });
});
