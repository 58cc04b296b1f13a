import { readFile } from "node:fs/promises";
import { parse } from "yaml";

const read = async (path: string): Promise<string> =>
  await readFile(new URL(`../../../${path}`, import.meta.url), "utf8");

const image = Object.fromEntries(
  [...(await read("Dockerfile")).matchAll(/^ENV (NODE_OPTIONS|MALLOC_\w+)="?([^"\n]*)/gmu)].map(
    ([, name = "", value = ""]) => [name, value],
  ),
);
const { resources } = parse(await read("helm/sealwatch/values.yaml")) as {
  readonly resources: { readonly limits: { readonly memory: string } };
};
/**
 * In a container, Node uses half of the memory limit for its heap. The benchmarks run outside a container, so a flag
 * sets that size.
 */
const heapMb = Number(resources.limits.memory.replace(/Mi$/u, "")) / 2;
if (Number.isNaN(heapMb)) throw new Error(`cannot read the chart's memory limit ${resources.limits.memory}: use Mi`);

/** The variables that make a process use memory as it does in the chart's pod. */
export const POD_SETTINGS: Readonly<Record<string, string>> = {
  ...image,
  NODE_OPTIONS: `${image["NODE_OPTIONS"]} --max-old-space-size=${heapMb}`,
};
