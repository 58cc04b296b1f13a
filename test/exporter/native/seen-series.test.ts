import { execFileSync } from "node:child_process";
import { expect, it } from "@jest/globals";

const MODULE = new URL("../../../src/exporter/native/seen-series.ts", import.meta.url).href;

it("remembers a series without keeping the chunk of the page that it came from", () => {
  const program = `
    const { SeenSeries } = await import(${JSON.stringify(MODULE)});
    globalThis.seen = new SeenSeries();
    for (let index = 0; index < 3000; index++)
      seen.add(Buffer.from(String(index).padEnd(16384)).toString("latin1").slice(0, 30));
    gc();
    process.stdout.write(String(process.memoryUsage().heapUsed));`;

  const heapBytes = Number(execFileSync(process.execPath, ["--expose-gc", "--input-type=module", "-e", program]));

  // The chunks together have 49 MB.
  expect(heapBytes).toBeLessThan(25e6);
});
