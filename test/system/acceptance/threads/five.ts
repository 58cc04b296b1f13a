/** What people do to the servers, simulated or real. */
export type Machines = Readonly<
  Record<"seal" | "unseal" | "stop" | "start" | "install", (node: string) => Promise<void> | void>
> & {
  readonly slowDisk: (isSlow: boolean) => Promise<void> | void;
  readonly setKms?: (isAvailable: boolean) => void;
  readonly setPki?: (state: "good" | "issuer too short") => void;
  readonly unsealed: () => Promise<readonly string[]>;
  readonly leader: string;
  readonly standby: string;
  /** The version that `install` puts in place. */
  readonly target: string;
};

export type Figures = Readonly<Record<"messages" | "words" | "wordsBeforeFix" | "clicks" | "cardWords", number>>;

/** The usual path through a runbook on three nodes. Steps are named by their own id. */
export type Emergency = {
  readonly runbook: string;
  /** Names a path on a cluster with auto-unseal. */
  readonly variant?: string;
  readonly inputs?: (machines: Machines) => string;
  readonly breakIt?: (machines: Machines) => Promise<void> | void;
  readonly answers?: Readonly<Record<string, string>>;
  /** The work at tasks that watch for it, on the node that the task's title names. */
  readonly work: Readonly<Record<string, (machines: Machines, node: string) => Promise<void> | void>>;
  /** The step whose command or Approve is the fix. */
  readonly fix: string;
  /** Where the run stays open on purpose. */
  readonly restsAt?: string;
  /**
   * The sizes that the texts reach on the simulation, with a margin for a card or a progress line that depends on
   * timing.
   */
  readonly limits: Figures;
};

async function replace(machines: Machines, node: string): Promise<void> {
  await machines.stop(node);
  await machines.install(node);
  await machines.start(node);
}

export const FIVE: readonly Emergency[] = [
  {
    runbook: "sealed-node",
    inputs: ({ standby }) => standby,
    breakIt: async ({ seal, standby }) => await seal(standby),
    work: { key_shares: async ({ unseal }, node) => await unseal(node) },
    fix: "key_shares",
    limits: { messages: 4, words: 200, wordsBeforeFix: 90, clicks: 2, cardWords: 65 },
  },
  {
    runbook: "no-leader",
    breakIt: async ({ stop, leader, standby }) => {
      await stop(standby);
      await stop(leader);
    },
    work: {
      start_node: async ({ start, leader, standby }) => {
        for (const node of [leader, standby]) await start(node);
      },
      key_shares: async ({ unseal }, node) => await unseal(node),
    },
    fix: "start_node",
    limits: { messages: 5, words: 280, wordsBeforeFix: 130, clicks: 3, cardWords: 65 },
  },
  {
    runbook: "high-latency",
    breakIt: async ({ slowDisk }) => await slowDisk(true),
    work: { repair: async ({ slowDisk }) => await slowDisk(false) },
    fix: "repair",
    limits: { messages: 4, words: 220, wordsBeforeFix: 100, clicks: 2, cardWords: 65 },
  },
  {
    runbook: "emergency-seal",
    inputs: () => 'reason="root token leaked"',
    answers: { measure: "seal everything" },
    work: {
      stop_open: async ({ stop, start, unsealed }) => {
        for (const node of await unsealed()) {
          await stop(node);
          await start(node);
        }
      },
    },
    fix: "seal_all",
    restsAt: "guard",
    limits: { messages: 7, words: 450, wordsBeforeFix: 200, clicks: 7, cardWords: 65 },
  },
  {
    runbook: "upgrade",
    inputs: ({ target }) => `version=${target} snapshot=before.snap stable=1s`,
    answers: { stop_leader: "continue" },
    work: {
      swap: replace,
      stop_leader: async ({ stop }, node) => await stop(node),
      swap_leader: replace,
      unseal: async ({ unseal }, node) => await unseal(node),
    },
    fix: "swap",
    // Its card also shows the time limit of the maintenance.
    limits: { messages: 13, words: 760, wordsBeforeFix: 300, clicks: 9, cardWords: 80 },
  },
];

/**
 * A disabled key needs three requests to people, so its thread has more words than the other cases of a sealed node.
 */
export const WITH_AUTO_UNSEAL: readonly Emergency[] = [
  {
    runbook: "sealed-node",
    variant: "with a KMS that works",
    inputs: ({ standby }) => standby,
    breakIt: async ({ seal, standby }) => await seal(standby),
    answers: { state: "works" },
    work: {
      again: async ({ stop, start }, node) => {
        await stop(node);
        await start(node);
      },
    },
    fix: "again",
    limits: { messages: 4, words: 200, wordsBeforeFix: 120, clicks: 3, cardWords: 65 },
  },
  {
    runbook: "sealed-node",
    variant: "with a disabled key",
    inputs: ({ standby }) => standby,
    breakIt: async ({ setKms, stop, start, standby }) => {
      setKms?.(false);
      await stop(standby);
      await start(standby);
    },
    answers: { state: "disabled" },
    work: { returns: ({ setKms }) => setKms?.(true) },
    fix: "returns",
    limits: { messages: 5, words: 275, wordsBeforeFix: 190, clicks: 4, cardWords: 65 },
  },
];

/** This runbook must keep to the same limits as high-latency. */
export const OF_CLIENTS: Emergency = {
  runbook: "clients-failing",
  breakIt: ({ setPki }) => setPki?.("issuer too short"),
  work: { fix: ({ setPki }) => setPki?.("good") },
  fix: "fix",
  limits: { messages: 4, words: 220, wordsBeforeFix: 100, clicks: 2, cardWords: 65 },
};
