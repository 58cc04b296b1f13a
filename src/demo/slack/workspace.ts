import type { Clock } from "../../lib/clock.ts";
import type { JsonObject } from "./json-object.ts";

/** The app's identity in the workspace. */
export type StandInApp = {
  readonly appId: string;
  readonly userId: string;
  readonly botId: string;
  readonly teamId: string;
  readonly teamName: string;
  readonly enterpriseId?: string;
  /** Set only for an organisation-wide install: its workspaces. */
  readonly orgTeams?: readonly string[];
};

/** A member of the workspace, or a visitor. */
export type StandInUser = {
  readonly id: string;
  readonly name: string;
  /** Default: `member`. */
  readonly account?: "member" | "guest" | "deactivated" | "bot" | "stranger";
  /**
   * Default: the app's workspace. With another id they are a visitor through Slack Connect or, if they have the app's
   * `enterpriseId`, a colleague.
   */
  readonly teamId?: string;
  readonly enterpriseId?: string;
};

export type StandInUserGroup = {
  readonly id: string;
  /** Without the at sign. */
  readonly handle: string;
  readonly users: readonly string[];
  readonly disabled?: boolean;
  /** Belongs to another company, and is visible through a shared channel. */
  readonly external?: boolean;
  /** The workspace that owns it; default: the app's. */
  readonly teamId?: string;
};

/** Only paid plans have user groups. */
export type StandInPlan = "free" | "paid";

/** A channel, or the direct messages between the app and one person. */
export type StandInChannel = {
  readonly id: string;
  readonly name: string;
  /** Whether the app is in it; default: yes. */
  readonly member?: boolean;
  /** The people in it; default: everybody. */
  readonly members?: readonly string[];
  readonly private?: boolean;
  readonly archived?: boolean;
  readonly readOnly?: boolean;
  readonly nonThreadable?: boolean;
  /** Whether it is shared with another company through Slack Connect. */
  readonly external?: boolean;
  /** The error code with which Slack refuses what the app sends here; undefined accepts it. */
  readonly refuses?: (sent: JsonObject) => string | undefined;
  /** The ts of each locked thread's root. */
  readonly lockedThreads?: readonly string[];
  /** For direct messages: the person's id. */
  readonly im?: string;
};

/** A file that was uploaded. `channels` is empty until it is shared. */
export type StandInFile = {
  readonly id: string;
  readonly name: string;
  readonly title: string;
  readonly bytes: Uint8Array;
  readonly channels: readonly string[];
  readonly threadTs: string | undefined;
  readonly snippetType: string | undefined;
  readonly altText: string | undefined;
  /** Whether Slack has processed it. Only then can a block show it. */
  readonly ready: boolean;
};

/** An upload that is not complete yet. `bytes` is set by the second of its three calls. */
export type StandInUpload = Omit<StandInFile, "bytes" | "channels" | "threadTs" | "ready"> & {
  readonly length: number;
  readonly bytes: Uint8Array | undefined;
};

export type StandInMessage = {
  readonly channel: string;
  readonly ts: string;
  /** The person who wrote it; undefined for the app's own. */
  readonly userId?: string;
  /** The ids of its attached files. */
  readonly files?: readonly string[];
  /** The root's ts; undefined for a root. */
  readonly threadTs: string | undefined;
  readonly text: string;
  readonly blocks: readonly JsonObject[];
  readonly metadata: JsonObject | undefined;
  readonly edits: number;
  /** Also shown in the channel. */
  readonly broadcast: boolean;
};

export type StandInEphemeral = {
  readonly userId: string;
  readonly ts: string;
  readonly channel: string;
  readonly threadTs: string | undefined;
  readonly text: string;
  readonly blocks: readonly JsonObject[];
};

/** `deletedBy` is "app", "user token", a person's id, or "person" for an administrator. */
export type DeletedMessage = StandInMessage & { readonly deletedBy: string };

/** An open modal or a Home. `errors` are those of the last submission, by block id. */
export type StandInView = {
  readonly id: string;
  readonly userId: string;
  readonly hash: string;
  readonly view: JsonObject;
  readonly errors: Readonly<Record<string, string>>;
  /** The ids of the modals below it, from the bottom up. */
  readonly below?: readonly string[];
};

/** A Web API call; `at` is the stand-in's clock in milliseconds. */
export type StandInCall = {
  readonly method: string;
  readonly at: number;
  readonly ok: boolean;
  readonly error?: string;
  readonly channel?: string;
};

/** A whole payload from the app. Tests search these for canary secrets, and check what was sent in which order. */
export type ReceivedPayload = { readonly via: string; readonly body: unknown };

/** All of the stand-in's state. Call `changed` after every change. */
export type Workspace = {
  readonly users: StandInUser[];
  readonly userGroups: StandInUserGroup[];
  readonly plan: StandInPlan;
  /** Kinds of blocks and elements that the app may not use. */
  readonly unsupported: readonly string[];
  /** The default channel for what people do. */
  readonly channel: StandInChannel;
  /** All channels, including `channel` and direct messages. */
  readonly channels: StandInChannel[];
  readonly clock: Clock;
  readonly messages: StandInMessage[];
  readonly deleted: DeletedMessage[];
  readonly ephemerals: StandInEphemeral[];
  /** Open modals, each person's topmost last. */
  readonly views: StandInView[];
  readonly homes: Map<string, StandInView>;
  readonly files: StandInFile[];
  /** While true, completed files stay unprocessed. */
  filesHeld: boolean;
  /** Files that are not complete, by id. */
  readonly uploads: Map<string, StandInUpload>;
  /** `state.values` of messages and of views that are not submitted yet, by ts or view id. */
  readonly chosen: Map<string, JsonObject>;
  /** The options that the app last suggested, by person and `action_id`. */
  readonly suggested: Map<string, readonly JsonObject[]>;
  readonly payloads: ReceivedPayload[];
  readonly calls: StandInCall[];
  readonly nextTs: () => string;
  /** Returns a unique id: `V1`, `E2` … */
  readonly nextId: (prefix: string) => string;
  readonly changed: () => void;
  readonly onChange: (listener: () => void) => () => void;
};

/** Does nothing if `old` is not in the list. */
export function replaceItem<T>(list: T[], old: T, next: T): void {
  const index = list.indexOf(old);
  if (index !== -1) list[index] = next;
}

export function removeMessage(workspace: Workspace, message: StandInMessage, deletedBy: string): void {
  workspace.messages.splice(workspace.messages.indexOf(message), 1);
  workspace.deleted.push({ ...message, deletedBy });
  workspace.changed();
}

type WorkspaceOptions = Pick<Workspace, "users" | "userGroups" | "plan" | "channel" | "clock"> & {
  readonly channels?: readonly StandInChannel[];
  readonly unsupported?: readonly string[];
};

export function openWorkspace({ channels = [], unsupported = [], ...options }: WorkspaceOptions): Workspace {
  const listeners = new Set<() => void>();
  let counter = 0;
  return {
    ...options,
    channels: [options.channel, ...channels],
    unsupported,
    messages: [],
    deleted: [],
    ephemerals: [],
    views: [],
    homes: new Map(),
    files: [],
    filesHeld: false,
    uploads: new Map(),
    chosen: new Map(),
    suggested: new Map(),
    payloads: [],
    calls: [],
    nextTs: () => `${Math.floor(options.clock.now() / 1000)}.${String(++counter).padStart(6, "0")}`,
    nextId: (prefix) => `${prefix}${++counter}`,
    changed: () => {
      for (const listener of listeners) listener();
    },
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Finds a channel that the app can see: any but the private ones that it is not in. */
export function findChannel({ channels }: Workspace, id: string | undefined): StandInChannel | undefined {
  const found = channels.find((channel) => channel.id === id);
  return found?.private === true && found.member === false ? undefined : found;
}

/** Finds or opens the direct messages between the app and a person. Undefined for an unknown id. */
export function directMessages(workspace: Workspace, userId: string): StandInChannel | undefined {
  const found = workspace.channels.find(({ im }) => im === userId);
  if (found !== undefined) return found;
  const user = workspace.users.find(({ id }) => id === userId);
  if (user === undefined) return undefined;
  const opened = { id: `D${userId.slice(1)}`, name: user.name, im: userId };
  workspace.channels.push(opened);
  workspace.changed();
  return opened;
}

export function membersOf({ users }: Workspace, channel: StandInChannel): readonly string[] {
  if (channel.im !== undefined) return [channel.im];
  return channel.members ?? users.map(({ id }) => id);
}

/** A person's open modals, the topmost last. */
export function viewsOf({ views }: Workspace, userId: string): readonly StandInView[] {
  return views.filter((view) => view.userId === userId);
}

/** Stacks a modal on those that the person has open. */
export function openOver(workspace: Workspace, userId: string, view: JsonObject): StandInView {
  const below = viewsOf(workspace, userId).map(({ id }) => id);
  const opened = { id: workspace.nextId("V"), userId, hash: workspace.nextId("h"), view, errors: {}, below };
  workspace.views.push(opened);
  workspace.changed();
  return opened;
}

/** Replaces an open modal and gives it a new hash. The person's choices are kept. */
export function changeView(
  workspace: Workspace,
  held: StandInView,
  change: Pick<StandInView, "view" | "errors">,
): StandInView {
  const next = { ...held, ...change, hash: workspace.nextId("h") };
  replaceItem(workspace.views, held, next);
  workspace.changed();
  return next;
}

export function closeView(workspace: Workspace, held: StandInView): void {
  const index = workspace.views.findIndex(({ id }) => id === held.id);
  if (index !== -1) workspace.views.splice(index, 1);
  workspace.chosen.delete(held.id);
  workspace.changed();
}

export function clearViews(workspace: Workspace, userId: string): void {
  for (const held of viewsOf(workspace, userId)) closeView(workspace, held);
}
