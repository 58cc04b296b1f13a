/* The guided tour. A step is over when sealwatch has seen its effect, not when a button was pressed. */

const runOf = (state, runbook) => state.runs.find((run) => run.runbook === runbook);
const fires = (state, alert) => state.alerts.some(({ name }) => name === alert);
const standby = ({ nodes }) => nodes.find(({ cluster, state }) => cluster === "prod" && state === "standby")?.name;
const sealed = ({ nodes }) => nodes.find(({ cluster, state }) => cluster === "prod" && state === "sealed")?.name;

const STEPS = [
  {
    text: "It is 03:02. Press Seal on a standby of prod, and watch its metric and the alert.",
    button: "Seal",
    node: standby,
    isOver: (state) => fires(state, "VaultNodeSealed"),
  },
  {
    text: "The alert's card is in the chat. As alice, press Open runbook on it, then open its thread.",
    isOver: (state) => runOf(state, "sealed-node") !== undefined,
  },
  {
    text: "The run asks for two key shares. They go to the node itself, never into the chat: press Enter a share twice.",
    button: "Enter a share",
    node: sealed,
    isOver: (state) => runOf(state, "sealed-node")?.state === "resolved",
  },
  {
    text: "The run saw the node catch up, and ended. Now a machine is lost for good: press Destroy on a standby.",
    button: "Destroy",
    node: standby,
    isOver: (state) => fires(state, "VaultQuorumAtRisk"),
  },
  {
    text: "Close the thread, and press Open runbook on the new card. In its thread, confirm that the machine is gone.",
    isOver: (state) => runOf(state, "lost-peer")?.approvals !== undefined,
  },
  {
    text: "Removing a node cannot be undone, so two other people must approve. Choose bob above, press Approve and type prod.",
    isOver: (state) => runOf(state, "lost-peer")?.approvals >= 1,
  },
  {
    text: "Choose carol, and approve too: in the chat, or on the run's web page, which works when Slack does not.",
    isOver: (state) => runOf(state, "lost-peer")?.approvals >= 2,
  },
  {
    text: "sealwatch checked the facts again, made the call and saw its effect. Press Finish without it.",
    isOver: (state) => runOf(state, "lost-peer")?.state === "resolved",
  },
];

const END = "That was the tour. Press Draft the post-mortem at the end of the thread, or try the other faults.";

let reached = 0;

/** The next instruction and its button. After a reload, the position in the tour is recovered from the runs. */
export function guide(state) {
  reached = Math.max(reached, STEPS.findLastIndex(({ isOver }, index) => index <= reached + 1 && isOver(state)) + 1);
  const step = STEPS[reached];
  if (step === undefined) return { place: "", text: END };
  return {
    place: `step ${reached + 1} of ${STEPS.length}`,
    text: step.text,
    button: step.button,
    node: step.node?.(state),
  };
}
