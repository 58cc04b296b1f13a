import { existsSync, readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { fileURLToPath } from "node:url";

const FRAME = /(?<url>file:\/\/[^\s()]+[.]js):(?<line>\d+):(?<column>\d+)/gu;

/**
 * Lets the stack of an error that ends the process name the lines of `src` and not those of `dist`. Maps are read when
 * that happens: Node's own `--enable-source-maps` reads them at every start.
 */
export function mapCrashes(): void {
  process.on("uncaughtExceptionMonitor", (error) => {
    if (typeof error?.stack === "string") error.stack = mapStack(error.stack);
  });
}

/** Replaces positions in built files by those in the sources, where there is a source map beside them. */
export function mapStack(stack: string): string {
  const maps = new Map<string, SourceMap | undefined>();
  return stack.replaceAll(FRAME, (frame, url: string, line: string, column: string) => {
    if (!maps.has(url)) maps.set(url, readMap(`${url}.map`));
    const origin = maps.get(url)?.findOrigin(Number(line), Number(column));
    return origin !== undefined && "fileName" in origin
      ? `${new URL(origin.fileName, url).href}:${origin.lineNumber}:${origin.columnNumber}`
      : frame;
  });
}

function readMap(url: string): SourceMap | undefined {
  const path = fileURLToPath(url);
  return existsSync(path) ? new SourceMap(JSON.parse(readFileSync(path, "utf8")) as SourceMapPayload) : undefined;
}
