/*
 * The image's HEALTHCHECK: exits with 0 if the server in this container responds to /-/healthy. It connects to
 * SEALWATCH_HEALTH_LISTEN, where the server listens only while its main port is open. It reads no configuration,
 * because the files on disk may be broken or differ from those that the server loaded.
 */
import { parseHealthListen } from "./web/server/listen.ts";

const TIMEOUT_MS = 5000;

/** Returns the HTTP status. An `import` of `node:http` would also load Node's own undici, so it is avoided. */
async function fetchHealthStatus(listen: string): Promise<number | undefined> {
  const where = parseHealthListen(listen);
  const to = "path" in where ? { socketPath: where.path } : where;
  return await new Promise((resolve, reject) => {
    const request = process
      .getBuiltinModule("node:http")
      .get({ ...to, path: "/-/healthy", timeout: TIMEOUT_MS }, ({ statusCode }) => resolve(statusCode));
    request.on("timeout", () => reject(new Error(`no answer in ${TIMEOUT_MS / 1000} s`))).on("error", reject);
  });
}

/** The container engine stores this line, and `docker inspect` shows it. */
function fail(why: string): never {
  process.stderr.write(`not healthy: ${why}\n`);
  process.exit(1);
}

const listen = process.env["SEALWATCH_HEALTH_LISTEN"] || fail("SEALWATCH_HEALTH_LISTEN is not set");
const status = await fetchHealthStatus(listen).catch(({ message }: Error) => fail(`cannot ask ${listen}: ${message}`));
if (status !== 200) fail(`${listen} answered ${status}`);
process.exit(0);
