/*
 * node tools/shipped.js audit|sbom: `npm audit`, or an SBOM (CycloneDX), of the packages that reach people: those that npm
 * installs, and those that build.js bundles. To npm the latter are for development, so `--omit=dev` would miss them.
 * `audit` needs only the lock file; `sbom` needs `npm ci`, with its build.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const root = join(import.meta.dirname, "..");
const readJson = (path) => JSON.parse(readFileSync(join(root, path), "utf8"));
const manifest = readJson("package.json");

/** Runs npm on a copy of the project in which the bundled packages are `dependencies`. */
function npm(args, output) {
  const development = Object.entries(manifest.devDependencies);
  const isBundled = ([name]) => manifest.bundledIntoDist.includes(name);
  const dependencies = { ...manifest.dependencies, ...Object.fromEntries(development.filter(isBundled)) };
  const devDependencies = Object.fromEntries(development.filter((entry) => !isBundled(entry)));
  const cwd = mkdtempSync(join(tmpdir(), "sealwatch-shipped-"));
  try {
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ ...manifest, dependencies, devDependencies }));
    for (const file of ["package-lock.json", ".npmrc"]) cpSync(join(root, file), join(cwd, file));
    const stdio = ["ignore", output, "inherit"];
    const { status, stdout } = spawnSync("npm", [...args, "--package-lock-only"], { cwd, stdio, maxBuffer: 1e8 });
    if (status !== 0) process.exitCode = status ?? 1;
    return status === 0 ? stdout : undefined;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Leaves out what is only for other platforms, and what the SDKs depend on but never load. */
function cutDown(sbom) {
  const { packages } = readJson("package-lock.json");
  const installed = Object.keys(packages).filter(
    (folder) => packages[folder].dev !== true && existsSync(join(root, folder, "package.json")),
  );
  const refs = new Map(
    [...installed, ...readJson("dist/bundled.json")].map((folder) => {
      const { name, version } = readJson(`${folder}/package.json`);
      return [`${name}@${version}`, packages[folder]];
    }),
  );
  return {
    ...sbom,
    // npm names the program after its folder.
    metadata: { ...sbom.metadata, component: { ...sbom.metadata.component, name: manifest.name } },
    components: sbom.components
      .filter((component) => refs.has(component["bom-ref"]))
      .map((component) => asShipped(component, refs.get(component["bom-ref"]))),
    dependencies: sbom.dependencies
      .filter(({ ref }) => refs.has(ref))
      .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((each) => refs.has(each)) })),
  };
}

/** Of several copies of one version npm describes any, such as one inside a tool, which has no checksum. */
function asShipped(component, { integrity }) {
  const content = Buffer.from(integrity?.replace("sha512-", "") ?? "", "base64").toString("hex");
  return { ...component, properties: [], ...(content.length === 128 && { hashes: [{ alg: "SHA-512", content }] }) };
}

const [, , task] = process.argv;
if (task === "audit") npm(["audit", "--omit=dev"], "inherit");
else if (task === "sbom") {
  const whole = npm(["sbom", "--sbom-format=cyclonedx", "--sbom-type=application"], "pipe");
  if (whole !== undefined) process.stdout.write(`${JSON.stringify(cutDown(JSON.parse(whole)), undefined, 2)}\n`);
} else {
  process.stderr.write("usage: node tools/shipped.js audit|sbom\n");
  process.exitCode = 2;
}
