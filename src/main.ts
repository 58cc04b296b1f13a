#!/usr/bin/env node
import { enableCompileCache } from "node:module";
import { cacheFolder, isBuilt } from "./lib/package/files.ts";
import { mapCrashes } from "./lib/package/map-crashes.ts";
import { deferOptimizing } from "./lib/package/optimizer.ts";
import { keepHeapSmall } from "./lib/package/small-heap.ts";

// Set the V8 flags before enabling the compile cache, because cached code is valid only for the same flags.
const isServer = process.argv.includes("serve");
if (isServer) keepHeapSmall(`${process.execArgv.join(" ")} ${process.env["NODE_OPTIONS"] ?? ""}`);
// A checkout needs the compilers at once, to strip the types from its sources.
if (isServer && isBuilt) deferOptimizing();
// Must come before the program is loaded, so that later starts compile nothing. An installed server enables the
// cache only if it has a store, because the exporter alone writes no file.
if (!isServer || !isBuilt) enableCompileCache(cacheFolder);
mapCrashes();
const { main } = await import("./index.ts");

const interrupted = new AbortController();
/*
 * Signals end the program through `process.exit`, so that the exit handlers remove temporary files and stop child
 * processes. Two exceptions: the first Ctrl-C only asks the subcommand to stop, and a subcommand with its own listener
 * (`serve`) handles the signal itself.
 */
for (const [signal, number] of Object.entries({ SIGHUP: 1, SIGINT: 2, SIGTERM: 15 }))
  process.on(signal, () => {
    if (signal === "SIGINT" && !interrupted.signal.aborted) interrupted.abort();
    else if (process.listenerCount(signal) === 1) process.exit(128 + number);
  });
// A closed pipe (`| head`) must not end the program: a call to Vault may be in progress.
for (const output of [process.stdout, process.stderr])
  output.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
const code = await main(process.argv.slice(2), { signal: interrupted.signal });
// Writes to a pipe are queued, and `process.exit` would drop what the reader has not taken yet.
for (const output of [process.stdout, process.stderr]) await new Promise((resolve) => void output.write("", resolve));
// Exit explicitly: socket-mode leaves a 30 s timer behind if a socket breaks while it closes.
process.exit(code);
