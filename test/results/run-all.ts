/* npm run test:all [-- --runbook ID | --alert NAME | FOLDER | --shard N/M | any option of Jest] */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { jestArguments } from "./select.ts";
import { JEST, listProofs } from "./subjects.ts";
import { RESULTS } from "./table.ts";

const args = await jestArguments(process.argv.slice(2), listProofs).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(2);
});
const isWhole = args.length === 0;
if (isWhole) await rm(RESULTS, { recursive: true, force: true });
const env = { SEALWATCH_REQUIRE: "all", ...process.env, SEALWATCH_TESTS: "all" };
const jest = spawn(process.execPath, [JEST, ...args], { env, stdio: "inherit" });
process.once("SIGTERM", () => jest.kill());
const [code] = (await once(jest, "exit")) as [number | null];
if (isWhole) await import("./write-table.ts");
process.exitCode = code ?? 1;
