import { z } from "zod";
import { sysAudit } from "../../vault/endpoints/audit.ts";
import { defineCheck } from "../action.ts";
import { formatCount, formatList, labeledList } from "../sentence.ts";
import { nodeRead } from "../shared/calls.ts";

/** Limits the lists in the output; no real cluster has this many devices. */
const MAX_DEVICES = 20;

/** If the only audit device fails, every request fails. The devices' options may hold secrets and are left out. */
export const auditDevices = defineCheck({
  name: "vault.audit-devices",
  summary: "List the audit devices",
  input: z.strictObject({}),
  output: z.object({
    count: z.int().describe("How many devices are enabled; with 0, nothing is logged."),
    types: z.array(z.string()).describe("The kinds in use, each once and sorted: `file`, `socket`, `syslog`."),
    devices: z
      .array(
        z.object({
          path: z.string().describe("Where it is enabled, with a trailing slash: `file/`."),
          type: z.string().describe("Its kind, such as `file`, `socket` or `syslog`."),
        }),
      )
      .describe("The first 20 devices, without their options, which may hold secrets."),
    executable: z.array(z.string()).describe("Paths of the devices whose file `mode` is executable."),
  }),
  sentence: (result) =>
    result.count === 0
      ? "No audit device is enabled."
      : `${formatCount(result.count, "audit device")}: ${formatList(result.types)}.${labeledList("Executable file mode", result.executable)}`,
  policy: [{ path: "sys/audit", capabilities: ["read", "sudo"] }],
  read: async (context) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const devices = await active.read(sysAudit, nodeRead(context));
    return {
      count: devices.length,
      types: [...new Set(devices.map(({ type }) => type))].sort().slice(0, MAX_DEVICES),
      devices: devices.slice(0, MAX_DEVICES).map(({ path, type }) => ({ path, type })),
      executable: devices.flatMap(({ path, isExecutable }) => (isExecutable ? [path] : [])).slice(0, MAX_DEVICES),
    };
  },
});
