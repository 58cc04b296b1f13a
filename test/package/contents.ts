/* Holds the image's `/app`, as a folder `app`, to its SBOM and to the checkout `root`, whose packages are whole. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { isAbsolute, join, relative } from "node:path";
import { build } from "rolldown";

type Manifest = { readonly name: string; readonly version: string };
type Component = Manifest & { readonly "bom-ref": string; readonly purl: string; readonly hashes?: readonly unknown[] };
type Sbom = {
  readonly bomFormat: string;
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
};
type Lock = { readonly packages: Readonly<Record<string, { readonly dev?: boolean }>> };

const readJson = async <T>(...path: readonly string[]): Promise<T> =>
  JSON.parse(await readFile(join(...path), "utf8")) as T;
const idOf = ({ name, version }: Manifest): string => `${name}@${version}`;
const sorted = (texts: Iterable<string>): readonly string[] => [...new Set(texts)].toSorted();

/** The folder of the package that a file belongs to. */
const packageOf = (path: string): string | undefined =>
  /node_modules\/(?:.*node_modules\/)?(?:@[^/]+\/)?[^/]+/u.exec(path)?.[0];

async function filesIn(base: string, folder: string): Promise<readonly string[]> {
  const entries = await readdir(join(base, folder), { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(base, join(parentPath, name)));
}

const packagesOf = (files: readonly string[]): readonly string[] =>
  sorted(files.flatMap((path) => packageOf(path) ?? []));

async function idsOf(base: string, folders: readonly string[]): Promise<readonly string[]> {
  return await Promise.all(folders.map(async (folder) => idOf(await readJson<Manifest>(base, folder, "package.json"))));
}

/** Read from the source maps, so that the list that build.js writes is not held to itself. */
async function bundledIn(app: string): Promise<readonly string[]> {
  const maps = (await filesIn(app, "dist")).filter((path) => path.endsWith(".map"));
  const read = await Promise.all(maps.map(async (path) => await readJson<{ sources: readonly string[] }>(app, path)));
  return packagesOf(read.flatMap(({ sources }) => sources));
}

/** Every package in `node_modules` or bundled into `dist` is in the SBOM, and every package in the SBOM is one of them. */
export async function checkSbom(root: string, app: string): Promise<void> {
  const { bomFormat, metadata, components, dependencies } = await readJson<Sbom>(app, "sbom.cdx.json");
  const installed = await idsOf(app, packagesOf(await filesIn(app, "node_modules")));
  const bundled = await idsOf(root, await bundledIn(app));

  assert.equal(bomFormat, "CycloneDX");
  assert.equal(idOf(metadata.component), idOf(await readJson<Manifest>(app, "package.json")));
  assert.ok(
    bundled.some((id) => id.startsWith("zod@")),
    "no bundled package was found",
  );
  assert.deepEqual(components.map(idOf).toSorted(), sorted([...installed, ...bundled]));
  assert.deepEqual(
    components.filter(({ purl, hashes = [] }) => !purl.startsWith("pkg:npm/") || hashes.length === 0),
    [],
  );
  assert.deepEqual(
    sorted(dependencies.flatMap(({ ref, dependsOn }) => [ref].concat(dependsOn))),
    sorted([metadata.component, ...components].map((component) => component["bom-ref"])),
  );
}

/** No package is one for development, none has its declarations or source maps, and each has its licence files. */
export async function checkPackages(root: string, app: string): Promise<void> {
  const lock = await readJson<Lock>(root, "package-lock.json");
  const files = await filesIn(app, "node_modules");
  const folders = packagesOf(files);
  // An engine may have built for another platform, whose native package the checkout lacks.
  const whole = folders.filter((folder) => existsSync(join(root, folder)));
  const listed = whole.map(async (folder) => (await readdir(join(root, folder))).map((name) => join(folder, name)));
  const licences = (await Promise.all(listed)).flat().filter((path) => /(?:licen[cs]e|notice)[^/]*$/iu.test(path));

  assert.ok(licences.length > folders.length / 2, "the licence files were not found");
  assert.deepEqual(
    {
      forDevelopment: folders.filter((folder) => lock.packages[folder]?.dev === true),
      neverLoaded: files.filter((path) => /[.](?:[cm]?ts|map)$/u.test(path)),
      lostLicences: licences.filter((path) => !existsSync(join(app, path))),
    },
    { forDevelopment: [], neverLoaded: [], lostLicences: [] },
  );
}

/**
 * Follows every `import` and `require` from the checkout's `dist` through its packages, as Node resolves them. That
 * includes what an SDK loads only for one kind of login, which no test here could provoke.
 */
export async function checkImports(root: string, app: string): Promise<void> {
  const lock = await readJson<Lock>(root, "package-lock.json");
  const read: string[] = [];
  const load = (id: string): string | undefined => {
    if (isAbsolute(id)) read.push(relative(root, id));
    // A native addon is not text.
    return id.endsWith(".node") ? "" : undefined;
  };
  await build({
    cwd: root,
    input: (await filesIn(root, "dist")).filter((path) => path.endsWith(".js") && !path.includes("/chunks/")),
    platform: "node",
    resolve: { conditionNames: ["node", "module-sync", "node-addons"], mainFields: ["main"] },
    moduleTypes: { ".node": "empty" },
    plugins: [{ name: "list-files", load }],
    write: false,
    logLevel: "silent",
  });
  // Packages take some others only if they are there, and the checkout has more of them.
  const reached = read.filter((path) => lock.packages[packageOf(path) ?? ""]?.dev !== true);

  assert.ok(packagesOf(reached).includes("node_modules/@aws-sdk/credential-provider-sso"), "imports were not followed");
  assert.deepEqual(
    reached.filter((path) => !existsSync(join(app, path))),
    [],
  );
}
