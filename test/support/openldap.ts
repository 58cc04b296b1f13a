import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { findFreePorts } from "../../src/demo/openbao/free-ports.ts";
import { startOwnedProcess } from "../../src/demo/openbao/owned-process.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { requireBinary } from "./binaries.ts";
import { portsOfWorker } from "./ports.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const SUFFIX = "o=example";

/** Starts a real OpenLDAP in which all users have this password. Returns the body of `auth/ldap/config`. */
export async function startOpenLdap(resources: AsyncDisposableStack, users: readonly string[], password: string) {
  const { path: directory } = resources.use(await temporaryDirectory());
  const [command, config, data] = [requireBinary("slapd"), join(directory, "slapd.conf"), join(directory, "data.ldif")];
  const people = ["vault", ...users].map(
    (name) => `dn: cn=${name},${SUFFIX}\nobjectClass: person\ncn: ${name}\nsn: ${name}\nuserPassword: ${password}\n`,
  );
  await writeFile(
    config,
    `include /etc/ldap/schema/core.schema\ndatabase ldif\nsuffix ${SUFFIX}\ndirectory ${directory}\n`,
  );
  await writeFile(data, [`dn: ${SUFFIX}\nobjectClass: organization\no: example\n`, ...people].join("\n"));
  await promisify(execFile)(command, ["-T", "add", "-f", config, "-l", data]);
  const [port = 0] = await findFreePorts(1, portsOfWorker());
  const url = `ldap://127.0.0.1:${port}`;
  const [args, logFile] = [["-d", "0", "-f", config, "-h", url], join(directory, "slapd.log")];
  resources.adopt(await startOwnedProcess({ name: "slapd", command, args, directory, logFile }), ({ kill }) => kill());
  await waitFor("OpenLDAP", async () => await once(connect(port, "127.0.0.1").end(), "connect"));
  return { url, userdn: SUFFIX, binddn: `cn=vault,${SUFFIX}`, bindpass: password };
}
