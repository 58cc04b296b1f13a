import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { SHIPPERS } from "../../../src/cli/init/log-shippers.ts";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { startOwnedProcess } from "../../../src/demo/openbao/owned-process.ts";
import type { DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { requireBinary } from "../../support/binaries.ts";
import { logOf } from "./log-files.ts";

export const systemdLogOf = ({ directory }: OpenBaoNode): string => join(directory, "systemd.log");

/** The fragment is as `init` writes it. Files stand for the journal. */
export async function startSyslogNg({ app, env }: DrillFixture, node: OpenBaoNode, auditFilter = "") {
  const [config, directory] = [join(node.directory, "syslog-ng.conf"), node.directory];
  const url = `${app.address}/logs/prod/${node.name}`;
  const fragment = SHIPPERS["syslog-ng"]
    .fragment({
      url,
      token: env["WEBHOOK"] ?? "",
      unit: "vault.service",
      program: "vault",
      auditFile: join(directory, "audit-file-a.log"),
    })
    .replace("filter { message(", `${auditFilter} $&`);
  const from = (file: string, program: string) => `file("${file}" flags(no-parse) program-override("${program}"));`;
  const source = `source s_src { ${from(logOf(node), "vault")} ${from(systemdLogOf(node), "systemd")} };`;
  await writeFile(systemdLogOf(node), "");
  await writeFile(config, `@version: current\n${source}\n${fragment}`);
  const files = ["persist-file", "pidfile", "control"].map((flag) => `--${flag}=${directory}/syslog-ng.${flag}`);
  const args = ["--foreground", "--no-caps", `--cfgfile=${config}`, ...files];
  const logFile = join(directory, "syslog-ng.log");
  return await startOwnedProcess({ name: "syslog-ng", command: requireBinary("syslog-ng"), args, directory, logFile });
}
