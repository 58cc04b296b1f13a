/* Where .ci/publish publishes in tests: a real registry with TLS and a password, and a stand-in for GitHub, on loopback. */
import { randomUUID } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hash } from "bcryptjs";
import { createCertificateAuthority } from "../../../src/demo/openbao/certificates.ts";
import { packageVersion } from "../../../src/lib/package/files.ts";
import { requireBinary } from "../../support/binaries.ts";
import { startLoopbackServer } from "../../support/loopback-server.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { startGitHub, type GitHubStandIn } from "./github-stand-in.ts";

/** GitHub allows capitals in these names, and a registry does not. */
const REPOSITORY = "Example-Owner/Example-Name";
const USER = "releaser";

export type ReleaseTarget = AsyncDisposable & {
  /** The registry's host and port. */
  readonly registry: string;
  readonly caFile: string;
  readonly token: string;
  /** A login to the registry, in the format of Docker's config.json. */
  readonly loginFile: string;
  readonly github: GitHubStandIn;
  /** The variables that the workflow gives to .ci/publish, and the trust in the test's CA. */
  readonly env: Readonly<Record<string, string>>;
};

export async function startReleaseTarget(): Promise<ReleaseTarget> {
  await using resources = new AsyncDisposableStack();
  const directory = resources.use(await temporaryDirectory()).path;
  const token = randomUUID();
  const { caFile, issue } = await createCertificateAuthority(directory, "release");
  const { certFile, keyFile } = await issue("registry");
  await writeFile(join(directory, "htpasswd"), `${USER}:${await hash(token, 4)}\n`);
  const config = {
    version: "0.1",
    storage: { filesystem: { rootdirectory: join(directory, "storage") } },
    auth: { htpasswd: { realm: "release", path: "htpasswd" } },
    http: { tls: { certificate: certFile, key: keyFile } },
  };
  await writeFile(join(directory, "config.yaml"), JSON.stringify(config));

  const { address, process: server } = await startLoopbackServer({
    name: "registry",
    command: "env",
    directory,
    args: (port) => [`REGISTRY_HTTP_ADDR=127.0.0.1:${port}`, requireBinary("docker-registry"), "serve", "config.yaml"],
  });
  resources.defer(async () => await server.kill());
  const registry = new URL(address).host;
  const loginFile = join(directory, "login.json");
  await writeFile(loginFile, JSON.stringify({ auths: { [registry]: { auth: btoa(`${USER}:${token}`) } } }));

  const tls = { cert: await readFile(certFile), key: await readFile(keyFile) };
  const github = resources.use(await startGitHub(tls, REPOSITORY, token));
  const env = {
    RELEASE_TAG: `v${packageVersion()}`,
    REGISTRY: registry,
    GH_TOKEN: token,
    GITHUB_ACTOR: USER,
    GITHUB_REPOSITORY: REPOSITORY,
    GITHUB_SERVER_URL: github.url,
    // gh reads GH_TOKEN only for GitHub's own host.
    GH_ENTERPRISE_TOKEN: token,
    GH_NO_UPDATE_NOTIFIER: "1",
    DO_NOT_TRACK: "1",
    SSL_CERT_FILE: caFile,
  };
  const owned = resources.move();
  return { registry, caFile, token, loginFile, github, env, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
