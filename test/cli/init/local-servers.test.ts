import { mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { readAuditDevices } from "../../../src/cli/init/audit-device.ts";
import { findLocalServers } from "../../../src/cli/init/local-servers.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

const NODES = [{ name: "vault-0", address: "https://10.0.0.1:8200" }];
const ADDRESS = 'api_addr = "https://10.0.0.1:8200"';

it.each([
  [
    "its stderr, before log_file",
    "vault server -config=etc",
    `${ADDRESS}\nlog_file = "own.log"`,
    "stderr.log",
    "stderr.log",
  ],
  [
    "log_file, if stderr is no file",
    "/bin/bao server -config etc/a.hcl",
    `${ADDRESS}\nlog_file = "own.log"`,
    "etc",
    "own.log",
  ],
  ["nothing in the journal", "vault server -config=etc", ADDRESS, "etc", undefined],
  ["nothing of another node", "vault server -config=etc", ADDRESS.replace("8200", "8300"), "stderr.log", undefined],
  ["nothing of an agent", "vault agent -config=etc", ADDRESS, "stderr.log", undefined],
])("finds %s", async (...[, command, config, stderr, expected]) => {
  await using directory = await temporaryDirectory();
  const at = (name: string) => join(directory.path, name);
  for (const folder of ["proc/7/fd", "proc/8", "etc"]) await mkdir(at(folder), { recursive: true });
  const files = {
    "proc/7/cmdline": command.replaceAll(" ", "\0"),
    "etc/a.hcl": config,
    "stderr.log": "",
    "own.log": "",
    "audit.log": "",
  };
  for (const [name, text] of Object.entries(files)) await writeFile(at(name), text);
  await symlink(directory.path, at("proc/7/cwd"));
  await symlink(at(stderr), at("proc/7/fd/2"));

  const found = (await findLocalServers(NODES, "audit.log", at("proc"))).get("vault-0")?.files;
  expect(found?.log?.file).toBe(expected && at(expected));
  expect(found?.auditLog.file).toBe(found && at("audit.log"));
  const auditFileOf = async (path: string) =>
    (await findLocalServers(NODES, path, at("proc"))).get("vault-0")?.files.auditLog?.file;
  expect(await auditFileOf("not-yet.log")).toBe(found && at("not-yet.log"));
  expect([await auditFileOf("no-folder/audit.log"), await auditFileOf("etc")]).toEqual([undefined, undefined]);
});

it.each([
  [[{ file_path: "stdout" }, { path: "/a.log" }], "/a.log"],
  [[{ file_path: "discard" }, { file_path: "/dev/null" }, { file_path: "/dev/stdout" }], "stdout"],
  [
    [{ log_raw: "true" }, { format: "jsonx" }, { filter: "x" }].map((each) => ({ ...each, file_path: "/a" })),
    undefined,
  ],
])("chooses among the audit devices %j", async (devices, expected) => {
  const data = Object.fromEntries(devices.map((options, index) => [index, { type: "file", options }]));

  expect((await readAuditDevices({ read: async ({ response }) => response.parse({ data }) }))?.path).toBe(expected);
});
