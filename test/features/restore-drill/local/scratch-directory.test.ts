import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readdir, stat, symlink, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { systemClock } from "../../../../src/app/system.ts";
import { createScratchDirectory } from "../../../../src/features/restore-drill/local/scratch-directory.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";

const MODULE = new URL("../../../../src/features/restore-drill/local/scratch-directory.ts", import.meta.url).href;
const IN_AN_HOUR = { now: () => Date.now() + 3_600_000 };

describe("a drill's scratch directory", () => {
  it("is closed to other users, and stays while its drill lives, however old it is", async () => {
    await using parent = await temporaryDirectory();
    const first = await createScratchDirectory(parent.path, systemClock);
    const second = await createScratchDirectory(parent.path, IN_AN_HOUR);
    await second.remove();
    expect((await stat(first.path)).mode & 0o777).toBe(0o700);
    await first.remove();
    expect(await readdir(parent.path)).toEqual([]);
  });

  it("is removed by the next drill after kill -9", async () => {
    await using parent = await temporaryDirectory();
    const script = `import { createScratchDirectory } from "${MODULE}";
      await createScratchDirectory("${parent.path}", Date);
      process.kill(process.pid, "SIGKILL");`;
    await once(spawn(process.execPath, ["--input-type=module", "--eval", script], { stdio: "ignore" }), "close");
    expect(await readdir(parent.path)).toHaveLength(1);
    const next = await createScratchDirectory(parent.path, systemClock);
    expect(await readdir(parent.path)).toEqual([basename(next.path)]);
    await next.remove();
  });

  it("is removed without its socket only when it is old, and nothing else is ever removed", async () => {
    await using parent = await temporaryDirectory();
    for (const name of ["sealwatch-drill-Halved", "sealwatch-drill-reports"]) await mkdir(join(parent.path, name));
    await writeFile(join(parent.path, "sealwatch-drill-report"), "");
    await symlink("sealwatch-drill-reports", join(parent.path, "sealwatch-drill-linked"));
    await (await createScratchDirectory(parent.path, systemClock)).remove();
    const all = (await readdir(parent.path)).toSorted();
    expect(all).toHaveLength(4);
    await (await createScratchDirectory(parent.path, IN_AN_HOUR)).remove();
    expect((await readdir(parent.path)).toSorted()).toEqual(all.slice(1));
  });
});
