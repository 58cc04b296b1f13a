import { readFile } from "node:fs/promises";
import { CHART } from "./render.ts";

const readme = await readFile(`${CHART}/README.md`, "utf8");

/** The first values that the chart's README shows, as text. */
export const EXPORTER_VALUES: string = /(?<=```yaml\n)[^`]+(?=\n```)/u.exec(readme)?.[0] ?? "";
