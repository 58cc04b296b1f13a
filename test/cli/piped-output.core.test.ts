import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "@jest/globals";
import { MAIN } from "../support/program/serve-process.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

async function alerts(redirection: string) {
  const script = `set -o pipefail; "$0" "$1" alerts ${redirection}`;
  return await promisify(execFile)("bash", ["-c", script, process.execPath, MAIN]);
}

it("writes as much into a pipe with a slow reader as into a file", async () => {
  await using directory = await temporaryDirectory();
  const { stdout: whole } = await alerts(`> ${directory.path}/rules && cat ${directory.path}/rules`);
  expect(whole.length).toBeGreaterThan(65_536);
  expect((await alerts("| dd bs=1")).stdout).toBe(whole);
});

it.each(["head -c 1", "true"])("exits quietly when the reader `%s` leaves early", async (reader) => {
  expect((await alerts(`| ${reader}`)).stderr).toBe("");
});
