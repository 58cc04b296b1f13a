import { VIEWS } from "../ids.ts";
import { findGate, type ButtonHandler } from "./button.ts";
import { openForm, reasonModal, submitReason } from "./form.ts";

export const rejectGate: ButtonHandler = async (bot, { value, triggerId, location }) =>
  await openForm(bot, { triggerId, title: "Reject" }, async () => {
    const found = await findGate(bot, value);
    if (typeof found === "string") return found;
    const { run, gate } = found;
    const ask = "Why are you rejecting this?";
    return reasonModal({ callbackId: VIEWS.rejectGate, title: "Reject", ask, run, what: gate.id, location });
  });

export const submitReject = submitReason(({ actor, metadata }, reason) => ({
  type: "reject",
  runId: metadata.runId,
  gateId: metadata.what,
  by: actor,
  reason,
}));
