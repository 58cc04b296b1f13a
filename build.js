/*
 * Builds `dist/` from `src/`: what an installed package and the image run. prepare.js calls it, so that a git URL can be installed too.
 * JavaScript, because it must run on every Node that sealwatch supports. Node strips no types below
 * `node_modules`, so the sources cannot be installed as they are. Files that are read or started at run time are found
 * through src/lib/package/files.ts.
 *
 * `node build.js FILE FOLDER` bundles only that file, in the same way: a bench must load what the program loads.
 */
import { execFile } from "node:child_process";
import { cp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { basename, dirname, extname, join, relative, sep } from "node:path";
import { promisify } from "node:util";
import { build } from "rolldown";

const root = import.meta.dirname;
const src = join(root, "src");
const dist = join(root, "dist");
const files = (await readdir(src, { recursive: true, withFileTypes: true }))
  .filter((entry) => entry.isFile())
  .map((entry) => join(entry.parentPath, entry.name));
const sources = files.filter((file) => extname(file) === ".ts");

/**
 * Packages that are bundled, because finding and reading their many files slows every start. They stay in
 * `dependencies`, where audits look, and dist/PACKAGES.txt names their versions. A fix in one of them reaches people
 * only with a new build, so what speaks to the network (express, undici) is not bundled. Nor are native packages, those
 * that load only when configured, and prom-client, whose registry breaks in a bundle.
 */
const JOINED = ["@marcbachmann/cel-js", "@noble/hashes", "commander", "node-vault", "pino", "re2js", "yaml", "zod"];

/**
 * The steps in which `serve` loads, by their first files. Each becomes one chunk, with all that it imports and no
 * earlier step has. Split by what each lazy import needs, they would be a hundred chunks, and a start a third longer.
 */
const STEPS = {
  files: ["lib/package/files.ts"],
  cli: ["cli/main.ts", "cli/subcommands/serve.ts"],
  config: ["config/load.ts"],
  exporter: ["app/app.ts", "app/logger.ts"],
};

/** These modules, and all that loads with them. */
function importsOf(ids, graph) {
  const reached = new Set(ids);
  for (const id of reached) for (const next of graph.getModuleInfo(id)?.importedIds ?? []) reached.add(next);
  return reached;
}

/** The rule for a step's chunk. Files that need express stay out: other subcommands load the chunk too. */
function chunkOf([name, firstFiles], index, steps) {
  let members;
  const first = firstFiles.map((path) => join(src, path));
  return {
    debugName: name,
    priority: steps.length - index,
    name: (id, graph) => {
      members ??= importsOf(first, graph);
      return members.has(id) && !importsOf([id], graph).has("express") ? name : undefined;
    },
  };
}

/** The scripts of threads and processes: the program starts them by their path. */
async function startedByPath() {
  const texts = await Promise.all(sources.map((file) => readFile(file, "utf8")));
  return texts.flatMap((text) => [...text.matchAll(/programFile\("([^"]+[.]ts)"\)/gu)].map(([, path]) => path));
}

/** Bundles files below `base` to the same places below `dir`. Returns the paths of all files that were read. */
async function bundle(entries, base, dir, groups = []) {
  const { dependencies } = JSON.parse(await readFile(join(root, "package.json"), "utf8"));
  // `debug` takes supports-color if it is there. Only a tool for development installs it, so it must not be bundled.
  const external = [...Object.keys(dependencies).filter((name) => !JOINED.includes(name)), "supports-color"];
  const inputs = [];
  const load = (id) => void inputs.push(relative(root, id).replaceAll(sep, "/"));
  await build({
    cwd: root,
    input: Object.fromEntries(entries.map((path) => [path.replace(/[.]ts$/u, ""), join(base, path)])),
    external: (id) => external.some((name) => `${id}/`.startsWith(`${name}/`)),
    plugins: [{ name: "list-inputs", load }],
    platform: "node",
    // A lazy import of a file that `serve` loads anyway still helps the other subcommands in a checkout.
    checks: { ineffectiveDynamicImport: false },
    transform: { target: "node22.19" },
    output: {
      dir,
      chunkFileNames: "chunks/[name]-[hash].js",
      codeSplitting: { groups },
      // One character beyond Latin-1 would double the memory that V8 needs for the text of its chunk.
      charset: "ascii",
      comments: false,
      sourcemap: true,
      sourcemapExcludeSources: true,
    },
  });
  return inputs;
}

async function compile() {
  const bundles = await Promise.all([
    bundle(["main.ts", "index.ts"], src, dist, Object.entries(STEPS).map(chunkOf)),
    // These need little of those chunks, so they get chunks of their own.
    bundle(["healthcheck.ts", ...(await startedByPath())], src, dist),
  ]);
  await nameJoined(bundles.flat());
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
  await Promise.all(read.map((file) => cp(file, join(dist, file.slice(src.length)))));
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
} else await bundle([basename(entry)], dirname(entry), outdir);
