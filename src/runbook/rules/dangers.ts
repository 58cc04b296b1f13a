import { gateDemand, type Danger } from "../../vocabulary/danger.ts";
import { formatDuration } from "../../lib/duration.ts";
import { suggestion } from "../../lib/nearest.ts";
import { includedIn } from "../library.ts";
import type { Gate } from "../schema.ts";
import { allSteps } from "../steps.ts";
import type { Rule } from "./rule.ts";

export const weakGate: Rule = {
  name: "weak-gate",
  summary:
    "A gate requires fewer approvals, stays open longer or keeps an approval valid longer than the danger of its action allows.",
  *check({ compilations, declarations: { actions } }) {
    for (const { step, at } of compilations) {
      if (!("do" in step) || step.gate === undefined) continue;
      const action = actions.get(step.do);
      if (action === undefined) continue;
      for (const { key, message } of weaknesses(step.gate, step.do, action.danger))
        yield { path: [...at, "gate", key], message };
    }
  },
};

function* weaknesses({ approvals, expires, votesExpire }: Gate, action: string, danger: Danger) {
  const demand = gateDemand(danger);
  if (approvals !== undefined && approvals < demand.approvals)
    yield { key: "approvals", message: `${action} is ${danger}: it needs at least ${demand.approvals} approvals` };
  if (expires !== undefined && expires > demand.expiresMs)
    yield {
      key: "expires",
      message: `${action} is ${danger}: its gate may stay open for ${formatDuration(demand.expiresMs)} at most`,
    };
  if (votesExpire !== undefined && votesExpire > demand.expiresMs)
    yield {
      key: "votesExpire",
      message: `${action} is ${danger}: an approval may stay valid for ${formatDuration(demand.expiresMs)} at most`,
    };
}

/** A gate with an unknown group could never be approved. Without a configuration only duplicates are reported. */
export const unknownGroup: Rule = {
  name: "unknown-group",
  summary: "A gate names a group that the configuration does not have, or names one twice.",
  *check({ compilations, groups }) {
    for (const { step, at } of compilations) {
      const named = "do" in step ? (step.gate?.groups ?? []) : [];
      for (const [index, group] of named.entries()) {
        const path = [...at, "gate", "groups", index];
        if (named.indexOf(group) < index) yield { path, message: `the group "${group}" is there already` };
        else if (groups !== undefined && !groups.includes(group))
          yield { path, message: `there is no group "${group}" in the configuration${suggestion(group, groups)}` };
      }
    }
  },
};

export const notificationRule: Rule = {
  name: "notification",
  summary: "`onCancel` or `onEnd` has a call that needs approval, or a notification has a `gate`.",
  *check({ compilations, declarations: { actions } }) {
    for (const { step, at } of compilations) {
      const action = "do" in step ? actions.get(step.do) : undefined;
      if (action === undefined || !("do" in step)) continue;
      if (action.isNotification && step.gate !== undefined)
        yield { path: [...at, "gate"], message: `${step.do} is a notification, which has no gate; remove "gate"` };
      if (!action.isNotification && at[0] !== "steps")
        yield {
          path: [...at, "do"],
          message: `${step.do} needs approval, and "${String(at[0])}" waits for nobody; only a call with "danger: notification" can be here`,
        };
    }
  },
};

export const missingRollback: Rule = {
  name: "missing-rollback",
  summary: "A runbook with a disruptive or destructive action has no `rollback`.",
  *check({ runbook, compilations, declarations: { actions } }) {
    if (runbook.rollback !== undefined) return;
    for (const { step, at } of compilations) {
      const danger = "do" in step ? actions.get(step.do)?.danger : undefined;
      if (!("do" in step) || danger === undefined || danger === "reversible") continue;
      const message = `${step.do} is ${danger}: say under "rollback" how to go back, or why there is no way back`;
      yield { path: [...at, "do"], message };
      return;
    }
  },
};

export const lockNone: Rule = {
  name: "lock-none",
  summary: "`lock: none` is set in a runbook with a disruptive or destructive action, its own or an included one.",
  *check({ runbook, library, declarations: { actions } }) {
    if (runbook.lock !== "none") return;
    for (const book of [runbook, ...Object.values(includedIn(runbook, library))])
      for (const { step } of allSteps({ runbook: book, included: {} })) {
        const danger = "do" in step ? actions.get(step.do)?.danger : undefined;
        if (!("do" in step) || danger === undefined || danger === "reversible") continue;
        const message = `${step.do} is ${danger}: two runs must not do that to one cluster at the same time`;
        yield { path: ["lock"], message };
        return;
      }
  },
};
