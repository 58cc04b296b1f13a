import { execFile } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { beforeAll, describe, expect, it } from "@jest/globals";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { mapStack } from "../../../src/lib/package/map-crashes.ts";

const run = promisify(execFile);

/** Prints the address of every module that the program loads. */
const TRACE = `process.getBuiltinModule("module").registerHooks({
  load: (url, context, next) => (process.stderr.write(url + "\\n"), next(url, context)),
});`;

/** The files that Node loads with these arguments, by their paths in the package. */
async function filesLoadedBy(...args: readonly string[]): Promise<readonly string[]> {
  const trace = `--import=data:text/javascript,${encodeURIComponent(TRACE)}`;
  const { stderr } = await run(process.execPath, [trace, ...args], { cwd: packageRoot });
  const urls = stderr.split("\n").filter((line) => line.startsWith("file:"));
  return urls.map((url) => relative(packageRoot, fileURLToPath(url)));
}

/** The tests of what `npm pack` built and packed. `listPacked` returns the paths in the tarball. */
export function describeTarball(listPacked: () => readonly string[]): void {
  describe("its tarball", () => {
    let packed: readonly string[] = [];
    beforeAll(() => void (packed = listPacked()));

    it("holds no sources and no tests but those that `sealwatch runbook test` plays", () => {
      const surplus = packed.filter((path) => /(?<![.]d)[.]ts$|(?:^|\/)test\/|[.]test[.]/u.test(path));
      expect(surplus.filter((path) => !/^runbooks\/tests\/[\w-]+(?:[.]part)?[.]test[.]yaml$/u.test(path))).toEqual([]);
    });

    it("holds everything that is read or started by its path", async () => {
      const files = await readdir(join(packageRoot, "src"), { recursive: true, withFileTypes: true });
      const read = files
        .filter((entry) => entry.isFile() && !entry.name.endsWith(".ts"))
        .map(({ parentPath, name }) => join(parentPath, name).replace(join(packageRoot, "src"), "dist"));
      const started = [
        "dist/slack/render/chart/render-process.js",
        "dist/web/server/bcrypt-thread.js",
        "dist/healthcheck.js",
      ];
      const shipped = ["runbooks", "alerts"].map(async (folder) =>
        (await readdir(join(packageRoot, folder), { recursive: true, withFileTypes: true }))
          .filter((entry) => entry.isFile())
          .map(({ parentPath, name }) => relative(packageRoot, join(parentPath, name))),
      );
      const beside = (await Promise.all(shipped)).flat().filter((path) => !path.startsWith("alerts/tests"));
      expect(packed).toEqual(expect.arrayContaining([...read, ...started, ...beside]));
    });

    it("holds what package.json offers to programs, and the command", async () => {
      const { exports, bin } = JSON.parse(await readFile(join(packageRoot, "package.json"), "utf8")) as {
        exports: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
        bin: Readonly<Record<string, string>>;
      };
      const offered = [exports, bin].flatMap((part) => Object.values(part)).flatMap((to) => Object.values([to].flat()));
      const paths = offered.flatMap((to) => (typeof to === "string" ? [to] : Object.values(to)));
      expect(paths.length).toBeGreaterThan(5);
      expect(packed).toEqual(expect.arrayContaining(paths.map((path) => path.replace("./", ""))));
    });

    it("names version and licence of each package that became part of the program", async () => {
      expect(packed).toContain("dist/PACKAGES.txt");
      const named = await readFile(join(packageRoot, "dist/PACKAGES.txt"), "utf8");
      for (const name of ["commander", "yaml", "zod"]) {
        const { version, license } = JSON.parse(
          await readFile(join(packageRoot, "node_modules", name, "package.json"), "utf8"),
        ) as { version: string; license: string };
        expect(named).toContain(`${name} ${version} (${license})\n`);
      }
    });

    it("has no bundled package that needs another version of an installed one, since it would get ours", async () => {
      const read = async (path) => JSON.parse(await readFile(join(packageRoot, path), "utf8"));
      const { dependencies, bundledIntoDist } = await read("package.json");
      const { packages } = await read("package-lock.json");
      const installed = Object.keys(dependencies).filter((name) => !bundledIntoDist.includes(name));

      const nested = (await read("dist/bundled.json")).flatMap((folder) =>
        installed.map((name) => `${folder}/node_modules/${name}`),
      );

      expect(nested.length).toBeGreaterThan(100);
      expect(nested.filter((folder) => folder in packages)).toEqual([]);
    });

    it("has the server in a few files, since Node needs a millisecond to find and link each", async () => {
      const server = packed.filter((path) => /^dist\/chunks\/app-[\w-]{8}[.]js$/u.test(path));

      const loaded = await filesLoadedBy(...server.map((path) => `--import=./${path}`), "--eval=0");

      expect(loaded).toContain("node_modules/express/index.js");
      expect(loaded.filter((path) => path.startsWith("dist/")).length).toBeLessThan(12);
    });

    it("has only ASCII in the largest files of a start, so that V8 keeps their text in one byte a character", async () => {
      const chunks = packed.filter((path) => /^dist\/chunks\/(?:config|exporter)-[\w-]{8}[.]js$/u.test(path));
      const texts = await Promise.all(chunks.map(async (path) => await readFile(join(packageRoot, path), "utf8")));

      expect(chunks.length).toBeGreaterThan(1);
      // The build escapes all but tagged templates. In the `html` tag, write an entity such as `&middot;`.
      expect(texts.flatMap((text) => text.split("\n")).filter((line) => /\P{ASCII}/u.test(line))).toEqual([]);
    });

    it("loads no express for a subcommand that shares files with the server", async () => {
      const config = "docs/examples/approle-rotation/sealwatch.yaml";

      const loaded = await filesLoadedBy("dist/main.js", "policy", "exporter", "--config", config);

      expect(loaded).toContainEqual(expect.stringMatching(/^dist\/chunks\/exporter-/u));
      expect(loaded.filter((path) => !path.startsWith("dist/"))).toEqual([]);
    });

    it("has source maps, by which a crash names the line of the source", async () => {
      const built = join(packageRoot, "dist", "index.js");
      const lines = (await readFile(built, "utf8")).split("\n");
      const line = lines.findIndex((text) => text.startsWith("async function main("));
      const stack = `Error: planted\n    at main (file://${built}:${line + 1}:1)\n    at node:internal/main:1:1`;
      const source = (await readFile(join(packageRoot, "src", "index.ts"), "utf8")).split("\n");
      const at = source.findIndex((text) => text.startsWith("export async function main("));
      expect(mapStack(stack)).toContain(`src/index.ts:${at + 1}:`);
      expect(mapStack(stack)).toContain("at node:internal/main:1:1");
    });
  });
}
