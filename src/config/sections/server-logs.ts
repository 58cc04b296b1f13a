import { z } from "zod";
import { SecretSource } from "./values.ts";

const Hint = z.strictObject({
  match: z.string().min(3).max(200).describe("Text that the error contains, in any letter case."),
  advice: z.string().min(1).max(200).describe("One line that is shown with the error."),
});

/** How the nodes' own logs reach sealwatch, besides `nodes[].log`. */
export const ServerLogs = z.strictObject({
  pods: z.boolean().default(true).describe("Read the logs of nodes that run in pods."),
  push: z
    .strictObject({ token: SecretSource.describe("Bearer token that a shipper must send.") })
    .optional()
    .describe("Takes logs from a shipper at `POST /logs/CLUSTER/NODE`, and audit logs at `…/NODE/audit`."),
  hints: z.array(Hint).max(200).default([]).describe("Advice for errors; it comes before the built-in hints."),
});

export const NodeLog = z.strictObject({
  file: z
    .string()
    .min(1)
    .describe("File with the server's stdout and stderr. `log_file` lacks panics and exit messages."),
});

export const NodeAuditLog = z.strictObject({
  file: z.string().min(1).describe("File that one audit device of this node writes, as JSON."),
});
