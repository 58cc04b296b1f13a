import { lru, type LRU } from "tiny-lru";
import { backoffMs } from "../../lib/backoff.ts";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { exhaustive } from "../../lib/exhaustive.ts";
import type { Logger } from "../../lib/logger.ts";
import { redact } from "../../lib/secret.ts";
import type { MessageStore } from "../../runs/runner/ports.ts";
import { TRANSIENT_ERRORS, classifySlackError, type SlackFailure } from "../web-client.ts";

/** Runs upload jobs in the background, one at a time, and records them in the message store. */
export type Uploads = {
  /** Returns a job's status, and starts it if it is due. Does not wait for it, and never throws. */
  readonly request: (job: Job) => Promise<UploadStatus>;
  /** Reports that Slack refused to show an uploaded file. After `MAX_REFUSALS` the file is given up. Never throws. */
  readonly notYet: (job: Pick<Job, "key" | "channel">) => Promise<UploadStatus>;
};

/** `id` is Slack's id of the file; `afterMs` is when to check again. */
export type UploadStatus =
  | { readonly kind: "there"; readonly id: string }
  | { readonly kind: "later"; readonly afterMs: number }
  | { readonly kind: "never" };

export type Job = {
  /** Its key in the message store. */
  readonly key: string;
  readonly channel: string;
  /**
   * Whether people see the file as soon as it is uploaded. If so, an upload with an unclear outcome is retried only
   * once; otherwise retrying does no harm.
   */
  readonly shared: boolean;
  /** Checks that Slack responds before a shared upload begins, so that an outage does not use up its one retry. */
  readonly check?: () => Promise<unknown>;
  /** Makes the bytes. An error here is not retried, as it would only happen again. */
  readonly prepare: () => Promise<Uint8Array>;
  readonly send: (bytes: Uint8Array) => Promise<{ readonly id: string }>;
};

type UploadsOptions = { readonly messages: MessageStore; readonly clock: Clock; readonly logger: Logger };

type Uploader = UploadsOptions & {
  readonly states: LRU<UploadState>;
  /** No upload is tried until then, because the bot lacks `files:write`; 0 if it is not known to lack it. */
  scopeMissingUntil: Timestamp;
  queue: Promise<void>;
};

/** An upload is given up after this many failures: about 40 minutes, to outlast an outage of Slack. */
const MAX_FAILURES = 40;
/** How long Slack needs to process an upload. It refuses a message that shows it sooner (`invalid slack file`). */
const SETTLE_MS = 1500;
/** The pause after the first failure; it doubles with each further one. */
const RETRY_MS = 5000;

type UploadState =
  | { readonly name: "working" }
  /** Not started yet, or waiting for a retry. */
  | { readonly name: "waiting"; readonly until: Timestamp; readonly failures: number }
  /** Uploaded. Slack is expected to accept it in a message at `from`. */
  | { readonly name: "there"; readonly id: string; readonly from: Timestamp; readonly refusals: number }
  | { readonly name: "given-up" };

const WORKING_MS = 1000;
const MAX_REFUSALS = 5;
/** The stored digest of a file that Slack kept refusing to show. */
const REFUSED = "refused";

export function createUploads(options: UploadsOptions): Uploads {
  const uploader: Uploader = {
    ...options,
    states: lru<UploadState>(MAX_STATES),
    scopeMissingUntil: 0,
    queue: Promise.resolve(),
  };
  return {
    request: async (job) => {
      try {
        const recalled = uploader.states.get(job.key) ?? (await loadState(uploader, job));
        // Another caller may have started the job while the store was read.
        return statusOf(uploader, job, uploader.states.get(job.key) ?? recalled);
      } catch (error) {
        uploader.logger.warn("cannot look up a slack upload in the store", {
          key: job.key,
          error: redact(String(error)),
        });
        return { kind: "later", afterMs: RETRY_MS };
      }
    },
    notYet: async (job) => await notYet(uploader, job),
  };
}

async function loadState({ messages }: Uploader, { key, shared }: Job): Promise<UploadState> {
  const stored = await messages.get(key);
  if (stored?.digest === REFUSED) return { name: "given-up" };
  if (stored?.ts !== undefined) return { name: "there", id: stored.ts, from: 0, refusals: 0 };
  // A record without a ts means that an upload was begun and its outcome is unknown.
  const begun = stored !== undefined && shared;
  return { name: "waiting", until: 0, failures: begun ? MAX_FAILURES - 1 : 0 };
}

function statusOf(uploader: Uploader, job: Job, state: UploadState): UploadStatus {
  const now = uploader.clock.now();
  switch (state.name) {
    case "given-up":
      return { kind: "never" };
    case "there":
      return state.from > now ? { kind: "later", afterMs: state.from - now } : { kind: "there", id: state.id };
    case "working":
      return { kind: "later", afterMs: WORKING_MS };
    case "waiting":
      if (uploader.scopeMissingUntil > now) return { kind: "never" };
      if (state.until > now) return { kind: "later", afterMs: state.until - now };
      uploader.states.set(job.key, { name: "working" });
      uploader.queue = uploader.queue.then(async () => await runJob(uploader, job, state.failures));
      return { kind: "later", afterMs: WORKING_MS };
    default:
      return exhaustive(state);
  }
}

async function notYet(uploader: Uploader, { key, channel }: Pick<Job, "key" | "channel">): Promise<UploadStatus> {
  const { states, clock, logger, messages } = uploader;
  const state = states.get(key);
  if (state?.name === "working" || state?.name === "waiting") return { kind: "later", afterMs: WORKING_MS };
  if (state?.name !== "there") return { kind: "never" };
  const refusals = state.refusals + 1;
  const afterMs = backoffMs(refusals, SETTLE_MS);
  if (refusals < MAX_REFUSALS) {
    states.set(key, { ...state, refusals, from: clock.now() + afterMs });
    return { kind: "later", afterMs };
  }
  states.set(key, { name: "given-up" });
  logger.warn("slack accepted an upload but keeps refusing to show it", { key, id: state.id });
  try {
    await messages.put({ key, channel, ts: state.id, digest: REFUSED });
  } catch {
    // Not serious: another replica would find out by being refused too.
  }
  return { kind: "never" };
}

const LONGEST_RETRY_MS = 60_000;
const POSTPONED_MS = 30_000;
const NO_SCOPE_MS = 10 * 60_000;

/** MUST NOT throw: the next job is chained to it. */
async function runJob(uploader: Uploader, job: Job, failures: number): Promise<void> {
  if (uploader.scopeMissingUntil > uploader.clock.now()) {
    uploader.states.set(job.key, { name: "waiting", until: uploader.scopeMissingUntil, failures });
    return;
  }
  let bytes: Uint8Array;
  try {
    bytes = await job.prepare();
  } catch (error) {
    uploader.logger.warn("cannot make a file for slack", { key: job.key, error: redact(String(error)) });
    uploader.states.set(job.key, { name: "given-up" });
    return;
  }
  try {
    await begin(uploader, job);
  } catch (error) {
    postpone(uploader, job, classifySlackError(error), failures);
    return;
  }
  try {
    await upload(uploader, job, bytes);
  } catch (error) {
    noteFailure(uploader, job, classifySlackError(error), failures);
  }
}

/** For a shared file, stores a record without a ts, which tells any replica that the upload may have happened. */
async function begin({ messages }: Uploader, { key, channel, shared, check }: Job): Promise<void> {
  await check?.();
  if (shared) await messages.put({ key, channel, ts: undefined, digest: "begun" });
}

async function upload(uploader: Uploader, { key, channel, send }: Job, bytes: Uint8Array): Promise<void> {
  const { messages, clock, states, logger } = uploader;
  const { id } = await send(bytes);
  uploader.scopeMissingUntil = 0;
  states.set(key, { name: "there", id, from: clock.now() + SETTLE_MS, refusals: 0 });
  try {
    await messages.put({ key, channel, ts: id, digest: "uploaded" });
  } catch (error) {
    // At worst, the file is uploaded again after a restart.
    logger.warn("cannot record a slack upload in the store", { key, error: redact(String(error)) });
  }
}

/** Slack or the store failed before the upload began, so this does not count as a failure. */
function postpone({ states, clock }: Uploader, { key }: Job, failure: SlackFailure, failures: number): void {
  const waitMs = failure.kind === "rate-limited" ? failure.waitMs : POSTPONED_MS;
  states.set(key, { name: "waiting", until: clock.now() + waitMs, failures });
}

function noteFailure(uploader: Uploader, { key, shared }: Job, failure: SlackFailure, failures: number): void {
  const { states, clock, logger } = uploader;
  const wait = (waitMs: number, counted: number): void =>
    void states.set(key, { name: "waiting", until: clock.now() + waitMs, failures: counted });
  if (failure.kind === "rate-limited") {
    wait(failure.waitMs, failures);
    return;
  }
  if (failure.kind === "refused" && failure.error === "missing_scope") {
    // Logged once, not for every image.
    if (uploader.scopeMissingUntil === 0)
      logger.warn("cannot show pictures and files in slack: the bot lacks files:write");
    uploader.scopeMissingUntil = clock.now() + NO_SCOPE_MS;
    wait(NO_SCOPE_MS, failures);
    return;
  }
  const refused = failure.kind === "refused" && !TRANSIENT_ERRORS.has(failure.error);
  const last = refused || failures + 1 >= MAX_FAILURES;
  if (failures === 0 || last) logger.warn("cannot upload a file to slack", { key, error: redact(failure.error), last });
  if (last) states.set(key, { name: "given-up" });
  // A shared file may be visible already, so it gets only one more attempt.
  else wait(backoffMs(failures, RETRY_MS, LONGEST_RETRY_MS), shared ? MAX_FAILURES - 1 : failures + 1);
}

/** Limits the cached states; older ones are read from the store again. */
const MAX_STATES = 1000;
