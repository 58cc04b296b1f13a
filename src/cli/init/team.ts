import type { Plan } from "./plan.ts";

const ALONE = "With one approver, you can approve your own reversible calls, such as a snapshot.";

const LOCKED_OUT =
  "You cannot approve a disruptive or destructive call, such as a step-down or a seal, because that takes another person. Add a second approver to `access.people`. To approve alone instead, set `access.breakGlass.enabled: true`, as `init --break-glass` does.";

const TWO =
  "With two approvers, the one who did not start the run approves a disruptive call, such as a step-down. A destructive call, such as a seal, needs both of you.";

const BREAK_GLASS = "Break-glass is on: the admin can pass any gate alone, with a recorded reason.";

/** How gates work for a team that is too small for the usual rules, or that has break-glass. Empty otherwise. */
export function describeGates({ people, hasBreakGlass }: Plan): readonly string[] {
  return [
    ...(people.length === 1 ? [ALONE, ...(hasBreakGlass ? [] : [LOCKED_OUT])] : []),
    ...(people.length === 2 ? [TWO] : []),
    ...(hasBreakGlass ? [BREAK_GLASS] : []),
  ];
}
