/* What the tests of "Add a pager" in docs/exporter.md share. */
import { once } from "node:events";
import { mkdir, symlink } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { alertmanagerFile } from "../../../src/cli/init/monitoring.ts";
import { requireBinary } from "../../support/binaries.ts";
import { blocks, shellLines } from "../repository/markdown-commands.ts";
import { EXPORTER, whoRuns } from "../repository/who-runs.ts";
import type { Account } from "./quick-start-shell.ts";

const [EMPTY_RECEIVERS = "", PAGERDUTY_RECEIVERS = ""] = blocks
  .filter(({ file, language }) => file === EXPORTER && language === "yaml")
  .map(({ block }) => block.replaceAll(/^ {3}/gmu, "  "));

/** The alertmanager.yml that `init` writes for a sealwatch at `target`, before and after the guide's edit. */
export async function alertmanagerTexts(target: string): Promise<Record<"written" | "edited", string>> {
  const { text: written } = await alertmanagerFile({ target }, undefined);
  return { written, edited: withPager(written) };
}

/** The guide's edit of an alertmanager.yml. */
export function withPager(written: string): string {
  return written.replace(EMPTY_RECEIVERS, () => PAGERDUTY_RECEIVERS);
}

/** The guide's commands in their order, with `address` in place of its Alertmanager. */
export function pagerCommands(address: string): readonly string[] {
  return shellLines
    .filter(({ line, file }) => whoRuns(line, file) === "add-a-pager")
    .map(({ line }) => line.replaceAll(/http:\/\/[\w.:-]+/gu, address));
}

/** A shell in a directory that has the folder `alertmanager`, as after `init`. */
export async function openShell(cwd: string): Promise<Account> {
  for (const folder of ["alertmanager", "bin"]) await mkdir(join(cwd, folder));
  await symlink(requireBinary("amtool"), join(cwd, "bin/amtool"));
  return { cwd, env: { HOME: cwd, PATH: `${join(cwd, "bin")}:${process.env["PATH"]}` } };
}

export type Recorder = AsyncDisposable & { readonly address: string; readonly posted: readonly unknown[] };

/** A server that accepts every POST and keeps its JSON body. */
export async function startRecorder(): Promise<Recorder> {
  const posted: unknown[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      if (request.method === "POST") posted.push(JSON.parse(body));
      return response.writeHead(request.method === "POST" ? 200 : 404).end();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, posted, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() };
}
