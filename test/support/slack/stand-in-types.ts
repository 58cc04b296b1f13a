import type { Clock } from "../../../src/lib/clock.ts";
import type { EventOptions } from "./dispatcher.ts";
import type { Delivery } from "../../../src/demo/slack/delivery/delivery.ts";
import type { SentRequest, SignedHeaders } from "./http-mode.ts";
import type { SocketMode } from "../../../src/demo/slack/delivery/socket-mode.ts";
import type { Rate } from "../../../src/demo/slack/limits.ts";
import type { JsonObject } from "../../../src/demo/slack/json-object.ts";
import type { TestPerson } from "./person.ts";
import type { Fault } from "./faults.ts";
import type {
  DeletedMessage,
  ReceivedPayload,
  StandInCall,
  StandInChannel,
  StandInEphemeral,
  StandInFile,
  StandInMessage,
  StandInPlan,
  StandInUser,
  StandInUserGroup,
  StandInView,
} from "../../../src/demo/slack/workspace.ts";

/** The caller makes up the tokens; any other token gets `invalid_auth`. */
export type SlackStandInOptions = {
  readonly users: readonly StandInUser[];
  readonly userGroups?: readonly StandInUserGroup[];
  /** Default: `paid`. */
  readonly plan?: StandInPlan;
  /** Default: `T0STANDIN`. */
  readonly teamId?: string;
  /** The organisation that the workspace is part of; default: none. */
  readonly enterpriseId?: string;
  /** Installs the app organisation-wide, in these workspaces besides `teamId`. Default: in `teamId` only. */
  readonly orgWide?: { readonly otherTeams: readonly string[] };
  /** Kinds of blocks and elements that this app may not use; default: none. */
  readonly unsupported?: readonly string[];
  /** The default channel for what people do. The app is in it. */
  readonly channel: StandInChannel;
  readonly channels?: readonly StandInChannel[];
  readonly botToken: string;
  readonly appToken: string;
  /** The token of a person who may delete other people's messages; default: none. */
  readonly userToken?: string;
  /** Signs the requests in HTTP mode; default: a fixed text. */
  readonly signingSecret?: string;
  /** The bot's scopes; default: all that a method here needs. */
  readonly scopes?: readonly string[];
  /** Drives triggers, response URLs, rate limits, signatures and the retries of events. Acks are timed in real time. */
  readonly clock: Clock;
  /** How long Slack waits for an ack; default: 3,000, as in Slack. */
  readonly ackMs?: number;
  /** Default: any free port of 127.0.0.1. */
  readonly port?: number;
};

/** The demo's fake Slack, with HTTP mode, retries of events, faults and administration. */
export type SlackStandIn = AsyncDisposable & StateReaders & Waiters & ConnectionControls & Admin;

type StateReaders = {
  /** The base URL of the Web API, with a trailing slash: pass it to the bot as `apiUrl`. */
  readonly apiUrl: string;
  readonly pageUrl: string;
  /** Every message of the channels in its current form, oldest first. */
  readonly messages: () => readonly StandInMessage[];
  readonly directMessages: (userId: string) => readonly StandInMessage[];
  readonly deleted: () => readonly DeletedMessage[];
  readonly ephemerals: (userId: string) => readonly StandInEphemeral[];
  readonly views: (userId: string) => readonly StandInView[];
  /** The Home that was last published for a person, as it was sent. */
  readonly homes: (userId: string) => JsonObject | undefined;
  /** Files that are complete, shared or not. */
  readonly files: () => readonly StandInFile[];
  /** Every Web API call in order, with or without a response. */
  readonly calls: () => readonly StandInCall[];
  /** Everything that the app has sent: calls, acks and posts to response URLs. */
  readonly payloads: () => readonly ReceivedPayload[];
};

/** Each checks again after every change, and rejects after `timeoutMs` (default: 10 s). */
type Waiters = {
  readonly waitForMessage: (fits: (message: StandInMessage) => boolean, timeoutMs?: number) => Promise<StandInMessage>;
  readonly waitForEphemeral: (
    userId: string,
    fits: (ephemeral: StandInEphemeral) => boolean,
    timeoutMs?: number,
  ) => Promise<StandInEphemeral>;
  readonly waitForView: (userId: string, callbackId: string, timeoutMs?: number) => Promise<StandInView>;
  readonly waitForHome: (
    userId: string,
    fits: (view: JsonObject) => boolean,
    timeoutMs?: number,
  ) => Promise<JsonObject>;
};

/** How the app is reached, and the faults that a test can inject. */
type ConnectionControls = Pick<
  SocketMode,
  "connections" | "warnAll" | "disconnectAll" | "dropAll" | "freeze" | "thaw" | "mute" | "unmute"
> & {
  /** Switches to signed HTTP requests to this URL. */
  readonly http: (requestUrl: string) => void;
  /** Switches back to Socket Mode. */
  readonly socket: () => void;
  /** Sends `url_verification` to the Request URL. True if the challenge came back. */
  readonly verifyUrl: () => Promise<boolean>;
  /** Sends the last signed request again, byte for byte. */
  readonly replayLast: () => Promise<{ readonly status: number; readonly body: string }>;
  /** The last signed request, for tests that forge one. */
  readonly lastRequest: () => SentRequest | undefined;
  /** Delivers everything twice at the same time; the copy goes over another connection if there is one. */
  readonly deliverTwice: (on: boolean) => void;
  /** Delivers an event of the Events API. Resolves after the first attempt or, if that fails, the immediate retry. */
  readonly event: (event: JsonObject, options?: EventOptions) => Promise<Delivery>;
  /** Makes all pending retries of events now. */
  readonly redeliver: () => Promise<void>;
  /** How many events are waiting for a retry. */
  readonly undelivered: () => number;
  /** Signs a body for HTTP mode with the current time. */
  readonly sign: (body: string) => SignedHeaders;
  /** An outage, until `up`: calls and connections are cut, and nothing is delivered. The page stays reachable. */
  readonly down: () => void;
  readonly up: () => void;
  /** While on, new files stay unprocessed, so blocks that show them are refused. Turning it off makes them ready. */
  readonly holdFiles: (on: boolean) => void;
  readonly failNext: (method: string, fault: Fault) => void;
  readonly tighten: (method: string, rate: Rate) => void;
};

type Admin = {
  readonly as: (userId: string) => TestPerson;
  /** Deletes a message as an administrator would. */
  readonly deleteMessage: (ts: string) => void;
  /** Throws for an unknown id. */
  readonly changeUser: (userId: string, change: Omit<Partial<StandInUser>, "id">) => void;
  /** Creates or replaces a user group. */
  readonly setUserGroup: (group: StandInUserGroup) => void;
  /** Creates or replaces a channel. */
  readonly setChannel: (channel: StandInChannel) => void;
};
