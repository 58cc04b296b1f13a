import { ACTIONS, VIEWS } from "../ids.ts";
import { openNoteForm, submitNote } from "./add-note.ts";
import { answerStep, changeLastAnswer, chooseAnswer, submitAnswer } from "./answer.ts";
import { approveGate, confirmGate, submitConfirmGate } from "./approve.ts";
import { breakGlass, submitBreakGlass } from "./break-glass.ts";
import type { ButtonHandler } from "./button.ts";
import { deleteMessage } from "./delete-message.ts";
import type { ModalHandler } from "./form.ts";
import { getHelp, handOverAnyway, submitGetHelp } from "./get-help.ts";
import { joinRun, takeOver } from "./join-run.ts";
import { followUp, showDetails, showHelp, stopBlocker } from "./run-details.ts";
import { openRunbook, openRunbookForm } from "./open-runbook.ts";
import { draftPostmortem } from "./postmortem.ts";
import { rejectGate, submitReject } from "./reject.ts";
import { showChanges } from "./show-changes.ts";
import { openSilence } from "./silence-form.ts";
import { removeSilence, submitSilence } from "./silence.ts";
import { startAnother } from "./start-or-join.ts";
import { changeCluster, pickRunbook, startFollowUp, submitStartRun } from "./start-run.ts";
import { showStatusUpdate } from "./status-update.ts";
import {
  abortRun,
  confirmManual,
  extendMaintenance,
  leaveStep,
  markStepDone,
  reopenRun,
  retryStep,
  retryUnknown,
  skipStep,
  submitAbort,
  submitMarkDone,
  submitRetry,
  submitSkip,
} from "./steer-run.ts";

/** By `action_id`. */
export const BUTTONS: Readonly<Record<string, ButtonHandler>> = {
  [ACTIONS.openRunbook]: openRunbook,
  [ACTIONS.openRunbookForm]: openRunbookForm,
  [ACTIONS.approve]: approveGate,
  [ACTIONS.confirmGate]: confirmGate,
  [ACTIONS.reject]: rejectGate,
  [ACTIONS.reportDone]: confirmManual,
  [ACTIONS.manualDone]: confirmManual,
  [ACTIONS.retry]: retryStep,
  [ACTIONS.retryUnknown]: retryUnknown,
  [ACTIONS.reopen]: reopenRun,
  [ACTIONS.skip]: skipStep,
  [ACTIONS.markDone]: markStepDone,
  [ACTIONS.abort]: abortRun,
  [ACTIONS.answer]: answerStep,
  [ACTIONS.choose]: chooseAnswer,
  [ACTIONS.changeAnswer]: changeLastAnswer,
  [ACTIONS.leave]: leaveStep,
  [ACTIONS.help]: showHelp,
  [ACTIONS.details]: showDetails,
  [ACTIONS.followUp]: followUp,
  [ACTIONS.startFollowUp]: startFollowUp,
  [ACTIONS.stopBlocker]: stopBlocker,
  [ACTIONS.join]: joinRun,
  [ACTIONS.startAnother]: startAnother,
  [ACTIONS.getHelp]: getHelp,
  [ACTIONS.extend]: extendMaintenance,
  [ACTIONS.takeOver]: takeOver,
  [ACTIONS.handOver]: handOverAnyway,
  [ACTIONS.breakGlass]: breakGlass,
  [ACTIONS.formCluster]: changeCluster,
  [ACTIONS.pickRunbook]: pickRunbook,
  [ACTIONS.deleteMessage]: deleteMessage,
  [ACTIONS.silence]: openSilence,
  [ACTIONS.removeSilence]: removeSilence,
  [ACTIONS.changes]: showChanges,
  [ACTIONS.postmortem]: draftPostmortem,
  [ACTIONS.statusUpdate]: showStatusUpdate,
  [ACTIONS.addNote]: openNoteForm,
};

/** By `callback_id`. */
export const MODALS: Readonly<Record<string, ModalHandler>> = {
  [VIEWS.confirmGate]: submitConfirmGate,
  [VIEWS.startRun]: submitStartRun,
  [VIEWS.getHelp]: submitGetHelp,
  [VIEWS.answer]: submitAnswer,
  [VIEWS.breakGlass]: submitBreakGlass,
  [VIEWS.retry]: submitRetry,
  [VIEWS.rejectGate]: submitReject,
  [VIEWS.skip]: submitSkip,
  [VIEWS.markDone]: submitMarkDone,
  [VIEWS.abort]: submitAbort,
  [VIEWS.silence]: submitSilence,
  [VIEWS.note]: submitNote,
};
