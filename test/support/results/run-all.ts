/* npm run test:all [-- --runbook ID | --alert NAME | FOLDER | --shard N/M | --both-products | --fresh | any option of Jest] */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { planRun } from "./plan.ts";
import { jestArguments } from "./select.ts";
import { JEST, listProofs } from "./subjects.ts";

const { args, writesTable } = await jestArguments(process.argv.slice(2), listProofs)
  .then(async (given) => await planRun(given, process.cwd()))
  .catch((error: Error) => {
    process.stderr.write(`${error.message}\n`);
    process.exit(2);
  });
const env = { SEALWATCH_REQUIRE: "all", ...process.env, SEALWATCH_TESTS: "all" };
const jest = spawn(process.execPath, [JEST, ...args], { env, stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => jest.kill());
const [code] = (await once(jest, "exit")) as [number | null];
process.exitCode = code ?? 1;
if (writesTable && (code === 0 || code === 1)) await import("./write-table.ts");
