import type { z } from "zod";
import { backupEntryAt, whyNotInterval } from "../../config/backup-location.ts";
import { ownName } from "../../config/own-name.ts";
import { Config } from "../../config/schema.ts";
import { AlertmanagerApi } from "../../config/sections/alertmanager-api.ts";
import { Prometheus } from "../../config/sections/runbook-services.ts";
import { Slack } from "../../config/sections/slack.ts";
import { BaseUrl, KubernetesName, LowerCaseName, NodeAddress } from "../../config/sections/values.ts";
import { readBindAddress } from "../../lib/address.ts";
import { findSecret } from "../../lib/secret.ts";
import { isProtectedAddress } from "../../people/access/sources.ts";
import type { Cli } from "../options.ts";
import type { ShipperName } from "./log-shippers.ts";
import type { DiscoveredCluster } from "./read-cluster.ts";

type Single =
  | "name"
  | "clientAddress"
  | "backups"
  | "backupInterval"
  | "prometheus"
  | "alertmanager"
  | "slackChannel"
  | "listen"
  | "externalUrl"
  | "helm"
  | "image"
  | "podNamespace";
type Repeated = "approver" | "node";

/** Flags for which there is no question. */
type Options = {
  readonly logShipper?: ShipperName;
  readonly exporterOnly?: boolean;
  readonly watchOnly?: boolean;
  readonly breakGlass?: boolean;
  readonly directMessages?: boolean;
};

export type Answers = Options & { readonly [Key in Single]?: string } & {
  readonly [Key in Repeated]?: readonly string[];
};

export type InitFlags = Answers & {
  readonly out: string;
  readonly prometheusConfig?: string;
  readonly alertmanagerConfig?: string;
};

type Question = {
  readonly key: Single | Repeated;
  readonly text: string;
  /** What applies if an optional question is skipped; default: none. */
  readonly fallback?: string;
  /** Optional questions are asked only in a terminal, where Enter skips them. */
  readonly need: (answers: Answers, found: DiscoveredCluster) => "required" | "optional" | "no";
  /** Returns why the value is invalid, or undefined if it is valid. */
  readonly whyNot: (value: string, answers: Answers) => string | undefined;
};

const unfit = (schema: z.ZodType, value: string): string | undefined =>
  schema.safeParse(value).error?.issues[0]?.message;
const unfitUrl = (schema: z.ZodType, value: string): string | undefined =>
  /^https?:\/\/./iu.test(value) ? unfit(schema, value) : "write a URL that begins with http:// or https://";
const offHelm: Question["need"] = ({ helm }) => (helm === undefined ? "optional" : "no");

/** `NAME=VALUE`; the value is empty if there is none. */
export function splitPair(pair: string): readonly [name: string, value: string] {
  const [name = "", ...rest] = pair.split("=");
  return [name.trim(), rest.join("=").trim()];
}

const QUESTIONS: readonly Question[] = [
  { key: "helm", text: "", need: () => "no", whyNot: (value) => unfit(KubernetesName, value) },
  { key: "listen", text: "", need: () => "no", whyNot: whyNotListen },
  {
    key: "clientAddress",
    text: "",
    need: () => "no",
    whyNot: (value) => (value === "none" ? undefined : unfitUrl(NodeAddress, value)),
  },
  {
    key: "name",
    text: "What do you call this cluster, such as prod?",
    need: (_answers, found) => (ownName(found.clusterName) === undefined ? "required" : "no"),
    whyNot: (value) => unfit(LowerCaseName, value) && "use lower-case letters, digits, dots, hyphens and underscores",
  },
  {
    key: "node",
    text: "Which nodes does it have (NAME=URL, separated by commas)?",
    need: (_answers, { size }) => (typeof size === "string" ? "required" : "no"),
    whyNot: (value) => (splitPair(value).includes("") ? "write NAME=URL" : unfitUrl(NodeAddress, splitPair(value)[1])),
  },
  {
    key: "backups",
    text: "Where are its backups (a directory, or an s3://, gs:// or azure:// URL)?",
    need: () => "optional",
    whyNot: whyNotBackups,
  },
  {
    key: "backupInterval",
    text: "How often is a backup made, such as 6h?",
    fallback: "24h",
    need: ({ backups }) => (backups === undefined ? "no" : "optional"),
    whyNot: (value, { backups }) => (backups === undefined ? "it needs --backups" : whyNotInterval(value)),
  },
  {
    key: "slackChannel",
    text: "What is the id of the Slack channel for alerts and approvals, such as C0123ABCD?",
    need: ({ exporterOnly }) => (exporterOnly === true ? "no" : "optional"),
    whyNot: (value) =>
      unfit(Slack.shape.channel, value) && "write the id from the channel's details, such as C0123ABCD",
  },
  {
    key: "approver",
    text: "Who may approve changes, beginning with you (NAME, or with Slack NAME=MEMBER_ID, separated by commas)?",
    need: ({ exporterOnly }) => (exporterOnly === true ? "no" : "required"),
    whyNot: whyNotApprover,
  },
  {
    key: "prometheus",
    text: "What is the URL of your Prometheus?",
    need: offHelm,
    whyNot: (value) => unfitUrl(Prometheus.shape.url, value),
  },
  {
    key: "alertmanager",
    text: "What is the URL of your Alertmanager?",
    need: offHelm,
    whyNot: (value) => unfitUrl(AlertmanagerApi.shape.urls.element, value),
  },
  {
    key: "externalUrl",
    text: "At which https address will people reach sealwatch?",
    need: ({ listen, exporterOnly }) =>
      exporterOnly === true || listen === undefined || includesLoopback(listen) ? "optional" : "required",
    whyNot: (value, { exporterOnly }) =>
      unfitUrl(BaseUrl, value) ??
      (exporterOnly === true || isProtectedAddress(value) ? undefined : "people sign in there, so it needs https"),
  },
  {
    key: "image",
    text: "Which repository has sealwatch's image (the one in the release notes, or your own)?",
    need: ({ helm }) => (helm === undefined ? "no" : "required"),
    whyNot: (value) => (/^[\w./:@-]+$/u.test(value) ? undefined : "write it like registry.example.org/sealwatch"),
  },
  {
    key: "podNamespace",
    text: "In which Kubernetes namespace are Vault's pods?",
    need: ({ helm, node }, { pods }) =>
      helm !== undefined && node === undefined && pods !== undefined && pods.namespace === undefined
        ? "required"
        : "no",
    whyNot: (value) => unfit(KubernetesName, value),
  },
];

export const EVERY_ADDRESS: ReadonlySet<string> = new Set(["", "0.0.0.0", "::"]);

function includesLoopback(listen: string): boolean {
  return EVERY_ADDRESS.has(readBindAddress(listen)?.host ?? "") || isProtectedAddress(`http://${listen}`);
}

function whyNotListen(value: string, { helm }: Answers): string | undefined {
  if (helm !== undefined) return "the chart sets that itself; leave it out";
  return unfit(Config.shape.listen, value) ?? (value.endsWith(":0") ? "Prometheus needs a fixed port" : undefined);
}

function whyNotBackups(value: string, { helm }: Answers): string | undefined {
  const entry = backupEntryAt(value, {});
  if (typeof entry === "string") return entry;
  if (entry.directory === undefined) return undefined;
  if (helm !== undefined)
    return "sealwatch's pod cannot read this host's directories; name a bucket, or add a volume to the values later";
  return value.startsWith("~") ? "only a shell knows ~; write the whole path" : undefined;
}

function whyNotApprover(value: string, { slackChannel }: Answers): string | undefined {
  const [name, member] = splitPair(value);
  if (!/[\p{L}\p{N}]/u.test(name)) return "write a person's name";
  if (name.includes(","))
    return 'a comma and a space between two names may mean one person or two; write one as "John Smith", and two as Alice,Bob';
  if (slackChannel === undefined) return member === "" ? undefined : "a Slack member id needs --slack-channel";
  return /^(?:[UW][A-Z0-9]+|none)$/u.test(member)
    ? undefined
    : "with Slack, write NAME=MEMBER_ID, such as alice=U012AB3CD (Copy member ID, in their profile), or NAME=none";
}

function flagOf(key: string): string {
  return `--${key.replaceAll(/[A-Z]/gu, (letter) => `-${letter.toLowerCase()}`)}`;
}

/**
 * One line for each flag that lacks a value. A shell variable that is not set leaves an empty value, an empty item in a
 * list, or the next flag as the value.
 */
export function findEmptyFlags(flags: InitFlags): readonly string[] {
  return Object.entries(flags).flatMap(([key, given]) => {
    const texts = [given].flat().filter((each) => typeof each === "string");
    const values = isRepeated(key) ? texts.flatMap((text) => text.split(",")) : texts;
    return values.some((value) => /^\s*(?:$|--)/u.test(value))
      ? [
          `cannot use ${flagOf(key)}: a value is empty; if it comes from a shell variable, check that the variable is set`,
        ]
      : [];
  });
}

/** The complete answers, or one line for each flag that is missing or wrong. */
export async function ask(
  { io, signal }: Cli,
  flags: Answers,
  found: DiscoveredCluster,
): Promise<{ readonly answers: Answers; readonly mistakes: readonly string[] }> {
  let answers = flags;
  const mistakes: string[] = [];
  let isAsking = io.interactive;
  for (const question of QUESTIONS) {
    const { key, text, need } = question;
    const flag = flagOf(key);
    let values = valuesOf(question, flags[key] ?? []);
    const needed = values.length > 0 ? "no" : need(answers, found);
    if (needed !== "no" && isAsking && mistakes.length === 0) {
      const typed = await askOne({ io, signal }, question, answers, needed === "optional");
      isAsking = typed !== undefined;
      values = typed ?? [];
    }
    const why = whyNotAll(question, values, answers);
    if (why !== undefined) mistakes.push(`cannot use ${flag}: ${why}`);
    if (values.length === 0 && needed === "required") mistakes.push(`${flag} is missing. ${text}`);
    answers = { ...answers, [key]: isRepeated(key) && values.length > 0 ? values : values[0] };
  }
  return { answers, mistakes: [...mistakes, ...strayOptions(answers)] };
}

/**
 * Reports options that need a Slack channel. It runs after the questions, because the user may type the channel there.
 */
function strayOptions({ directMessages, slackChannel }: Answers): readonly string[] {
  return directMessages === false && slackChannel === undefined
    ? ["--no-direct-messages needs --slack-channel; without Slack, sealwatch sends no message"]
    : [];
}

/** Asks until the answer fits. Undefined if the input has ended. */
async function askOne(
  { io, signal }: Pick<Cli, "io" | "signal">,
  question: Question,
  answers: Answers,
  isOptional: boolean,
): Promise<readonly string[] | undefined> {
  for (;;) {
    const typed = await io.ask(
      `${question.text}${isOptional ? ` (Enter: ${question.fallback ?? "none"})` : ""} `,
      signal,
    );
    if (typed === undefined) return undefined;
    const values = valuesOf(question, typed);
    const why = whyNotAll(question, values, answers);
    if (why !== undefined) io.err(`That cannot be used: ${why}.`);
    else if (isOptional || values.length > 0) return values;
  }
}

function isRepeated(key: string): boolean {
  return key === "approver" || key === "node";
}

function valuesOf({ key }: Question, given: string | readonly string[]): readonly string[] {
  const parts = [given].flat().flatMap((text) => (isRepeated(key) && !mayBeOneName(text) ? text.split(",") : text));
  return parts.map((part) => part.trim()).filter((part) => part !== "");
}

/**
 * Whether a text with a comma may be one name, such as "Smith, John". Splitting that name would give one person two
 * votes. Login names, e-mail addresses and two full names are taken as a list.
 */
function mayBeOneName(text: string): boolean {
  const parts = /^([^,=@]+),\s([^,=@]+)(?:=[^,]*)?$/u.exec(text)?.slice(1) ?? [];
  return parts.every((part) => /\p{Lu}/u.test(part)) && parts.some((part) => !/\s/u.test(part.trim()));
}

/** Returns why one of the values is invalid. The message never quotes a value, because the value may be a secret. */
function whyNotAll({ key, whyNot }: Question, values: readonly string[], answers: Answers): string | undefined {
  const secret = findSecret(values.join(" "));
  if (secret !== undefined) return `it looks like a ${secret}, and secrets do not belong in the configuration`;
  if (values.some((value) => /\p{Cc}/u.test(value))) return "it has a line break or another control character";
  const names = values.map((value) => splitPair(value)[0].toLowerCase());
  if (isRepeated(key) && new Set(names).size < names.length) return "it has the same name twice";
  return values.map((value) => whyNot(value, answers)).find((why) => why !== undefined);
}
