import { join } from "node:path";
import { waitFor } from "../../src/demo/wait-for.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { startNode } from "./child.ts";

/** The program as it is started in the repository. */
export const MAIN = join(packageRoot, "src", "main.ts");

/** Starts the program and waits until it listens. */
export async function startServe(file: string, env: Readonly<Record<string, string>> = {}) {
  const child = startNode([MAIN, "serve", "--config", file], env);
  const address = await waitFor("the address", async () => {
    if (child.hasEnded()) throw new Error(child.output());
    return /sealwatch listens on (?<address>\S+)/u.exec(child.output())?.groups?.["address"];
  });
  const get = async (path: string, init?: RequestInit) => await (await fetch(address + path, init)).text();
  return {
    child,
    address,
    get,
    /** Waits until a page says something: parts come up behind the server. */
    until: async (path: string, says: string) =>
      await waitFor(`${says} on ${path}`, async () => {
        const page = await get(path);
        return page.includes(says) ? page : undefined;
      }),
    [Symbol.asyncDispose]: async () => await child[Symbol.asyncDispose](),
  };
}
