import { rm } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { startLoopbackServer, type LoopbackOptions } from "../loopback-server.ts";
import { temporaryDirectory } from "../temporary-directory.ts";

function nodeServer(directory: string, script: string): LoopbackOptions {
  return { name: "server", command: process.execPath, args: (port) => ["-e", script, String(port)], directory };
}

it("shows the log of a server that ends before it is ready", async () => {
  await using directory = await temporaryDirectory();

  const starting = startLoopbackServer(nodeServer(directory.path, "console.error('no licence'); process.exit(3)"));

  await expect(starting).rejects.toThrow(/code 3.*no licence/su);
});

it("raises no error when a server that was ready ends and its log is gone", async () => {
  await using directory = await temporaryDirectory();
  const listen = "require('node:net').createServer().listen(process.argv[1], '127.0.0.1')";
  const server = await startLoopbackServer(nodeServer(directory.path, listen));

  await rm(`${directory.path}/server.log`);
  await server.process.kill();

  // Jest fails this test if a promise is rejected unhandled while it runs.
  expect(await server.process.exited).toBe("SIGKILL");
});
