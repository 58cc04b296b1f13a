export type CommandHelp = {
  /** The line in the parent command's list. Top-level commands have theirs in `overview.ts`. */
  readonly summary?: string;
  /** What the command does, when to use it, and what it changes. An empty line begins a new paragraph. */
  readonly description: string;
  /** The description of each argument, by its name. */
  readonly arguments?: Readonly<Record<string, string>>;
  readonly examples?: readonly string[];
};

/** The key is a command as it is typed after `sealwatch`, such as `runbook lint`. */
export type HelpTexts = Readonly<Record<string, CommandHelp>>;

export const RUN_ARGUMENT: Readonly<Record<string, string>> = { run: "The run's id, as `sealwatch runs` lists it." };

export const CLUSTER_ARGUMENT: Readonly<Record<string, string>> = {
  cluster: "The cluster's name. Default: all clusters.",
};
