import { z } from "zod";
import { sysKeyStatus } from "../../vault/endpoints/keys.ts";
import { defineCheck } from "../action.ts";
import { formatSeconds } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";

/** Reads from the active node by default, because a standby counts only its own encryptions. */
export const keyStatus = defineCheck({
  name: "vault.key-status",
  summary: "Read the age of the key that encrypts storage",
  input: z.strictObject({
    node: z
      .string()
      .optional()
      .describe("The node to ask; default: the active one. Only OpenBao's standbys answer for themselves."),
  }),
  output: z.object({
    term: z.int().describe("The number of the key in use: 1 for the first key, and each rotation adds one."),
    installed_seconds: z.int().describe("When the key was installed, in Unix seconds; 0 if Vault does not report it."),
    age_seconds: z.int().describe("How long ago that was, by sealwatch's clock; 0 if Vault does not report it."),
    encryptions: z
      .int()
      .describe("Vault's estimate of how often it has encrypted with this key; -1 if it reports none."),
  }),
  sentence: (result) =>
    `Encryption key term ${result.term}${result.installed_seconds === 0 ? "" : `, installed ${formatSeconds(result.age_seconds)} ago`}.`,
  policy: [{ path: "sys/key-status", capabilities: ["read"] }],
  read: async (context, { node: name }) => {
    const { cluster } = context;
    const node = name === undefined ? await cluster.activeNode(nodeRead(context)) : cluster.node(name);
    const { term, installedAtSeconds, encryptions } = await node.read(sysKeyStatus, nodeRead(context));
    const age = installedAtSeconds === undefined ? 0 : context.clock.now() / 1000 - installedAtSeconds;
    return {
      term,
      installed_seconds: Math.floor(installedAtSeconds ?? 0),
      age_seconds: Math.max(0, Math.floor(age)),
      encryptions: encryptions ?? -1,
    };
  },
});
