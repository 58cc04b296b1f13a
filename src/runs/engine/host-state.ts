import type { HostCall } from "../../vocabulary/host-calls.ts";

/** A task whose commands sealwatch replaces with the cluster's own calls (host-task.ts). run.ts gives the parameters. */
export type HostWorkOf<Guard, Task> = {
  readonly step: string;
  readonly calls: readonly HostCall[];
  /** The calls of later tasks that its approval covers too. */
  readonly upcoming: readonly HostCall[];
  readonly verify: readonly HostCall[];
  /** How many of `calls` have taken effect, and how many were attempted. */
  readonly made: number;
  readonly tried: number;
  readonly guard?: Guard;
  readonly task: Task;
  /** The task's commands after those that the calls replace. */
  readonly rest: readonly string[];
  /** What approvers must read of the task's text. */
  readonly notice: string;
  /** Why the last approval became void. */
  readonly differences?: readonly string[];
  /** Set once all of the task, or the rest after its calls, is left to a person. */
  readonly left?: "all" | "rest";
};

/** An approval that lists further calls. `next` is an index into its list, and `lapse` says why it is void. */
export type ApprovedSequence = { readonly gate: string; readonly next: number; readonly lapse?: string | undefined };
