import { expect, it } from "@jest/globals";
import { main } from "../../../src/cli/main.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { captureIo } from "../captured-io.ts";
import { startClusterFiles } from "../cluster-files.ts";

it("status --watch --json prints a line for each change, and exits with the code of its last poll", async () => {
  await using files = await startClusterFiles();
  const { io, out } = captureIo();
  const stop = new AbortController();
  const watching = main(["status", "--watch", "--json", "--config", files.config], {
    io,
    env: {},
    signal: stop.signal,
  });

  await waitFor("the first look", async () => out[0], { timeoutMs: 30_000 });
  for (const { name } of files.cluster.nodes) files.cluster.seal(name);
  await waitFor("the change", async () => out[1], { timeoutMs: 30_000 });
  stop.abort();

  expect(await watching).toBe(1);
  expect(out.map((line) => JSON.parse(line)[0].serves)).toEqual([true, false]);
}, 60_000);
