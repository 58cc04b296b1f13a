import { z } from "zod";
import { ownCapabilities } from "../../vault/endpoints/tokens.ts";
import { defineCheck, readTextList } from "../action.ts";
import { formatList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";

const MAX_PATHS = 20;

export const capabilities = defineCheck({
  name: "vault.capabilities",
  summary: "Ask what the token for reading may do",
  input: z.strictObject({
    paths: z.string().describe("Up to 20 paths, separated by commas. To ask about a list, end its path with a slash."),
    capability: z
      .string()
      .default("read")
      .describe("The capability that `permitted` is about, such as `read`, `update` or `list`."),
  }),
  output: z.object({
    permitted: z.boolean().describe("The read token has the capability on every path."),
    missing_paths: z.array(z.string()).describe("The paths on which the token lacks the capability."),
    paths: z
      .array(
        z.object({
          path: z.string().describe("The path as it was given."),
          capabilities: z
            .array(z.string())
            .describe("All that the token may do there, such as `read` and `list`; or `deny`, or `root`."),
        }),
      )
      .describe("One entry for each path that was asked about."),
  }),
  sentence: (result, { capability }) =>
    result.permitted
      ? `The token has ${capability} on every path.`
      : `The token lacks ${capability} on ${formatList(result.missing_paths)}.`,
  policy: [{ path: "sys/capabilities-self", capabilities: ["update"] }],
  read: async (context, { paths: text, capability }) => {
    const paths = readTextList({ check: "vault.capabilities", input: "paths", text, most: MAX_PATHS });
    const active = await context.cluster.activeNode(nodeRead(context));
    const held = await active.read(ownCapabilities(paths), nodeRead(context));
    const heldOn = (path: string): readonly string[] => (Object.hasOwn(held, path) ? (held[path] ?? []) : []);
    const missing = paths.filter((path) => !heldOn(path).includes(capability) && !heldOn(path).includes("root"));
    return {
      permitted: missing.length === 0,
      missing_paths: missing,
      paths: paths.map((path) => ({ path, capabilities: [...heldOn(path)] })),
    };
  },
});
