import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "@jest/globals";

/** Keeps each object for a while, which makes V8 enlarge the space for young ones. */
const PROGRAM = `
  import { getHeapSpaceStatistics } from "node:v8";
  import { keepHeapSmall } from ${JSON.stringify(new URL("../../../src/lib/package/small-heap.ts", import.meta.url))};
  keepHeapSmall(process.argv[1]);
  const held = [];
  for (let made = 0; made < 3e6; made++) held[made % 1e5] = { made };
  console.log(getHeapSpaceStatistics().find((space) => space.space_name === "new_space").space_size);`;

async function youngBytes(nodeOptions: string): Promise<number> {
  const args = ["--input-type=module", "--eval", PROGRAM, "--", nodeOptions];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { env: {} });
  expect(stderr).not.toMatch(/flag/u);
  return Number(stdout);
}

it("keeps V8's young generation from growing, unless the user has sized it", async () => {
  const [ours, theirs] = await Promise.all([youngBytes(""), youngBytes("--max_semi_space_size=64")]);
  expect(ours).toBeLessThan(theirs / 2);
}, 60_000);
