/*
 * Builds `dist/` from `src/`: what an installed package and the image run. `prepare` calls it, so that a git URL can be installed too.
 * JavaScript, because it must run on every Node that sealwatch supports. Node strips no types below
 * `node_modules`, so the sources cannot be installed as they are. Files that are read or started at run time are found
 * through src/lib/package/files.ts.
 *
 * `node build.js FILE FOLDER` bundles only that file, in the same way: a bench must load what the program loads.
 */
import { execFile } from "node:child_process";
import { cp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, extname, join, sep } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";

const root = import.meta.dirname;
const dist = join(root, "dist");
const files = (await readdir(join(root, "src"), { recursive: true, withFileTypes: true }))
  .filter((entry) => entry.isFile())
  .map((entry) => join(entry.parentPath, entry.name));
const sources = files.filter((file) => extname(file) === ".ts");

/**
 * Packages that are bundled, because finding and reading their many files slows every start. They stay in
 * `dependencies`, where audits look, and dist/PACKAGES.txt names their versions. A fix in one of them reaches people
 * only with a new build, so what speaks to the network (express, undici) is not bundled. Nor are native packages, those
 * that load only when configured, and prom-client, whose registry breaks in a bundle.
 */
const JOINED = ["@marcbachmann/cel-js", "@noble/hashes", "commander", "node-vault", "pino", "yaml", "zod"];

/** What these packages load at once and the program never uses, by the end of the file's path, with what stands there instead. */
const NEVER_USED = {
  // node-vault sends through src/vault/transport.ts, and is given what takes the place of the other two.
  "/axios/dist/node/axios.cjs": "module.exports = {};",
  "/node-vault/src/commands.js": "module.exports = {};",
  "/tv4/tv4.js": "module.exports = {};",
  // Errors of schemas are told in English.
  "/zod/v4/locales/index.js": 'export { default as en } from "./en.js";',
};

const leaveOut = {
  name: "leave-out",
  setup({ onLoad }) {
    // esbuild knows no flags.
    onLoad({ filter: new RegExp("node_modules") }, ({ path }) => {
      const end = Object.keys(NEVER_USED).find((each) => path.replaceAll(sep, "/").endsWith(each));
      return end && { contents: NEVER_USED[end], loader: "default", resolveDir: dirname(path) };
    });
  },
};

/** The scripts of threads and processes: the program starts them by their path. */
async function startedByPath() {
  const texts = await Promise.all(sources.map((file) => readFile(file, "utf8")));
  return texts.flatMap((text) => [...text.matchAll(/programFile\("([^"]+[.]ts)"\)/gu)].map(([, path]) => path));
}

/** Returns the paths of all files that went into the bundle. */
async function bundle(entryPoints, outbase, outdir) {
  const { dependencies } = JSON.parse(await readFile(join(root, "package.json"), "utf8"));
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints,
    outbase,
    outdir,
    chunkNames: "chunks/[name]-[hash]",
    bundle: true,
    splitting: true,
    // `debug` takes supports-color if it is there. Only a tool for development installs it, so it must not be bundled.
    external: [...Object.keys(dependencies).filter((name) => !JOINED.includes(name)), "supports-color"],
    plugins: [leaveOut],
    // Joined packages in CommonJS ask for Node's own modules by it.
    banner: { js: 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);' },
    legalComments: "none",
    metafile: true,
    format: "esm",
    platform: "node",
    target: "node22.19",
    sourcemap: "linked",
    sourcesContent: false,
    logLevel: "warning",
  });
  return Object.keys(metafile.inputs);
}

async function compile() {
  const entries = ["main.ts", "index.ts", "healthcheck.ts", ...(await startedByPath())];
  const inputs = await bundle(
    entries.map((path) => join("src", path)),
    "src",
    "dist",
  );
  const replaced = Object.keys(NEVER_USED);
  // A package that moved such a file has a new version, which must be looked at.
  const moved = replaced.filter((end) => !inputs.some((path) => path.endsWith(end)));
  if (moved.length > 0) throw new Error(`build.js replaces ${moved.join(", ")}, which no package has any more`);
  await nameJoined(inputs.filter((path) => !replaced.some((end) => path.endsWith(end))));
}

/**
 * Writes the version and the licence of every package that became part of the program, for those who audit it, and
 * their folders for slim.js.
 */
async function nameJoined(inputs) {
  const found = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/u.exec(path)?.[0] ?? []);
  const folders = [...new Set(found)].sort((left, right) => left.localeCompare(right));
  await writeFile(join(dist, "bundled.json"), JSON.stringify(folders));
  const texts = folders.map(async (folder) => {
    const { name, version, license } = JSON.parse(await readFile(join(root, folder, "package.json"), "utf8"));
    const file = (await readdir(join(root, folder))).find((each) => /^licen[cs]e/iu.test(each));
    const text = file === undefined ? "" : await readFile(join(root, folder, file), "utf8");
    const terms = [license].flat().map((each) => each?.type ?? each);
    return `${name} ${version} (${terms.join(" or ")})\n\n${text.trim()}\n`;
  });
  await writeFile(join(dist, "PACKAGES.txt"), (await Promise.all(texts)).join(`\n${"-".repeat(80)}\n\n`));
}

/** What the program reads at run time (SQL, pages) lies where it lies in `src`. */
async function copyFiles() {
  const read = files.filter((file) => extname(file) !== ".ts");
  await Promise.all(read.map((file) => cp(file, join(dist, file.slice(join(root, "src").length)))));
}

/** The declaration of the one module that other programs may import; it stands for itself, so that nothing else need be read. */
async function declare() {
  const tsc = join(createRequire(import.meta.url).resolve("@typescript/native/package.json"), "../bin/tsc");
  const options = ["--declaration", "--emitDeclarationOnly", "--noCheck", "--noResolve", "--ignoreConfig"];
  const target = ["--module", "nodenext", "--target", "es2022", "--types", "", "--outDir", dist];
  await promisify(execFile)(process.execPath, [tsc, ...options, ...target, join(root, "src/index.ts")]);
}

const [, , entry, outdir] = process.argv;
if (entry === undefined) {
  await rm(dist, { recursive: true, force: true });
  await Promise.all([compile(), copyFiles(), declare()]);
} else await bundle([entry], dirname(entry), outdir);
