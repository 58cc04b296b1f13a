import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { lru } from "tiny-lru";
import { programFile } from "../../lib/package/files.ts";
import { startOptimizing } from "../../lib/package/optimizer.ts";
import type { Secret } from "../../lib/secret.ts";
import type { BcryptRequest } from "./bcrypt-thread.ts";

/** Limit for the cache of correct logins; a scraper needs only one entry. */
const MAX_REMEMBERED = 100;

/** Limit for logins that wait for bcrypt, which takes about 0.1 s each. Further ones get `busy`. */
const MAX_WAITING = 16;

/** `busy`: not checked, because too many logins are waiting. */
type Verdict = "right" | "wrong" | "busy";

type PasswordCheck = (
  users: ReadonlyMap<string, Secret>,
  login: { readonly user: string; readonly password: string },
) => Promise<Verdict>;

/**
 * Checks passwords against bcrypt hashes, one at a time. A correct login is cached under a keyed digest, so that not
 * every scrape pays for bcrypt; a changed hash takes effect at once. An unknown user takes as long as a known one. As
 * in Prometheus, bcrypt reads only the first 72 bytes of a password.
 */
export function createPasswordCheck(hashMatches: CompareHash = createCompareHash()): PasswordCheck {
  const digestKey = randomBytes(32);
  const known = lru<true>(MAX_REMEMBERED);
  let waiting = 0;
  let queue: Promise<unknown> = Promise.resolve();

  const inTurn = async (work: () => Promise<boolean>): Promise<boolean> => {
    const turn = queue.then(work);
    queue = turn.catch(() => undefined);
    waiting++;
    return await turn.finally(() => waiting--);
  };

  return async (users, { user, password }) => {
    const own = users.get(user);
    const hash = own ?? users.values().next().value;
    if (hash === undefined) return "wrong";
    const digest = digestOf(digestKey, [user, hash.reveal(), password]);
    if (own !== undefined && known.has(digest)) return "right";
    if (waiting >= MAX_WAITING) return "busy";
    const matches = await inTurn(async () => hashMatches(password, hash.reveal()));
    if (own === undefined || !matches) return "wrong";
    known.set(digest, true);
    return "right";
  };
}

function digestOf(key: Buffer, parts: readonly string[]): string {
  return createHmac("sha256", key).update(JSON.stringify(parts)).digest("base64");
}

/** Must not be called again before the previous call has finished. */
type CompareHash = (password: string, hash: string) => Promise<boolean>;

/**
 * Runs bcrypt in a worker thread, so that password guessing cannot block scrapes and runs. The thread starts at the
 * first call, does not keep the process alive, and is replaced if it fails.
 */
export function createCompareHash(): CompareHash {
  let thread: Worker | undefined;
  return async (password, hash) => {
    // Without the optimizing compilers, one hash takes seconds.
    startOptimizing();
    thread ??= new Worker(programFile("web/server/bcrypt-thread.ts"));
    thread.unref();
    try {
      const reply = once(thread, "message");
      thread.postMessage({ password, hash } satisfies BcryptRequest);
      const [matches] = (await reply) as [boolean];
      return matches;
    } catch (error) {
      thread = undefined;
      throw error;
    }
  };
}
