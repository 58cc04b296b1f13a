/* Loaded into a replica with `--import`: at SIGUSR2 its wall clock is shifted by the milliseconds in the file `CLOCK_SHIFT_FILE`. */
import { readFileSync } from "node:fs";

const trueNow = Date.now;
let shiftMs = 0;

Date.now = () => trueNow() + shiftMs;
process.on("SIGUSR2", () => {
  shiftMs = Number(readFileSync(process.env["CLOCK_SHIFT_FILE"] ?? "", "utf8"));
});
