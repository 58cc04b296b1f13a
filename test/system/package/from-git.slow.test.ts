/* installed.core.test.ts runs the manual's other lines. These download all build tools, which takes minutes. */
import { describe, expect, it } from "@jest/globals";
import { packageVersion } from "../../../src/lib/package/files.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { examine, install, MOST_MEGABYTES, PRINTED } from "./printed-installs.ts";

describe("installing from a git URL", () => {
  it.each(PRINTED.filter((line) => line.includes("GIT_URL")))(
    "works with %s",
    async (line) => {
      await using work = await temporaryDirectory();
      const { version, megabytes } = await examine(await install(line, work.path));
      expect(version).toBe(packageVersion());
      expect(megabytes).toBeLessThanOrEqual(MOST_MEGABYTES);
    },
    1_800_000,
  );

  it("with -g alone, asks for --install-links instead of leaving a dangling link", async () => {
    await using work = await temporaryDirectory();
    await expect(install("npm install -g GIT_URL", work.path)).rejects.toThrow("add --install-links to the command");
  }, 900_000);
});
