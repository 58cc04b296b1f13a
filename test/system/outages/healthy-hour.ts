/*
 * `node test/system/outages/healthy-hour.ts vault|openbao [MINUTES]`: lets a healthy cluster live for an hour, and reports
 * which problems were seen and which alerts fired. Exits with 1 when one did, or the logs gave a warning.
 */
import { liveHealthily } from "./healthy-life.ts";

const [product, minutes = "60"] = process.argv.slice(2);
if (product !== "vault" && product !== "openbao") throw new Error("name the product: vault or openbao");

const print = (line: string): void => void process.stdout.write(`${new Date().toISOString()} ${line}\n`);
const from = product === "vault" ? 32_000 : 32_300;
const seen = await liveHealthily({ product, minutes: Number(minutes), ports: { from, to: from + 300 }, report: print });
print(JSON.stringify(seen, undefined, 2));
process.exit(seen.alerts.length > 0 || "leader-errors" in seen.problems ? 1 : 0);
