import { posix } from "node:path";
import { z } from "zod";
import { PLACEHOLDER } from "../../vocabulary/site.ts";

const Line = z
  .string()
  .trim()
  .min(1)
  .max(500)
  .refine((text) => !/[\p{Cc}\p{Cf}\u2028\u2029]/u.test(text), "it must be one line; write several as a list");

function command(...known: readonly string[]): z.ZodOptional<z.ZodType<string[]>> {
  return z
    .union([Line, z.array(Line).min(1).max(10)], "a command, or a list of commands")
    .transform((given, context) => {
      const lines = [given].flat();
      const unknown = lines
        .join("\n")
        .match(PLACEHOLDER)
        ?.find((each) => !known.includes(each));
      if (unknown !== undefined)
        context.addIssue({
          code: "custom",
          message: `${unknown} is not a placeholder; it may have ${known.join(" and ")}`,
        });
      return lines;
    })
    .optional();
}

export const ServerCommands = z.strictObject({
  start: command("{node}").describe("Starts the server on `{node}`; default: `systemctl start vault`, or `openbao`."),
  stop: command("{node}").describe("Stops it with SIGTERM; default: `systemctl stop vault`, or `openbao`."),
  restart: command("{node}").describe("Restarts it; default: your `stop` and `start`, or else `systemctl restart`."),
  install: command("{node}", "{version}").describe(
    "Installs `{version}` on the stopped `{node}`, and does not start it; default: `install` into /usr/bin.",
  ),
  log: command("{node}").describe(
    "Shows the log of `{node}`, on Kubernetes too; default: `journalctl`, or `kubectl logs`.",
  ),
});

const CallName = z.string().min(1).optional();

export const HostCalls = z.strictObject({
  stop: CallName.describe("Stops the server on `{node}` with SIGTERM."),
  start: CallName.describe("Starts the server on `{node}`."),
  restart: CallName.describe("Restarts the server on `{node}`; default: `stop`, then `start`."),
  install: CallName.describe("Installs `{version}` on the stopped `{node}`, and does not start it."),
  verify: CallName.describe(
    "A `reading` call that fails unless `{version}` can be installed on `{node}`. `install` needs it.",
  ),
});

export const RaftPath = Line.regex(
  /^\/+(?:[^/{}]|\{node\})(?:[^{}]|\{node\})*$/u,
  "an absolute path like /opt/vault/data, with no other placeholder than {node}",
).overwrite((path) => posix.resolve("/", path));

export const KeyHolders = z.array(Line).min(1).max(20);
