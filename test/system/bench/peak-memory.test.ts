import { execFileSync } from "node:child_process";
import { expect, it } from "@jest/globals";

(process.platform === "linux" ? it : it.skip)("counts a measured process's memory without that of the bench", () => {
  const held = Buffer.alloc(300 * 2 ** 20, 1);
  const module = JSON.stringify(new URL("peak-memory.ts", import.meta.url).href);

  const said = execFileSync(process.execPath, ["-e", `import(${module}).then((m) => console.log(m.peakRssMb()))`]);

  const peakBytes = Number.parseFloat(String(said)) * 1e6;
  expect(peakBytes).toBeGreaterThan(0);
  expect(peakBytes).toBeLessThan(held.length);
});
