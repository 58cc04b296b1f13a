import { EvaluationError, type Environment } from "@marcbachmann/cel-js";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration, parseDuration } from "../../lib/duration.ts";
import { formatIsoTime, parseIsoTime } from "../../lib/iso-time.ts";
import { HOST_OPERATIONS } from "../../vocabulary/host-calls.ts";
import type { Site } from "../../vocabulary/site.ts";
import { COMMANDS, declareCommands } from "./server-commands.ts";

/** The names that every expression may read, all of them text. A runbook's own names and loop items hide them. */
export const BUILT_IN_NAMES = {
  product:
    "`vault` or `openbao`; `unknown` if no node answered at the start, until `vault.cluster-nodes` or `backup.last-good` reports it.",
  program: "The product's CLI binary: `bao` for OpenBao, or else `vault`.",
  service: "The usual name of the product's service and package: `openbao` for OpenBao, or else `vault`.",
  key_holders: "The cluster's `keyHolders` from the configuration, joined by commas; empty if it names none.",
  host_calls:
    "The operations for which the cluster names `calls`, such as `stop, start`; empty if people do all work on the hosts.",
  today: "The day on which the run began, in UTC: `2026-12-26`. It stays the same when the run passes midnight.",
  now: "The present time in UTC: `2026-12-26T03:05:00Z`. Times of this form can be compared with `<` and `>`.",
} as const;

/** Our own functions, by name: how to call each, and what it gives. */
export const BUILT_IN_FUNCTIONS = {
  count: {
    usage: 'count(n, "lease"), count(list, "node is", "nodes are")',
    summary:
      "A number or a list's size, with its noun: `1 lease`, `2 leases`. Give the plural if it is not made with s.",
  },
  age: {
    usage: "age(time)",
    summary:
      "The seconds since a time. A time is text like `now` or `today`, or a Unix time in seconds or milliseconds.",
  },
  ago: { usage: 'ago("30d"), ago(seconds)', summary: "The time that long before `now`." },
  seconds: { usage: 'seconds("1h30m")', summary: "A duration in seconds, to compare with an age or a duration input." },
  formatDate: {
    usage: 'formatDate(time, "YYYY-MM-DD-HHmm")',
    summary: "A time in UTC. `YYYY`, `MM`, `DD`, `HH`, `mm` and `ss` are replaced, and all else stays.",
  },
  formatDuration: { usage: "formatDuration(seconds)", summary: "Seconds for people to read: `2h 5m`." },
  startCommand: {
    usage: "startCommand(node), startCommand(nodes)",
    summary: "The cluster's `commands.start`, or the product's default. Give `\"\"` if the node is not known.",
  },
  stopCommand: { usage: "stopCommand(node)", summary: "Likewise `commands.stop`." },
  restartCommand: { usage: "restartCommand(node)", summary: "Likewise `commands.restart`." },
  installCommand: { usage: "installCommand(node, version)", summary: "Likewise `commands.install`." },
  verifyCommand: {
    usage: "verifyCommand(node, version)",
    summary:
      "Fails unless the binary that `installCommand` copies runs and has that version. Empty if `commands.install` is set.",
  },
  logCommand: { usage: "logCommand(nodes)", summary: "`commands.log`, or else `journalctl` or `kubectl logs`." },
  unsealCommand: {
    usage: "unsealCommand(nodes)",
    summary: "`operator unseal` at each node's own address, or in its pod.",
  },
  migrateCommand: { usage: "migrateCommand(nodes)", summary: "Likewise `operator unseal -migrate`." },
  statusCommand: { usage: "statusCommand(nodes)", summary: "Likewise `status`." },
  rejoinCommand: {
    usage: "rejoinCommand(node, version)",
    summary:
      'Stops the server, moves its data to `old-…` in `raftPath`, installs the version unless it is `""`, and starts it. On Kubernetes, deletes the data claim and the pod.',
  },
  archiveCommand: {
    usage: "archiveCommand(nodes)",
    summary: "Archives `raftPath` beside it, and keeps earlier archives under numbered names.",
  },
  unarchiveCommand: {
    usage: "unarchiveCommand(nodes)",
    summary: "Moves a stopped server's data aside, and unpacks the last archive.",
  },
  newFileCommand: {
    usage: "newFileCommand(file)",
    summary:
      "Fails if the file exists. Put it and `&&` before a backup command, so that no earlier backup is overwritten.",
  },
  connectCommand: {
    usage: "connectCommand(addresses)",
    summary: "Opens a connection to each `host:port` in the list, with one command for each.",
  },
  peersCommand: { usage: "peersCommand(nodes, json)", summary: "Writes `raft/peers.json` in `raftPath`." },
  raiseIndexCommand: {
    usage: "raiseIndexCommand(index)",
    summary:
      "Raises a temporary cluster's raft index far above this one, before a restore. Append the CLI's options, such as `-address`.",
  },
  kmsTestCommand: {
    usage: "kmsTestCommand(node, seal)",
    summary: "Tries the key of this type of KMS; empty if no command is known.",
  },
  fixCommand: { usage: "fixCommand(fixes)", summary: "The commands for the `fixes` of `cluster.client-problems`." },
  deletePodCommand: { usage: "deletePodCommand(nodes)", summary: "Deletes each node's pod." },
  scaleCommand: {
    usage: "scaleCommand(replicas)",
    summary: "Scales the StatefulSet. For 0, it first makes it retain its claims.",
  },
  operatorCommand: {
    usage: 'operatorCommand("stop"), operatorCommand("resume")',
    summary: "Stops or resumes the operator that `kubernetes.access` found.",
  },
  ownerVersionCommand: {
    usage: "ownerVersionCommand(version)",
    summary: "Sets the version in the StatefulSet's owner, or opens an unknown one in an editor.",
  },
  imageCommand: { usage: "imageCommand(version)", summary: "Sets the StatefulSet's image, and `OnDelete`." },
  startVersionCommand: {
    usage: "startVersionCommand(nodes, version)",
    summary: "Installs the version on a stopped node, and starts the node only if that succeeded.",
  },
  restartVersionCommand: {
    usage: "restartVersionCommand(nodes, version)",
    summary: "Like `startVersionCommand`, but stops the node first.",
  },
  updateImageCommand: {
    usage: "updateImageCommand(version)",
    summary: "Sets the image in the StatefulSet or its owner. Empty unless the image is older than `version`.",
  },
} as const;

/** Expressions have no clock. The compiler passes this variable as the first argument of the functions that need one. */
export const CLOCK = "now__";
export const CLOCK_FUNCTIONS: ReadonlySet<string> = new Set(["age", "ago"]);

export type RunFacts = {
  readonly product: string | undefined;
  readonly site?: Site | undefined;
  readonly startedAt: Timestamp;
  readonly now: Timestamp;
};

export function builtInValues({
  product = "unknown",
  site,
  startedAt,
  now,
}: RunFacts): Readonly<Record<string, string>> {
  const values: Record<keyof typeof BUILT_IN_NAMES, string> = {
    product,
    program: product === "openbao" ? "bao" : "vault",
    service: product === "openbao" ? "openbao" : "vault",
    key_holders: site?.keyHolders?.join(", ") ?? "",
    host_calls: HOST_OPERATIONS.filter((operation) => site?.calls?.[operation] !== undefined).join(", "),
    today: writeTime(startedAt).slice(0, "YYYY-MM-DD".length),
    now: writeTime(now),
  };
  return {
    ...values,
    [CLOCK]: values.now,
    [COMMANDS]: JSON.stringify({ product, site }),
  };
}

/** Whether the runbooks may read the product. It searches their text, so a word in their prose also gives true. */
export function mayReadProduct(runbooks: unknown): boolean {
  return /(?<![\w.])(?:product|program|service|host_calls|[a-z]\w*Command)\b/u.test(
    JSON.stringify(runbooks).replaceAll("\\n", " "),
  );
}

export function declareBuiltIns(environment: Environment): Environment {
  return declareCommands(environment)
    .registerVariable(CLOCK, "string")
    .registerFunction("count(int, string): string", count)
    .registerFunction("count(int, string, string): string", count)
    .registerFunction("count(double, string): string", count)
    .registerFunction("count(double, string, string): string", count)
    .registerFunction("count(list, string): string", count)
    .registerFunction("count(list, string, string): string", count)
    .registerFunction("age(string, string): int", age)
    .registerFunction("age(string, int): int", age)
    .registerFunction("ago(string, string): string", (now: string, time: string) => ago(now, seconds(time)))
    .registerFunction("ago(string, int): string", ago)
    .registerFunction("seconds(string): int", seconds)
    .registerFunction("formatDate(string, string): string", formatDate)
    .registerFunction("formatDate(int, string): string", formatDate)
    .registerFunction("formatDuration(int): string", writeSeconds)
    .registerFunction("formatDuration(double): string", writeSeconds);
}

function count(things: bigint | number | readonly unknown[], one: string, many = `${one}s`): string {
  const number = typeof things === "object" ? things.length : Number(things);
  return `${number} ${number === 1 ? one : many}`;
}

function age(now: string, time: string | bigint): bigint {
  return BigInt(Math.floor((readTime(now) - readTime(time)) / 1000));
}

function ago(now: string, time: bigint): string {
  return writeTime(readTime(now) - Number(time) * 1000);
}

function seconds(text: string): bigint {
  const milliseconds = parseDuration(text);
  if (milliseconds === undefined || !Number.isSafeInteger(milliseconds))
    throw new EvaluationError("a duration like 90s, 1h30m or 30d is wanted");
  return BigInt(Math.floor(milliseconds / 1000));
}

const FIELDS = ["YYYY", "MM", "DD", "HH", "mm", "ss"];

function formatDate(time: string | bigint, format: string): string {
  const numbers = writeTime(readTime(time)).split(/\D/u);
  return format.replaceAll(/YYYY|MM|DD|HH|mm|ss/gu, (field) => numbers[FIELDS.indexOf(field)] ?? field);
}

function writeSeconds(time: bigint | number): string {
  const length = Math.abs(Number(time));
  return length === 0 ? "0s" : `${time < 0 ? "-" : ""}${formatDuration(length * 1000)}`;
}

/**
 * A Unix time from this value on is read as milliseconds. As seconds it would be in the year 5138, and as milliseconds
 * it is in 1973.
 */
const FIRST_MILLISECONDS = 1e11;

function readTime(time: string | bigint): Timestamp {
  if (typeof time === "bigint") return Number(time) * (time < FIRST_MILLISECONDS ? 1000 : 1);
  const read = parseIsoTime(time);
  if (read === undefined) throw new EvaluationError("a time like 2026-12-26 or 2026-12-26T03:05:00Z is wanted");
  return read;
}

const YEAR_10000 = 253_402_300_800_000;

function writeTime(time: Timestamp): string {
  if (!(time >= 0 && time < YEAR_10000)) throw new EvaluationError("the time is not between the years 1970 and 9999");
  return formatIsoTime(time);
}
