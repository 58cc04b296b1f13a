import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { packageRoot } from "../../lib/package/files.ts";
import { EXIT, type Io } from "../io.ts";

type Generator = { readonly writeDocs: (io: Io, check: boolean) => Promise<number> };

/** Runs the generator of a checkout. It is loaded by its path, because neither the build nor the package has `tools/`. */
export async function runGenerator(io: Io, check: boolean): Promise<number> {
  const file = join(packageRoot, "tools", "generate.ts");
  if (!existsSync(file)) {
    io.err(
      "sealwatch docs: the generator is not part of the installed package. In a checkout of sealwatch, run: npm run generate",
    );
    return EXIT.badInput;
  }
  const { writeDocs } = (await import(pathToFileURL(file).href)) as Generator;
  return await writeDocs(io, check);
}
