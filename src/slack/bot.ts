import type { Silencer } from "../alerting/records/silences.ts";
import type { Incidents } from "../incidents/incident.ts";
import type { Chart } from "../lib/chart.ts";
import type { Clock, Timers } from "../lib/clock.ts";
import type { KeyedMutex } from "../lib/keyed-mutex.ts";
import type { Logger } from "../lib/logger.ts";
import type { Secret } from "../lib/secret.ts";
import type { TimedLock } from "../lib/timed-lock.ts";
import type { Actor, Person } from "../people/access/person.ts";
import type { SlackAccount, LookupResult } from "../people/access/sources.ts";
import type { RunbookFiles } from "../runbook/broken-runbook.ts";
import type { Runbook } from "../runbook/schema.ts";
import type { GateTerms } from "../runs/engine/gate-terms.ts";
import type { AlertStore, Inbox, MessageStore, Outbox, RecordStore, RunService } from "../runs/runner/ports.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { Audience } from "./audience.ts";
import type { Insight } from "./insight.ts";
import type { SlackObserver } from "./observer.ts";
import type { OutgoingClient } from "./outgoing.ts";
import type { MatchAlert } from "./publish/match-alert.ts";
import type { Delay } from "./timing.ts";
import type { SlackRoute } from "./web-client.ts";

/** The services available to every handler of a click, form, command or event. */
export type Bot = Services & {
  readonly outgoing: OutgoingClient;
  /** Must be consulted before log text is sent where others than the person who asked can read it. */
  readonly audience: Audience;
  readonly observer: SlackObserver;
  readonly logger: Logger;
  /** The default channel for cards. */
  readonly channel: string;
  readonly channelOf: (cluster: string | undefined) => string;
  readonly escalateTo?: string | undefined;
  readonly directMessages?: SlackBotConfig["directMessages"];
  /** Serialises the work on silences. */
  readonly serialize: KeyedMutex["run"];
};

/** The services that the rest of the program provides to the bot. */
type Services = {
  readonly runs: RunService;
  readonly alerts: AlertStore;
  readonly messages: MessageStore;
  readonly records: RecordStore;
  readonly outbox: Outbox;
  readonly inbox: Inbox;
  readonly insight: Insight;
  /** Never gives log text if `slack.quoteLogs` is off. */
  readonly incidents?: Incidents | undefined;
  readonly catalog: Catalog;
  /** Which runbooks are broken; default: none. */
  readonly files?: RunbookFiles;
  readonly clusters: readonly VaultCluster[];
  readonly match: MatchAlert;
  /** Without it, nothing can be silenced. The bot closes it when it stops. */
  readonly silencer?: Silencer | undefined;
  /** Finds the person behind a member id, with their current role. */
  readonly identify: (slackUserId: string) => Promise<Actor>;
  /** Looks up what kind of account a member id is; default: unknown. */
  readonly accountOf?: (memberId: string) => Promise<LookupResult<SlackAccount>>;
  /** Clears the cache of user groups; called when Slack reports a change. */
  readonly forgetGroups?: () => void;
  /** Reads the personal tokens again, so that one that was just replaced is recognised when it is pasted. */
  readonly refreshPersonalTokens?: () => Promise<void>;
  /** Whether one person may currently bypass a gate; default: no. */
  readonly breakGlass?: () => boolean;
  /** Why runs cannot be read or written at the moment; undefined if they can. */
  readonly whyNoRuns?: () => string | undefined;
  /** Drafts a post-mortem as Markdown; undefined if no run or incident has this id. */
  readonly postmortem?: (id: string, withLogs: boolean) => Promise<string | undefined>;
  /** The base of links to the web pages. */
  readonly externalUrl: string;
  readonly clock: Clock;
};

export type Catalog = () => ReadonlyMap<
  string,
  { readonly runbook: Runbook; readonly digest?: string; readonly file?: string; readonly replaces?: string }
>;

export type SlackBotOptions = Services & {
  readonly config: SlackBotConfig;
  /** Only the replica that holds this lock sends. */
  readonly lock: TimedLock;
  readonly timers: Timers;
  /** With `false`, no channel and no person gets log text. */
  readonly quoteLogs?: boolean | undefined;
  readonly observer?: SlackObserver;
  readonly logger?: Logger;
  /** The channel for a cluster's cards; default: `config.channel`. */
  readonly channelOf?: (cluster: string | undefined) => string;
  /** Lists the people known to have a role and, if groups are named, to be in one; some of them are mentioned. */
  readonly approvers?: (needed: Pick<GateTerms, "role" | "groups">) => Promise<GateApprovers>;
  /** A person's member id, for mentions; default: only unlisted people (`slack:U…`) have one. */
  readonly memberOf?: (person: Person) => string | undefined;
  /** The member ids of people who can grant a role; default: none. */
  readonly listAdmins?: () => Promise<readonly string[]>;
  /** Draws a chart as a PNG; default: no charts. */
  readonly renderChart?: (chart: Chart) => Promise<Uint8Array>;
  readonly delay?: Delay;
  /** How long the bot may work on a submitted form before it acks; default: 2,000. Slack gives up after 3,000. */
  readonly ackBudgetMs?: number;
  /** After this long without a reply, the person gets a progress notice; default: 1,500, so that it arrives within 2 s. */
  readonly delayNoticeMs?: number;
  /** Time limit for one attempt to connect; default: 15,000. */
  readonly connectMs?: number;
};

/** The `slack` section of the configuration, with its secrets read. */
export type SlackBotConfig = SlackRoute & {
  /** Default: `socket`. */
  readonly mode?: "socket" | "http";
  /** For `socket`. */
  readonly appToken?: Secret;
  /** For `http`. */
  readonly signingSecret?: Secret;
  /** Number of parallel connections, for `socket`; default: 2. */
  readonly connections?: number;
  readonly botToken: Secret;
  /** An admin's user token, for deleting messages that contain a secret. */
  readonly deletionToken?: Secret;
  readonly channel: string;
  /** Default: `/vault`. */
  readonly command?: string | undefined;
  /** How a card shows its phases; default: `classic`. */
  readonly steps?: "classic" | "plan";
  /** An unanswered question gets one reminder after this long; default: 5 minutes. */
  readonly remindAfterMs?: number;
  /** An unanswered question is escalated once after this long; default: 15 minutes. */
  readonly escalateAfterMs?: number;
  /** The id of a channel, user group or person; default: no escalation. */
  readonly escalateTo?: string | undefined;
  /** With `false`, people are addressed only in channels. */
  readonly directMessages?: boolean | undefined;
};

export type GateApprovers = {
  readonly people: readonly SlackPerson[];
  /** If it is not empty, these user groups are mentioned instead of each person. */
  readonly userGroups: readonly string[];
  /** The member ids of the approvers who are on call. The other approvers are mentioned only in the reminder. */
  readonly askFirst?: readonly string[];
};

/** `isApprover` means a role above responder. */
export type SlackPerson = { readonly slackId: string; readonly personId: string; readonly isApprover: boolean };
