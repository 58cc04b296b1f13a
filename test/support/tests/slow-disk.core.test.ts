import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { describeWith } from "../real.ts";
import { slowDownDisk } from "../slow-disk.ts";

const ROUNDS = 100;

async function isTraced(pid: number) {
  return !/^TracerPid:\s+0$/mu.test(await readFile(`/proc/${pid}/status`, "utf8"));
}

describeWith(["strace"], "slowDownDisk", () => {
  it("releases a process that is starting another program", async () => {
    // Like Vault, Debian's sh starts programs with vfork.
    using shell = spawn("sh", ["-c", "while :; do /bin/echo; done"], { stdio: ["ignore", "pipe", "ignore"] });
    shell.stdout.resume();
    const pid = shell.pid ?? 0;
    for (let round = 0; round < ROUNDS; round++) {
      const disk = slowDownDisk(pid, 1);
      await waitFor("strace to attach", async () => (await isTraced(pid)) || undefined, { everyMs: 10 });
      await disk.mend();
      expect(await isTraced(pid)).toBe(false);
      await once(shell.stdout, "data");
    }
  });
});
