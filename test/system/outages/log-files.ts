import { join } from "node:path";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import type { DrillOptions } from "../runbooks/drills/drill-fixture.ts";

export const logOf = ({ directory }: OpenBaoNode): string => join(directory, "server.log");

/** Gives sealwatch each node's log as a file. */
export const WITH_LOG_FILES: DrillOptions = {
  entry: ({ cluster }) => ({
    nodes: cluster.nodes.map((node) => ({ name: node.name, address: node.address, log: { file: logOf(node) } })),
  }),
};
