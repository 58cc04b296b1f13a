import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Document } from "yaml";
import type { Settings } from "../../../src/app/load-settings.ts";
import { systemClock } from "../../../src/app/system.ts";
import { policyText } from "../../../src/cli/subcommands/policy.ts";
import { startSlackStandIn, type SlackStandIn } from "../slack/stand-in.ts";
import type { StandInUserGroup } from "../../../src/demo/slack/workspace.ts";
import { copyRunbooks } from "../copy-runbooks.ts";
import { ACCESS, USERS } from "../slack-people.ts";
import { temporaryDirectory } from "../temporary-directory.ts";
import { settingsOf } from "./settings.ts";

export const CHANNEL = "C0VAULT";

export const SECRETS = {
  SLACK_BOT: "xoxb-canary-bot-token-0001",
  SLACK_APP: "xapp-canary-app-token-0001",
  SLACK_SIGNING: "canary-signing-secret-0001",
  WEBHOOK: "canary-webhook-token-0001",
} as const;

/** A real or a simulated cluster. */
export type Cluster = AsyncDisposable & {
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly rootToken: string;
  readonly unsealKeys: readonly string[];
  readonly caFile?: string | undefined;
  /** If the cluster lacks this function, sealwatch gets the root token. */
  readonly createToken?: (policyHcl: string) => Promise<string>;
};

type Resources<C> = { readonly directory: string; readonly cluster: C; readonly slack: SlackStandIn };

export type InstallOptions<C> = {
  /** Addresses under which sealwatch reaches the nodes, by name, where they are not their own. */
  readonly addresses?: (cluster: C) => Readonly<Record<string, string>>;
  /** The only shipped runbooks that are offered, and so permitted. Default: all. */
  readonly runbooks?: readonly string[];
  /** Default: sealwatch's own. With `0s`, a test sees the cluster's state at every scrape. */
  readonly readInterval?: string;
  /** Replaces keys at the top level of the configuration. */
  readonly config?: (resources: Resources<C>) => object | Promise<object>;
  /** Replaces keys of the cluster's entry. */
  readonly entry?: (resources: Resources<C>) => object;
  /** The argument of `sealwatch policy` for the token's policy. Default `all`. */
  readonly policy?: Parameters<typeof policyText>[1];
  /** More secrets for the configuration. */
  readonly env?: Readonly<Record<string, string>>;
  readonly userGroups?: readonly StandInUserGroup[];
  /** Sets up what sealwatch needs besides the cluster, once the configuration is written. It is stopped before the cluster. */
  readonly prepare?: (cluster: C, settings: Settings) => Promise<AsyncDisposable>;
};

/** Everything that sealwatch needs to start: a cluster called `prod`, a token, the stand-in for Slack, a configuration. */
export type Installation<C> = AsyncDisposable &
  Resources<C> & {
    readonly configFile: string;
    /** The program's environment. Its token for the cluster is `VAULT`. */
    readonly env: Record<string, string> & Record<keyof typeof SECRETS | "VAULT", string>;
    /** The installation's secrets, which must not appear in any output. */
    readonly secrets: () => readonly string[];
    /** Writes the configuration anew, with other values at some paths, such as `slack.channel`. Undefined leaves one out. */
    readonly configure: (changes: Readonly<Record<string, unknown>>) => Promise<string>;
  };

/** The installation owns the cluster. On a real one, sealwatch may do exactly what `sealwatch policy` prints. */
export async function install<C extends Cluster>(
  cluster: C,
  options: InstallOptions<C> = {},
): Promise<Installation<C>> {
  await using stack = new AsyncDisposableStack();
  const home = await temporaryDirectory();
  const directory = stack.use(home).path;
  stack.use(cluster);
  const slack = stack.use(await startSlack(options.userGroups));
  const config = await buildConfig({ directory, cluster, slack }, options);
  const configFile = join(directory, "sealwatch.yaml");
  const configure = async (changes: Readonly<Record<string, unknown>>): Promise<string> => {
    const document = new Document(config, { aliasDuplicateObjects: false });
    for (const [path, value] of Object.entries(changes))
      if (value === undefined) document.deleteIn(path.split("."));
      else document.setIn(path.split("."), value);
    await writeFile(configFile, document.toString());
    return configFile;
  };
  await configure({});
  const env = { ...SECRETS, ...options.env, VAULT: cluster.rootToken };
  if (cluster.createToken !== undefined) {
    const settings = await settingsOf(configFile, env);
    env.VAULT = await cluster.createToken(policyText(settings, options.policy ?? "all"));
    stack.use(await options.prepare?.(cluster, settings));
  }
  const owned = stack.move();
  return {
    cluster,
    slack,
    directory,
    configFile,
    env,
    secrets: () => [...Object.values(env), cluster.rootToken, ...cluster.unsealKeys],
    configure,
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

/** The workspace of the test users, with one channel. */
export async function startSlack(userGroups: readonly StandInUserGroup[] = []): Promise<SlackStandIn> {
  return await startSlackStandIn({
    users: USERS,
    userGroups,
    channel: { id: CHANNEL, name: "vault" },
    botToken: SECRETS.SLACK_BOT,
    appToken: SECRETS.SLACK_APP,
    signingSecret: SECRETS.SLACK_SIGNING,
    clock: systemClock,
  });
}

/** The configuration's `slack`, for Socket Mode. */
export function slackConfig({ apiUrl }: SlackStandIn): object {
  return { appToken: { env: "SLACK_APP" }, botToken: { env: "SLACK_BOT" }, channel: CHANNEL, apiUrl };
}

async function buildConfig<C extends Cluster>(resources: Resources<C>, options: InstallOptions<C>): Promise<object> {
  const { directory, cluster, slack } = resources;
  const { runbooks, readInterval } = options;
  const elsewhere = options.addresses?.(cluster) ?? {};
  await mkdir(join(directory, "backups"));
  const offered = runbooks && (await copyRunbooks(runbooks, join(directory, "runbooks")));
  const more: { readonly exporter?: object } = (await options.config?.(resources)) ?? {};
  return {
    listen: "127.0.0.1:0",
    store: { path: join(directory, "sealwatch.db") },
    ...(offered !== undefined && { runbooks: { directory: offered } }),
    clusters: [
      {
        name: "prod",
        nodes: cluster.nodes.map(({ name, address }) => ({ name, address: elsewhere[name] ?? address })),
        ...((cluster.caFile ?? "") !== "" && { tls: { caFile: cluster.caFile } }),
        token: { env: "VAULT" },
        backups: [{ name: "local", directory: join(directory, "backups") }],
        // Tests create their namespaces after the policy is written.
        childNamespaces: true,
        ...options.entry?.(resources),
      },
    ],
    alertmanager: { token: { env: "WEBHOOK" } },
    slack: slackConfig(slack),
    access: { people: ACCESS },
    ...more,
    exporter: { readInterval, ...more.exporter },
  };
}
