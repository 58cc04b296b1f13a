// Adds `runbooks.extra` to the configuration in the way that the image's version understands.
const { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } = require("node:fs");

const [app, written, extra, target] = process.argv.slice(-4);
let runbooks = { directories: [extra] };
if (require(`${app}/package.json`).version.startsWith("0.")) {
  runbooks = { directory: `${target}/runbooks` };
  rmSync(runbooks.directory, { recursive: true, force: true });
  mkdirSync(runbooks.directory);
  for (const folder of [`${app}/runbooks`, extra])
    for (const name of readdirSync(folder).filter((each) => each.endsWith(".yaml")))
      copyFileSync(`${folder}/${name}`, `${runbooks.directory}/${name}`);
}
const config = readFileSync(`${written}/config.yaml`, "utf8");
writeFileSync(`${target}/config.yaml`, `${config.trimEnd()}\nrunbooks: ${JSON.stringify(runbooks)}\n`);
