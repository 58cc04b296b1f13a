/* Holds the image's `/app`, as a folder `app`, to its SBOM and to the checkout `root`. */
import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import { join, relative } from "node:path";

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
  /node_modules\/(?:.*node_modules\/)?(?:@[^/]+\/)?[^./][^/]*/u.exec(path)?.[0];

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
  // A package that only passes on what others export, or has only JSON, is in no source map.
  const named = await idsOf(root, await readJson<readonly string[]>(app, "dist", "bundled.json"));
  assert.deepEqual(components.map(idOf).toSorted(), sorted([...installed, ...bundled, ...named]));
  assert.deepEqual(
    components.filter(({ purl, hashes = [] }) => !purl.startsWith("pkg:npm/") || hashes.length === 0),
    [],
  );
  assert.deepEqual(
    sorted(dependencies.flatMap(({ ref, dependsOn }) => [ref].concat(dependsOn))),
    sorted([metadata.component, ...components].map((component) => component["bom-ref"])),
  );
}

/** No installed package is one for development, and each bundled one is named with its licence. */
export async function checkPackages(root: string, app: string): Promise<void> {
  const lock = await readJson<Lock>(root, "package-lock.json");
  const installed = packagesOf(await filesIn(app, "node_modules"));
  const notices = await readFile(join(app, "dist", "PACKAGES.txt"), "utf8");
  const bundled = await bundledIn(app);
  const listed = bundled.map(async (folder) => (await readdir(join(root, folder))).map((name) => join(folder, name)));
  const licences = (await Promise.all(listed)).flat().filter((path) => /\/(?:licen[cs]e|notice)[^/]*$/iu.test(path));
  const texts = await Promise.all(licences.map(async (path) => (await readFile(join(root, path), "utf8")).trim()));

  assert.ok(licences.length > bundled.length / 2, "the licence files were not found");
  assert.deepEqual(
    {
      forDevelopment: installed.filter((folder) => lock.packages[folder]?.dev === true),
      unnamed: (await idsOf(root, bundled)).filter((id) => !notices.includes(`${id.replace(/(?<=.)@/u, " ")} (`)),
      lostLicences: licences.filter((_, index) => !notices.includes(texts[index] ?? "")),
    },
    { forDevelopment: [], unnamed: [], lostLicences: [] },
  );
}
