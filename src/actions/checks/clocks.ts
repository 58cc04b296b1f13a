import { z } from "zod";
import { compareClocks } from "../../diagnosis/observation/clocks.ts";
import { defineCheck } from "../action.ts";
import { labeledList } from "../sentence.ts";
import { readNodeStates } from "../shared/nodes.ts";

const Names = z.array(z.string());

/**
 * The nodes' cluster certificates are valid from 30 s before they are created. A node that is further behind rejects
 * them.
 */
const REFUSED_SECONDS = 30;

/**
 * Compares the nodes' clocks with each other and with ours, to the second. Needs no token and works on sealed nodes.
 */
export const clocks = defineCheck({
  name: "vault.clocks",
  summary: "Compare the clocks of all nodes",
  input: z.strictObject({}),
  output: z.object({
    nodes: z
      .array(
        z.object({
          name: z.string().describe("Its name in the configuration."),
          ahead_seconds: z.int().describe("How far its clock is ahead of sealwatch's; negative if it is behind."),
        }),
      )
      .describe("One entry for each node that answers, sealed or not."),
    spread_seconds: z
      .int()
      .describe("The difference between the earliest and the latest clock; 0 if fewer than two nodes answer."),
    odd_names: Names.describe(
      "With the problem `clocks-apart`: the nodes that are more than 2 s from the median of the nodes' clocks, or else furthest from it.",
    ),
    refused: z
      .boolean()
      .describe("The spread is 30 s or more, so nodes reject each other's new certificates on the cluster port."),
    ours_odd: z.boolean().describe("The median of the nodes' clocks is more than 2 s from sealwatch's own clock."),
  }),
  sentence: (result) =>
    result.nodes.length < 2
      ? "Too few nodes answer to compare clocks."
      : `Clock skew across ${result.nodes.length} nodes: ${result.spread_seconds} s.${labeledList("Off", result.odd_names)}`,
  policy: [],
  read: async (context) => {
    const readings = await readNodeStates(context);
    const { skews, spreadSeconds, oddNames, commonSkewSeconds } = compareClocks(readings.map(({ view }) => view));
    return {
      nodes: skews.map(({ name, seconds }) => ({ name, ahead_seconds: seconds })),
      spread_seconds: spreadSeconds,
      odd_names: [...oddNames],
      refused: spreadSeconds >= REFUSED_SECONDS,
      ours_odd: commonSkewSeconds !== 0,
    };
  },
});
