import type { Clock } from "../../lib/clock.ts";

/**
 * Slack's limits on payloads. Sources: docs.slack.dev/reference, the comments of `@slack/types` 3.2.0, and two issue
 * threads for the undocumented sum (bolt-js #2509, #2867). Lengths are in UTF-16 units unless stated otherwise.
 */
export const LIMITS = {
  message: {
    blocks: 50,
    /** Longer text is cut, with the warning `message_truncated`. */
    text: 40_000,
    /** `chat.update` refuses more with `msg_too_long`; counted in bytes of UTF-8. */
    updateTextBytes: 4000,
    /**
     * The text of all blocks together; more is refused with `msg_blocks_too_long` and no detail. The smallest sum known
     * to be refused is 11,341.
     */
    textSum: 11_340,
    /** Bytes of the blocks as JSON: the largest size known to be accepted. 17,694 bytes were refused. */
    json: 15_561,
    attachments: 100,
    /** Slack does not document when it returns `metadata_too_large`; do not rely on more than this. */
    metadataBytes: 4000,
  },
  view: {
    blocks: 100,
    bytes: 250_000,
    privateMetadata: 3000,
    callbackId: 255,
    externalId: 255,
    title: 24,
    submit: 24,
    close: 24,
  },
  section: { text: 3000 },
  header: { text: 150 },
  context: { elements: 10, text: 3000 },
  actions: { elements: 25 },
  input: { label: 2000, hint: 2000 },
  image: { altText: 2000 },
  button: { text: 75, value: 2000 },
  select: { options: 100, optionText: 75, optionValue: 75, description: 75, placeholder: 150 },
  checkboxes: { options: 10 },
  plainTextInput: { maxLength: 3000 },
  confirm: { title: 100, text: 300, button: 30 },
  ids: { actionId: 255, blockId: 255 },
  /** A file with a snippet type may have 1 MB. */
  file: { snippetBytes: 1024 * 1024, bytes: 1024 * 1024 * 1024 },
  /** If the app does not ack in this time, the person sees `dispatch_failed`. */
  ackMs: 3000,
  trigger: { lifetimeMs: 3000 },
  responseUrl: { uses: 5, lifetimeMs: 30 * 60_000 },
  /** How many modals may be stacked. */
  modalStack: 3,
} as const;

/** The tiers are those of docs.slack.dev/apis/web-api/rate-limits. */
export type Rate = { readonly perMinute: number; readonly burst: number };

const TIER_2: Rate = { perMinute: 20, burst: 20 };
const TIER_3: Rate = { perMinute: 50, burst: 50 };
const TIER_4: Rate = { perMinute: 100, burst: 100 };

/** Methods of Slack's "special" tier get the rate that they were seen to allow. */
const RATES: Readonly<Record<string, Rate>> = {
  "apps.connections.open": TIER_3,
  "auth.teams.list": TIER_2,
  "auth.test": { perMinute: 300, burst: 100 },
  "chat.delete": TIER_3,
  "chat.getPermalink": { perMinute: 300, burst: 100 },
  /** One per second and channel. Slack tolerates short bursts but does not say how long they may be. */
  "chat.postMessage": { perMinute: 60, burst: 30 },
  "chat.postEphemeral": TIER_4,
  "chat.update": TIER_3,
  "conversations.history": TIER_3,
  "conversations.info": TIER_3,
  "conversations.members": TIER_4,
  "conversations.open": TIER_3,
  "conversations.replies": TIER_3,
  "files.completeUploadExternal": TIER_4,
  "files.getUploadURLExternal": TIER_4,
  "files.info": TIER_4,
  "usergroups.list": TIER_2,
  "usergroups.users.list": TIER_2,
  "users.conversations": TIER_3,
  "users.info": TIER_4,
  "views.open": TIER_4,
  "views.publish": TIER_4,
  "views.push": TIER_4,
  "views.update": TIER_4,
};

export type RateLimiter = {
  /** Counts a call. If it exceeds the rate, returns the seconds to wait. */
  readonly count: (method: string, channel?: string) => number | undefined;
  /** Changes a method's rate and refills its buckets. */
  readonly tighten: (method: string, rate: Rate) => void;
};

type Bucket = { tokens: number; at: number };

const UNKNOWN: Rate = { perMinute: 20, burst: 20 };

/** One token bucket per method; for `chat.postMessage`, one per channel. */
export function createRateLimiter(clock: Clock): RateLimiter {
  const rates = new Map<string, Rate>(Object.entries(RATES));
  const buckets = new Map<string, Bucket>();
  return {
    count: (method, channel) => {
      const rate = rates.get(method) ?? UNKNOWN;
      const key = method === "chat.postMessage" ? `${method} ${channel}` : method;
      const bucket = buckets.getOrInsert(key, { tokens: rate.burst, at: clock.now() });
      return take(bucket, rate, clock.now());
    },
    tighten: (method, rate) => {
      rates.set(method, rate);
      for (const key of buckets.keys()) if (key === method || key.startsWith(`${method} `)) buckets.delete(key);
    },
  };
}

function take(bucket: Bucket, rate: Rate, now: number): number | undefined {
  bucket.tokens = Math.min(rate.burst, bucket.tokens + ((now - bucket.at) / 60_000) * rate.perMinute);
  bucket.at = now;
  if (bucket.tokens < 1) return Math.max(1, Math.ceil(((1 - bucket.tokens) * 60) / rate.perMinute));
  bucket.tokens -= 1;
  return undefined;
}
