/* installed.core.test.ts runs the manual's other lines. */
import { describe, expect, it } from "@jest/globals";
import { packageVersion } from "../../src/lib/package/files.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { examine, install, LOCAL_GIT } from "./printed-installs.ts";

describe("installing from a git URL", () => {
  it(`works with ${LOCAL_GIT}`, async () => {
    await using work = await temporaryDirectory();
    expect(await examine(await install(LOCAL_GIT, work.path))).toMatchObject({ version: packageVersion() });
  }, 900_000);

  it("with -g alone, asks for --install-links instead of leaving a dangling link", async () => {
    await using work = await temporaryDirectory();
    await expect(install("npm install -g GIT_URL", work.path)).rejects.toThrow("add --install-links to the command");
  }, 900_000);
});
