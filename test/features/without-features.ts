import { cp, writeFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { plantTree, root, type PlantedTree } from "../system/repository/planted-tree.ts";

export const MAIN_RUNBOOKS = ["sealed-node", "no-leader", "high-latency", "emergency-seal", "upgrade"];

/** A copy of the program whose list of features is empty, and which has none of their folders. */
export async function copyWithoutFeatures(): Promise<PlantedTree> {
  const tree = await plantTree({});
  const filter = (path: string): boolean => !/^src\/features\/(?!(?:index|feature)[.]ts$)/u.test(relative(root, path));
  for (const folder of ["src", "runbooks", "alerts"])
    await cp(join(root, folder), join(tree.path, folder), { recursive: true, filter });
  await writeFile(join(tree.path, "src/features/list.ts"), "");
  return tree;
}
